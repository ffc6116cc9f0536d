package replay

import (
	"context"
	"fmt"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/services/history"
	"github.com/placed-board/placed/store"
)

const (
	// settledAfterMs is how long a shard must be idle before it is assumed to have no older commit in flight.
	settledAfterMs = 600_000
	// watermarkMaxAge is how long a watermark is used for times after the board's newest commit.
	// Only the node's clock says that those times have passed, and that clock may be ahead.
	watermarkMaxAge = 2 * checkpointInterval
)

// watermark says which part of the past can no longer change. Boards of that part need no reads of new commits.
type watermark struct {
	settledBeforeMs int64     // every earlier placement is in its block's journal
	newestCommitMs  int64     // the time of the newest commit of any shard
	foundAtMs       int64     // when the watermark was found, by the wall clock
	foundAt         time.Time // the same moment, by the monotonic clock
}

// nothingSettled is the watermark that includes no time.
var nothingSettled = watermark{}

// includes reports whether a time is settled.
// If the wall clock was set back after the watermark was found, the watermark moves back by the same amount.
func (w watermark) includes(atMs int64, now time.Time) bool {
	age := time.Since(w.foundAt)
	if atMs > w.newestCommitMs && age >= watermarkMaxAge {
		return false
	}
	expectedNowMs := w.foundAtMs + age.Milliseconds()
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
	if last := p.lastWatermark(); last.includes(atMs, p.now()) {
		return last, nil
	}
	found, err := p.findWatermark(ctx)
	if err == nil {
		p.watermark.Store(&found)
	}
	return found, err
}

// findWatermark reads the current watermark from the store.
func (p *Past) findWatermark(ctx context.Context) (watermark, error) {
	nowMs := p.now().UnixMilli()
	// The present is never settled, even if all shards' clocks are ahead.
	// So a query for the present always reads the new commits.
	found := watermark{settledBeforeMs: nowMs, foundAtMs: nowMs, foundAt: time.Now()}
	states, err := readShardStates(ctx, p.store)
	if err != nil {
		return nothingSettled, err
	}
	for _, state := range states {
		found.settledBeforeMs = min(found.settledBeforeMs, shardSettledBeforeMs(state, nowMs))
		found.newestCommitMs = max(found.newestCommitMs, state.LastAtMs)
	}
	return found, nil
}

// readShardStates returns the state of every shard.
func readShardStates(ctx context.Context, st history.Reader) ([]store.ShardState, error) {
	states := make([]store.ShardState, board.Shards)
	// Reading a head may wait for a commit. So use sharedReaders with any store, also the embedded one.
	err := worker.InParallel(sharedReaders, board.Shards, func(shard int) error {
		head, err := st.Head(ctx, store.Shard(shard))
		if err != nil {
			return err
		}
		states[shard], err = store.DecodeShardState(shard, head.State)
		if err != nil {
			return fmt.Errorf("%v: %w", store.Shard(shard), err)
		}
		return nil
	})
	return states, err
}

// shardSettledBeforeMs returns a time before which all placements of a shard are in the blocks' journals.
// That is the time of its last commit, or settledAfterMs ago if that is later.
// It is never later than the oldest placement in its outbox.
func shardSettledBeforeMs(state store.ShardState, nowMs int64) int64 {
	beforeMs := max(state.LastAtMs, nowMs-settledAfterMs)
	for i := range state.Outbox {
		beforeMs = min(beforeMs, state.Outbox[i].AtMs)
	}
	return beforeMs
}
