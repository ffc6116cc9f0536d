package journal

import (
	"context"
	"fmt"
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/store"
)

// Reader is the part of a store that is needed to search a journal.
type Reader interface {
	store.Journals
	Head(ctx context.Context, p store.Partition) (store.Head, error)
}

// ReadCommit reads one commit of a journal, or returns ErrNotFound.
func ReadCommit(ctx context.Context, st store.Journals, e board.CommitRef) (store.BlockCommit, error) {
	for commit, err := range store.Commits(ctx, store.UpTo(st, e.Version), e.Block, e.Version) {
		if err != nil || commit.Version == e.Version {
			return commit.BlockCommit, err
		}
		break
	}
	return store.BlockCommit{}, fmt.Errorf("%v commit %d: %w", store.Block(e.Block), e.Version, store.ErrNotFound)
}

// readCommits appends the commits of a block's journal from low to high.
func readCommits(ctx context.Context, st store.Journals, b board.BlockID, low, high uint64, page []store.BlockCommit) ([]store.BlockCommit, error) {
	for commit, err := range store.Commits(ctx, store.UpTo(st, high), b, low) {
		if err != nil {
			return nil, err
		}
		if page = append(page, commit.BlockCommit); commit.Version == high {
			return page, nil
		}
	}
	return nil, fmt.Errorf("commit %d: %w", high, store.ErrNotFound)
}

// LateMsMax is the longest delay assumed between a placement's timestamp and its journal commit. Long delays occur when a node goes down
// with placements in an outbox. After a longer one, rollbacks of all users, lists of painters and heat maps may miss placements.
const LateMsMax = 3600 * 1000

// SeekTime returns the version from which to read a block's journal, to find all placements made at sinceMs or later. It uses binary
// search. A journal is only roughly in time order, so the result lies LateMsMax earlier.
func SeekTime(ctx context.Context, st Reader, b board.BlockID, sinceMs int64) (uint64, error) {
	atMs := sinceMs - LateMsMax
	if atMs <= 0 {
		return 1, nil
	}
	head, err := st.Head(ctx, store.Block(b))
	if err != nil {
		return 0, err
	}
	return SearchTime(ctx, st, b, 1, head.Version+1, atMs)
}

// SearchTime returns the first commit from low up to, but not including, high that has a placement of atMs or later. Without one,
// it returns high. It assumes that the commits are in time order.
func SearchTime(ctx context.Context, st Reader, b board.BlockID, low, high uint64, atMs int64) (uint64, error) {
	for low < high {
		middle := low + (high-low)/2
		commit, err := ReadCommit(ctx, st, board.CommitRef{Block: b, Version: middle})
		if err != nil {
			return 0, err
		}
		if slices.ContainsFunc(commit.Placements, func(p board.Placement) bool { return p.AtMs >= atMs }) {
			high = middle
		} else {
			low = middle + 1
		}
	}
	return low, nil
}

// A removal has thousands of users, and each needs several reads. One more reader works on them for every UsersPerReader, up to readersMax.
const (
	UsersPerReader = 10
	readersMax     = 32
)

// ForUsers calls read with the numbers from 0 to count-1, in parallel if there are many. It stops after an error.
func ForUsers(count int, read func(i int) error) error {
	return worker.InParallel(min(1+count/UsersPerReader, readersMax), count, read)
}
