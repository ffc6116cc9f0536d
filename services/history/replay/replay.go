package replay

import (
	"context"
	"iter"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/history"
	"github.com/placed-board/placed/services/history/heat"
	"github.com/placed-board/placed/store"
)

// How many blocks are read at once.
const (
	localReaders  = 2  // with the embedded store, more would only take processors from placements
	sharedReaders = 16 // with a store that several nodes share, the readers mostly wait for the network
	// After a job, all nodes update their past at the same moment. More reads than this would delay placements.
	queryReadersMax = 4
)

// Past draws past boards from the journals. It also offers the times of films, and heat maps.
// It is safe for concurrent use.
type Past struct {
	history.Sampler
	*heat.Maps

	store    history.Store
	seen     history.Store // the view store.Follower.Seen if follows is set, and otherwise store itself
	follows  bool          // the store is a store.Follower, as on a node of a cluster
	settings SettingsHistory
	now      func() time.Time
	step     int // placements between two checkpoints
	readers  int // blocks that are read at once
	rules    *history.RuleCache
	affected *affectedCache
	files    *files

	watermark     atomic.Pointer[watermark]     // the last one found, or nil
	settleWanted  atomic.Bool                   // see askToSettle
	knownSettings atomic.Pointer[knownSettings] // the last ones read, or nil

	mu     sync.Mutex // guards blocks
	blocks map[board.BlockID]*block
}

// New returns the past of the board in a store. It writes only checkpoints there.
// cacheDir is the node's cache folder, or empty to keep no files. epoch is that of the board.
func New(
	st history.Store, rules *history.RuleCache, settings SettingsHistory,
	cacheDir string, epoch uint64, log *slog.Logger,
) *Past {
	p := &Past{
		store:    st,
		seen:     st,
		settings: settings,
		now:      time.Now,
		step:     checkpointStep,
		readers:  localReaders,
		rules:    rules,
		files:    newFiles(st, cacheDir, epoch, log),
		blocks:   map[board.BlockID]*block{},
	}
	if st.Capabilities().Shared {
		p.readers = sharedReaders
	}
	if follower, ok := st.(store.Follower); ok {
		p.seen = follower.Seen()
		p.follows = true
	}
	p.affected = &affectedCache{store: st, rules: p.rules, now: func() time.Time { return p.now() }}
	p.Sampler = history.Sampler{Store: st, Rules: p.rules, Readers: p.readers}
	p.Maps = &heat.Maps{Store: p.seen, Rules: p.rules, VersionBefore: p.versionBefore}
	return p
}

// Span returns the time range of the current event (see history.Rule.EventTimes). ok is false if it has no placements.
// In a cluster, it may lack the placements of the last moment, like the node's copy of the board.
func (p *Past) Span(ctx context.Context) (firstMs, lastMs int64, ok bool, err error) {
	rule, err := p.rules.Current(ctx)
	if err != nil {
		return 0, 0, false, err
	}
	return rule.EventTimes(ctx, p.seen)
}

// FilmTimes is history.Sampler.FilmTimes for the placements that Span covers.
func (p *Past) FilmTimes(ctx context.Context, fromMs, toMs int64, limit int) ([]int64, error) {
	sampler := history.Sampler{Store: p.seen, Rules: p.rules, Readers: p.readers}
	return sampler.FilmTimes(ctx, fromMs, toMs, limit)
}

// RuleVersion returns the Version of the current history.Visibility. An error wraps board.ErrRollbacksUnknown.
func (p *Past) RuleVersion(ctx context.Context) (int, error) {
	visibility, err := p.rules.Visibility(ctx)
	if err != nil {
		return 0, err
	}
	return visibility.Version(), nil
}

// BoardAt draws the public board at a time. It visits the painted chunks of the blocks that overlap a valid rectangle.
// Each tile shows its last public placement, in journal order, with that timestamp or an earlier one.
// Calls of visit never overlap, and the caller may keep and change the tiles.
// settled reports that no placement of that time can still arrive.
//
// The caller must check that the time does not belong to a hidden event (history.Visibility.HiddenAt).
//
// Cost: in each block it plays one clip. For a recent time, it first reads the new commits.
// The first call after a job also reads the histories of the tiles that the job may change.
func (p *Past) BoardAt(
	ctx context.Context, atMs int64, area board.Rect, visit func(board.PastChunk),
) (settled bool, err error) {
	if err := p.checkRule(ctx, atMs); err != nil {
		return false, err
	}
	q, err := p.newQuery(ctx, atMs, area)
	if err != nil {
		return false, err
	}
	draw := func(b *block) (blockResult, error) {
		visibility, err := p.rules.Visibility(ctx)
		if err != nil {
			return blockResult{}, err
		}
		chunks, err := b.visibleAt(ctx, p.affected, visibility, atMs)
		return blockResult{chunks: chunks}, err
	}
	if err := p.run(ctx, q, draw, chunkByChunk(visit)); err != nil {
		return false, err
	}
	return q.settled(), nil
}

// UnfilteredBoardAt is like BoardAt, but draws the board as it really was, for the staff.
func (p *Past) UnfilteredBoardAt(
	ctx context.Context, atMs int64, area board.Rect, visit func(board.PastChunk),
) (settled bool, err error) {
	q, err := p.newQuery(ctx, atMs, area)
	if err != nil {
		return false, err
	}
	draw := func(b *block) (blockResult, error) {
		chunks, err := b.actualAt(ctx, atMs)
		return blockResult{chunks: chunks}, err
	}
	if err := p.run(ctx, q, draw, chunkByChunk(visit)); err != nil {
		return false, err
	}
	return q.settled(), nil
}

// Pictures yields a valid rectangle of the public board at each of some times.
// It takes every job into account that began before the call. It updates one Picture in place.
func (p *Past) Pictures(ctx context.Context, area board.Rect, timesMs []int64) iter.Seq2[*history.Picture, error] {
	return func(yield func(*history.Picture, error) bool) {
		if _, err := p.rules.Latest(ctx); err != nil { // this refreshes the rule that BoardAt gets
			yield(nil, err)
			return
		}
		picture := history.NewPicture(area)
		draw := func(chunk board.PastChunk) { picture.Draw(chunk.Chunk, chunk.Tiles) }
		for _, atMs := range timesMs {
			clear(picture.Colours)
			_, err := p.BoardAt(ctx, atMs, area, draw)
			if !yield(picture, err) || err != nil {
				return
			}
		}
	}
}

// versionBefore is the heat.VersionFinder of the heat maps.
func (p *Past) versionBefore(ctx context.Context, id board.BlockID, atMs int64) (version uint64, err error) {
	err = p.withBlock(ctx, &query{atMs: atMs, onlySeen: true}, id, func(b *block) error {
		version = b.versionBefore(atMs)
		return nil
	})
	return version, err
}

// block returns the block with an ID, which it adds if necessary.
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
