package journal

import (
	"context"
	"sort"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// SeekCheckpoint returns the version from which to read a block's journal, to find all placements of sinceMs or later.
// Unlike SeekTime, it misses none after any delay, because a checkpoint knows the latest time of all commits before it.
// In return, the caller also reads the placements between that checkpoint and sinceMs.
func SeekCheckpoint(ctx context.Context, st Reader, block board.BlockID, sinceMs int64) (uint64, error) {
	if sinceMs <= 0 {
		return 1, nil
	}
	head, err := st.Head(ctx, store.Checkpoints(block))
	if err != nil {
		return 0, err
	}
	first := uint64(1)
	sort.Search(int(head.Version), func(i int) (isTooLate bool) {
		segment, ok := readSegment(ctx, st, block, uint64(i+1))
		if !ok || segment.LatestMs >= sinceMs {
			return true
		}
		first = segment.Version + 1
		return false
	})
	return first, nil
}

// readSegment reads the segment of checkpoint n, and reports whether it could.
// A checkpoint is only a shortcut, so callers do without one that is unreadable.
func readSegment(ctx context.Context, st store.Journals, block board.BlockID, n uint64) (store.Segment, bool) {
	for entry, err := range store.UpTo(st, n).Journal(ctx, store.Checkpoints(block), n) {
		if err != nil {
			break
		}
		segment, err := store.DecodeSegment(entry.Value)
		return segment, err == nil
	}
	return store.Segment{}, false
}
