package journal

import (
	"context"
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// LateMsMax is the longest delay that readers assume between a placement's timestamp and its commit.
// Long delays occur when a node goes down with placements in an outbox.
// After a longer one, rollbacks of all users, lists of painters and heat maps may miss placements.
const LateMsMax = 3600 * 1000

// Reader is the part of a store that SeekTime needs.
type Reader interface {
	store.Journals
	Head(ctx context.Context, p store.Partition) (store.Head, error)
}

// SeekTime returns the version from which to read a block's journal, to find all placements of sinceMs or later.
// A journal is only roughly in time order, so it searches for the time LateMsMax before sinceMs.
func SeekTime(ctx context.Context, st Reader, block board.BlockID, sinceMs int64) (uint64, error) {
	atMs := sinceMs - LateMsMax
	if atMs <= 0 {
		return 1, nil
	}
	head, err := st.Head(ctx, store.Block(block))
	if err != nil {
		return 0, err
	}
	return SearchTime(ctx, st, block, 1, head.Version+1, atMs)
}

// SearchTime returns the first commit that has a placement of atMs or later.
// It searches the versions from low up to, but not including, high. If it finds none, it returns high.
// It is a binary search, so it assumes that the commits are in time order.
func SearchTime(
	ctx context.Context, st store.Journals, block board.BlockID, low, high uint64, atMs int64,
) (uint64, error) {
	lateEnough := func(p board.Placement) bool { return p.AtMs >= atMs }
	for low < high {
		middle := low + (high-low)/2
		commit, err := ReadCommit(ctx, st, board.CommitRef{Block: block, Version: middle})
		if err != nil {
			return 0, err
		}
		if slices.ContainsFunc(commit.Placements, lateEnough) {
			high = middle
		} else {
			low = middle + 1
		}
	}
	return low, nil
}
