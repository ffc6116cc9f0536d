package historytest

import (
	"context"
	"errors"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// JobsDown is a store whose ops shard cannot be read while Down is set.
type JobsDown struct {
	store.Store
	Down bool
}

// Head implements store.Store.
func (s *JobsDown) Head(ctx context.Context, p store.Partition) (store.Head, error) {
	if s.Down && p == store.Shard(board.OpsShard) {
		return store.Head{}, errors.New("no answer")
	}
	return s.Store.Head(ctx, p)
}

// BlockCounts stands in for a feed: it counts the placements of each block. An unreadable commit counts as one.
func BlockCounts(ctx context.Context, st store.Store) map[board.BlockID]uint64 {
	counts := map[board.BlockID]uint64{}
	for _, b := range Must(st.Blocks(ctx)) {
		counts[b] = Must(st.Head(ctx, store.Block(b))).Version
		for commit, err := range store.ScanCommits(ctx, st, b, 1) {
			if err == nil {
				counts[b] += uint64(len(commit.Placements) - 1)
			}
		}
	}
	return counts
}
