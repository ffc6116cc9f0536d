package historytest

import (
	"context"
	"errors"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// JobsDown is a store whose operators' shard cannot be read while Down is set.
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

// BlockVersions stands in for a feed's counts, which also change with every commit.
func BlockVersions(ctx context.Context, st store.Store) map[board.BlockID]uint64 {
	versions := map[board.BlockID]uint64{}
	for _, b := range Must(st.Blocks(ctx)) {
		versions[b] = Must(st.Head(ctx, store.Block(b))).Version
	}
	return versions
}
