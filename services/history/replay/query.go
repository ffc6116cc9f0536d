package replay

import (
	"context"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/services/history"
)

// indexSavesMax is how many index files one query saves. A removal can make hundreds of them outdated at once, and
// visitors should not wait for those writes. Later queries and the worker save the rest.
const indexSavesMax = 4

// query asks for some blocks at one time.
type query struct {
	atMs      int64
	blocks    []board.BlockID
	watermark watermark // found before any of the blocks is read
	onlySeen  bool      // read only the commits that the node has seen. The watermark is then nothingSettled
	readers   int       // blocks that are read at once
}

// settled reports whether no placement of the query's time can still arrive.
func (q *query) settled() bool { return q.atMs < q.watermark.settledBeforeMs }

// newQuery returns a query for the blocks that overlap a valid rectangle.
func (p *Past) newQuery(ctx context.Context, atMs int64, area board.Rect) (*query, error) {
	// The watermark comes first. The journals then contain all that it calls settled.
	mark, err := p.watermarkFor(ctx, atMs)
	if err != nil {
		return nil, boardError(atMs, err)
	}
	blocks, err := history.BlocksOf(ctx, p.store, area)
	if err != nil {
		return nil, err
	}
	return &query{atMs: atMs, blocks: blocks, watermark: mark, readers: min(p.readers, queryReadersMax)}, nil
}

// newQuickQuery is like newQuery, but a node of a cluster finds no new watermark for it. If the last watermark does not
// include the time, the query reads only the commits that the node has seen, and is not settled. See SettleWorker.
func (p *Past) newQuickQuery(ctx context.Context, atMs int64, area board.Rect) (*query, error) {
	if !p.follows || p.lastWatermark().includes(atMs, p.now()) {
		return p.newQuery(ctx, atMs, area)
	}
	p.askToSettle(atMs)
	blocks, err := history.BlocksOf(ctx, p.seen, area)
	if err != nil {
		return nil, err
	}
	return &query{atMs: atMs, blocks: blocks, onlySeen: true, readers: min(p.readers, queryReadersMax)}, nil
}

// checkRule reads the rule. Public queries call it first, so that the error wraps board.ErrRollbacksUnknown if the
// store is unreachable.
func (p *Past) checkRule(ctx context.Context, atMs int64) error {
	if _, err := p.rules.Current(ctx); err != nil {
		return boardError(atMs, err)
	}
	return nil
}

func boardError(atMs int64, err error) error {
	return fmt.Errorf("history: board at %d: %w", atMs, err)
}

// blockResult is what a query has read of a block: its chunks, its fingerprint, or both.
type blockResult struct {
	chunks      *blockChunks
	fingerprint uint64
}

// paintedChunks returns the chunks that have a placement.
func (r blockResult) paintedChunks() []board.PastChunk {
	painted := make([]board.PastChunk, 0, len(r.chunks))
	for _, chunk := range r.chunks {
		if chunk != nil {
			painted = append(painted, *chunk)
		}
	}
	return painted
}

// chunkByChunk returns a visitor of blocks that passes each painted chunk to visit.
func chunkByChunk(visit func(board.PastChunk)) func(board.BlockID, blockResult) {
	return func(_ board.BlockID, result blockResult) {
		for _, chunk := range result.paintedChunks() {
			visit(chunk)
		}
	}
}

// run calls read for each block of a query, while it holds the block's lock. It then passes the result to visit,
// without that lock. Calls of visit never overlap. So a slow one holds back all readers, and few results are in memory.
func (p *Past) run(
	ctx context.Context, q *query, read func(*block) (blockResult, error), visit func(board.BlockID, blockResult),
) error {
	// This lock is a channel, because visit may sleep. Waiting for a mutex would stop the clock of testing/synctest.
	visiting := make(chan struct{}, 1)
	var indexSaves atomic.Int32
	return worker.InParallel(q.readers, len(q.blocks), func(i int) error {
		defer worker.Pause(ctx, time.Now()) // after the locks are released
		id := q.blocks[i]
		var result blockResult
		err := p.withBlock(ctx, q, id, func(b *block) (err error) {
			result, err = read(b)
			if b.indexOutdated && indexSaves.Add(1) <= indexSavesMax {
				b.saveIndex(ctx)
			}
			return err
		})
		if err != nil {
			return boardError(q.atMs, err)
		}
		visiting <- struct{}{}
		defer func() { <-visiting }()
		visit(id, result)
		return nil
	})
}

// withBlock calls use with a locked block that has read all placements up to the query's time.
func (p *Past) withBlock(ctx context.Context, q *query, id board.BlockID, use func(*block) error) error {
	b := p.block(id)
	b.mu.Lock()
	defer b.mu.Unlock()
	if !b.readUpTo.includes(q.atMs, p.now()) {
		journals, mark := p.store, q.watermark
		if q.onlySeen {
			journals, mark = p.seen, b.readUpTo
		}
		if err := b.update(ctx, journals); err != nil {
			return err
		}
		b.readUpTo = mark
	}
	if err := ctx.Err(); err != nil { // use may read only files, and would then not notice a cancellation
		return err
	}
	return use(b)
}
