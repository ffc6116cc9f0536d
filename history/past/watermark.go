package past

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/store"
)

// settledAfterMs is how long a shard must be idle before it is assumed to have no older commit in flight.
const settledAfterMs = 600_000

// watermark says which part of the past can no longer change. Boards of that part need no reads of new commits.
type watermark struct {
	settledBeforeMs int64 // every earlier placement is on the board
	foundAt         time.Time
}

// includes reports whether a time is settled. A watermark expires, because it relies on the node's clock.
func (w *watermark) includes(atMs int64, now time.Time) bool {
	return w != nil && atMs < w.settledBeforeMs && now.Sub(w.foundAt) < 2*checkpointInterval
}

// watermarkFor returns the last watermark if it includes a time. Otherwise it finds a new one, which may not include it either.
// A time is settled if no outbox holds a placement up to it. Also, each shard must have committed after it,
// unless it is more than settledAfterMs ago.
func (p *Past) watermarkFor(ctx context.Context, atMs int64) (watermark, error) {
	now := p.now()
	if w := p.watermark.Load(); w.includes(atMs, now) {
		return *w, nil
	}
	byShard := make([]int64, board.Shards)
	err := worker.InParallel(sharedReaders, board.Shards, func(shard int) error { // a head may wait for a commit, in any store
		head, err := p.store.Head(ctx, store.Shard(shard))
		if err != nil {
			return err
		}
		state, err := store.DecodeShardState(shard, head.State)
		if err != nil {
			return fmt.Errorf("%v: %w", store.Shard(shard), err)
		}
		byShard[shard] = max(state.LastAtMs, now.UnixMilli()-settledAfterMs)
		for i := range state.Outbox {
			byShard[shard] = min(byShard[shard], state.Outbox[i].AtMs)
		}
		return nil
	})
	if err != nil {
		return watermark{}, err
	}
	w := watermark{settledBeforeMs: slices.Min(byShard), foundAt: now}
	p.watermark.Store(&w)
	return w, nil
}
