package past

import (
	"context"
	"fmt"
	"iter"
	"sync"
	"sync/atomic"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/history"
	"github.com/placed-board/placed/history/heat"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/store"
)

// How many blocks are read at once. With the embedded store, more would only take processors from placements.
const (
	localReaders  = 2
	sharedReaders = 16
)

// Past draws past boards and heat maps from the journals. It is safe for concurrent use.
type Past struct {
	history.Sampler
	*heat.Maps

	store     history.Store
	settings  func(context.Context) ([]board.SettingsRecord, error)
	now       func() time.Time
	step      int // placements between two checkpoints
	readers   int // blocks that are read at once
	rules     *history.RuleCache
	affected  *affectedCache
	files     *files
	watermark atomic.Pointer[watermark] // the last one found

	mu     sync.Mutex // guards blocks
	blocks map[board.BlockID]*block
}

// New returns the past of the board in a store. It writes only checkpoints there. settings returns every version of the settings, ascending.
// cacheDir is the node's cache folder, or empty to keep no files. epoch is that of the board.
func New(st history.Store, settings func(context.Context) ([]board.SettingsRecord, error), cacheDir string, epoch uint64) *Past {
	p := &Past{
		store: st, settings: settings, now: time.Now, step: checkpointStep, readers: localReaders,
		rules: history.NewRuleCache(st), files: newFiles(st, cacheDir, epoch), blocks: map[board.BlockID]*block{},
	}
	if st.Capabilities().Shared {
		p.readers = sharedReaders
	}
	p.affected = &affectedCache{store: st, rules: p.rules, now: func() time.Time { return p.now() }}
	p.Sampler = history.Sampler{Store: st, Rules: p.rules, Readers: p.readers}
	p.Maps = &heat.Maps{Store: st, Rules: p.rules, VersionBefore: p.versionBefore}
	return p
}

// Span returns the time range of the current event (see history.Rule.EventTimes); ok is false if it has no placements.
func (p *Past) Span(ctx context.Context) (firstMs, lastMs int64, ok bool, err error) {
	rule, err := p.rules.Current(ctx)
	if err != nil {
		return 0, 0, false, err
	}
	return rule.EventTimes(ctx, p.store)
}

// RuleVersion returns the Version of the current history.Visibility. An error wraps board.ErrRollbacksUnknown.
func (p *Past) RuleVersion(ctx context.Context) (int, error) {
	v, err := p.rules.Visibility(ctx)
	if err != nil {
		return 0, err
	}
	return v.Version(), nil
}

// BoardAt visits the public board at a time in Unix milliseconds: the painted chunks of the blocks that overlap a valid rectangle. Each tile
// shows its last public placement, in journal order, with that timestamp or an earlier one. The caller may keep and change the tiles.
// The caller must check that the time does not belong to a hidden event (history.Visibility.HiddenAt).
// settled reports that the board is final: no placement of that time can still arrive.
//
// Cost: in each block it plays one clip. For a recent time, it first reads the new commits. The first call after a job
// also reads the histories of the tiles that the job may change. Calls of visit never overlap.
func (p *Past) BoardAt(ctx context.Context, atMs int64, area board.Rect, visit func(board.PastChunk)) (settled bool, _ error) {
	ids, w, err := p.publicBlocks(ctx, atMs, area)
	if err != nil {
		return false, err
	}
	draw := func(b *block) (*blockChunks, error) {
		v, err := p.rules.Visibility(ctx)
		if err != nil {
			return nil, err
		}
		return b.visibleAt(ctx, p.affected, v, atMs)
	}
	return p.eachChunk(ctx, ids, w, atMs, draw, visit)
}

// Pictures yields a valid rectangle of the public board at each of some times, with the effect of every earlier job.
// It updates one Picture in place.
func (p *Past) Pictures(ctx context.Context, area board.Rect, timesMs []int64) iter.Seq2[*history.Picture, error] {
	return func(yield func(*history.Picture, error) bool) {
		if _, err := p.rules.Latest(ctx); err != nil {
			yield(nil, err)
			return
		}
		picture := history.NewPicture(area)
		for _, atMs := range timesMs {
			clear(picture.Colours)
			_, err := p.BoardAt(ctx, atMs, area, func(c board.PastChunk) { picture.Draw(c.Chunk, c.Tiles) })
			if !yield(picture, err) || err != nil {
				return
			}
		}
	}
}

// UnfilteredBoardAt is like BoardAt, but visits the board as it really was, for the staff.
func (p *Past) UnfilteredBoardAt(ctx context.Context, atMs int64, area board.Rect, visit func(board.PastChunk)) (settled bool, _ error) {
	ids, w, err := p.blocksOf(ctx, atMs, area)
	if err != nil {
		return false, err
	}
	return p.eachChunk(ctx, ids, w, atMs, func(b *block) (*blockChunks, error) { return b.at(ctx, atMs) }, visit)
}

// publicBlocks is blocksOf for the public past.
func (p *Past) publicBlocks(ctx context.Context, atMs int64, area board.Rect) ([]board.BlockID, watermark, error) {
	if _, err := p.rules.Current(ctx); err != nil { // before any other read, so that this is the error if the store is away
		return nil, watermark{}, boardError(atMs, err)
	}
	return p.blocksOf(ctx, atMs, area)
}

// blocksOf returns the blocks that overlap a valid rectangle, and the watermark with which to read them for a time.
func (p *Past) blocksOf(ctx context.Context, atMs int64, area board.Rect) ([]board.BlockID, watermark, error) {
	w, err := p.watermarkFor(ctx, atMs) // before reading the journals, so that they contain all that is settled
	if err != nil {
		return nil, w, boardError(atMs, err)
	}
	ids, err := history.BlocksOf(ctx, p.store, area)
	return ids, w, err
}

func boardError(atMs int64, err error) error {
	return fmt.Errorf("history: board at %d: %w", atMs, err)
}

// blockPicture is what has been read of a block. Either field may be zero.
type blockPicture struct {
	chunks      *blockChunks
	fingerprint uint64
}

// painted returns the chunks that have a placement.
func (p blockPicture) painted() []board.PastChunk {
	chunks := make([]board.PastChunk, 0, len(p.chunks))
	for _, c := range p.chunks {
		if c != nil {
			chunks = append(chunks, *c)
		}
	}
	return chunks
}

// eachChunk visits the painted chunks that draw returns for each block.
func (p *Past) eachChunk(
	ctx context.Context, ids []board.BlockID, w watermark, atMs int64, draw func(*block) (*blockChunks, error), visit func(board.PastChunk),
) (settled bool, _ error) {
	read := func(b *block) (blockPicture, error) {
		chunks, err := draw(b)
		return blockPicture{chunks: chunks}, err
	}
	err := p.eachBlock(ctx, p.readers, ids, w, atMs, read, func(_ board.BlockID, picture blockPicture) {
		for _, c := range picture.painted() {
			visit(c)
		}
	})
	return err == nil && atMs < w.settledBeforeMs, err
}

// eachBlock calls read with each block locked, and then visit without that lock. It holds only a few blocks at a time.
// Calls of visit never overlap, so a slow one holds back all readers.
func (p *Past) eachBlock(
	ctx context.Context, readers int, ids []board.BlockID, w watermark, atMs int64,
	read func(*block) (blockPicture, error), visit func(board.BlockID, blockPicture),
) error {
	visiting := make(chan struct{}, 1) // a lock whose holder may sleep, also in a test with a simulated clock
	return worker.InParallel(readers, len(ids), func(i int) error {
		var picture blockPicture
		err := p.withBlock(ctx, ids[i], w, atMs, func(b *block) (err error) {
			picture, err = read(b)
			return err
		})
		if err != nil {
			return boardError(atMs, err)
		}
		visiting <- struct{}{}
		defer func() { <-visiting }()
		visit(ids[i], picture)
		return nil
	})
}

// withBlock calls use with a locked block that has read all placements up to atMs.
// w must have been found before the call, or be zero.
func (p *Past) withBlock(ctx context.Context, id board.BlockID, w watermark, atMs int64, use func(*block) error) error {
	b := p.block(id)
	b.mu.Lock()
	defer b.mu.Unlock()
	if !b.complete.includes(atMs, p.now()) {
		if err := b.update(ctx); err != nil {
			return err
		}
		b.complete = w
	}
	if err := ctx.Err(); err != nil { // reading files does not notice it
		return err
	}
	defer b.save(ctx)
	return use(b)
}

// versionBefore returns the last commit of a block's last checkpoint before a time, or 0.
func (p *Past) versionBefore(ctx context.Context, id board.BlockID, atMs int64) (version uint64, _ error) {
	err := p.withBlock(ctx, id, watermark{}, atMs, func(b *block) error {
		version = b.versionBefore(atMs)
		return nil
	})
	return version, err
}

func (p *Past) block(id board.BlockID) *block {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.blocks[id] == nil {
		p.blocks[id] = p.newBlock(id)
	}
	return p.blocks[id]
}

func (p *Past) newBlock(id board.BlockID) *block {
	return &block{store: p.store, files: p.files, id: id, step: p.step}
}

// SettingsAt returns the settings that were active at a time.
func (p *Past) SettingsAt(ctx context.Context, atMs int64) (board.Settings, error) {
	records, err := p.settings(ctx)
	if err != nil {
		return board.Settings{}, fmt.Errorf("history: read the settings: %w", err)
	}
	if len(records) == 0 {
		return board.Settings{}, fmt.Errorf("history: read the settings: no version: %w", store.ErrNotFound)
	}
	return history.SettingsAt(records, atMs), nil
}
