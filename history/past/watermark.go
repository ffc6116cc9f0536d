package past

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/history"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/store"
)

// settledAfterMs is how long a shard must be idle before it is assumed to have no older commit in flight.
const settledAfterMs = 600_000

// watermark says which part of the past can no longer change. Boards of that part need no reads of new commits.
type watermark struct {
	settledBeforeMs int64     // every earlier placement is in its block's journal
	foundAtMs       int64     // by the wall clock
	foundAt         time.Time // by the monotonic clock
}

// nothingSettled is the watermark that includes no time.
var nothingSettled = watermark{}

// includes reports whether a time is settled. A watermark relies on the node's wall clock.
// So if that clock has been set back since, the watermark moves back by as much.
func (w watermark) includes(atMs int64, now time.Time) bool {
	expectedNowMs := w.foundAtMs + time.Since(w.foundAt).Milliseconds()
	setBackMs := max(0, expectedNowMs-now.UnixMilli())
	return atMs < w.settledBeforeMs-setBackMs
}

// lastWatermark returns the last watermark that was found.
func (p *Past) lastWatermark() watermark {
	if last := p.watermark.Load(); last != nil {
		return *last
	}
	return nothingSettled
}

// watermarkFor returns the last watermark if it includes a time.
// Otherwise it finds a new one, which may not include that time either.
func (p *Past) watermarkFor(ctx context.Context, atMs int64) (watermark, error) {
	now := p.now()
	if last := p.lastWatermark(); last.includes(atMs, now) {
		return last, nil
	}
	found := watermark{foundAtMs: now.UnixMilli(), foundAt: time.Now()}
	byShard := make([]int64, board.Shards)
	// Reading a head may wait for a commit. So use sharedReaders with any store, also the embedded one.
	err := worker.InParallel(sharedReaders, board.Shards, func(shard int) (err error) {
		byShard[shard], err = shardSettledBeforeMs(ctx, p.store, shard, now)
		return err
	})
	if err != nil {
		return nothingSettled, err
	}
	// The present is never settled, even if all shards' clocks are ahead. So the worker always reads the new commits.
	found.settledBeforeMs = min(slices.Min(byShard), found.foundAtMs)
	p.watermark.Store(&found)
	return found, nil
}

// shardSettledBeforeMs returns a time before which all placements of a shard are in the blocks' journals.
// That is the time of its last commit, or settledAfterMs ago if that is later.
// It is never later than the oldest placement in its outbox.
func shardSettledBeforeMs(ctx context.Context, st history.Reader, shard int, now time.Time) (int64, error) {
	head, err := st.Head(ctx, store.Shard(shard))
	if err != nil {
		return 0, err
	}
	state, err := store.DecodeShardState(shard, head.State)
	if err != nil {
		return 0, fmt.Errorf("%v: %w", store.Shard(shard), err)
	}
	beforeMs := max(state.LastAtMs, now.UnixMilli()-settledAfterMs)
	for i := range state.Outbox {
		beforeMs = min(beforeMs, state.Outbox[i].AtMs)
	}
	return beforeMs, nil
}
