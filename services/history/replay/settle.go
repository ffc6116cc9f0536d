package replay

import (
	"context"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/services/history"
)

const (
	// settleEvery limits how often visitors make a node of a cluster find a new watermark.
	settleEvery = time.Minute
	// settleCheckEvery is how often the worker checks whether a visitor has asked for a new watermark.
	settleCheckEvery = 5 * time.Second
)

// askToSettle asks the worker for a new watermark, because a visitor's time is not settled. It ignores times within
// the last minute: each visitor who opens the history asks for a different one, so caching them would not help.
func (p *Past) askToSettle(atMs int64) {
	if atMs <= p.now().Add(-settleEvery).UnixMilli() {
		p.settleWanted.Store(true)
	}
}

// SettleWorker returns the worker that advances the watermark in a cluster, so that caches may keep more past boards.
// That costs Cassandra a serial read for each shard and each block, which takes seconds. So no visitor waits for it.
func (p *Past) SettleWorker() worker.Worker {
	return worker.Worker{
		Name:   "past-watermark",
		Outage: "recent past boards are not cached, so they load slowly",
		Delay:  settleCheckEvery,
		Every:  settleCheckEvery,
		Round:  p.settle,
	}
}

// settle finds a new watermark, if one is wanted. Queries get it only after all blocks have read up to it.
func (p *Past) settle(ctx context.Context) error {
	if !p.settleWanted.Load() || time.Since(p.lastWatermark().foundAt) < settleEvery {
		return nil
	}
	mark, err := p.findWatermark(ctx)
	if err != nil {
		return err
	}
	blocks, err := history.BlocksOf(ctx, p.store, board.Everywhere())
	if err != nil {
		return err
	}
	// No watermark includes the present, so each block reads its new commits.
	q := &query{atMs: mark.foundAtMs, blocks: blocks, watermark: mark, readers: 1}
	readNothing := func(*block) (blockResult, error) { return blockResult{}, nil }
	if err := p.run(ctx, q, readNothing, func(board.BlockID, blockResult) {}); err != nil {
		return err
	}
	p.watermark.Store(&mark)
	p.settleWanted.Store(false)
	return nil
}
