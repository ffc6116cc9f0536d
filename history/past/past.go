package past

import (
	"context"
	"fmt"
	"iter"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/history"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/store"
)

const (
	// checkpointInterval is how often the worker reads new commits.
	checkpointInterval = time.Minute
	// readAheadInterval is how often the worker reads new commits on a node that does not run the jobs.
	readAheadInterval = 10 * time.Minute
	// prepareTimeMax is how long each round may spend on missing clips, as after an upgrade or a restore.
	prepareTimeMax = 5 * time.Second
	// How many blocks are read at once. With the embedded store, more would only take processors from placements.
	localReaders  = 2
	sharedReaders = 16
)

// Past draws past boards and heat maps from the journals. It is safe for concurrent use.
type Past struct {
	history.Sampler
	*history.HeatMaps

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
	p.HeatMaps = &history.HeatMaps{Store: st, Rules: p.rules, VersionBefore: p.versionBefore}
	return p
}

// Worker returns the work of keeping checkpoints, clips and patches current, so that no request has to read a long journal.
// On a board that is sent whole, it does the same for the last hour's heat map. A larger board has no view that everybody asks for.
//
// In a cluster, the node that runs the jobs writes the checkpoints in time. The others read ahead only now and then, so that more
// nodes cost the store few more requests.
func (p *Past) Worker(runsJobs func() bool) worker.Worker {
	var caughtUpAt time.Time
	round := func(ctx context.Context) error {
		if !runsJobs() && p.now().Sub(caughtUpAt) < readAheadInterval {
			return nil
		}
		err := p.catchUp(ctx)
		if err == nil {
			caughtUpAt = p.now()
		}
		return err
	}
	return worker.Worker{
		Name: "checkpoints", Outage: "past boards and the heat map are not prepared, so they load slowly",
		Delay: checkpointInterval, Every: checkpointInterval, Round: round,
	}
}

func (p *Past) catchUp(ctx context.Context) error {
	now := p.now()
	settings, err := p.SettingsAt(ctx, now.UnixMilli())
	if err != nil {
		return err
	}
	if _, err := p.BoardAt(ctx, now.UnixMilli(), settings.Bounds(), func(board.PastChunk) {}); err != nil {
		return err
	}
	p.affected.forget()
	if settings.Whole() {
		if _, err := p.Heat(ctx, now.Add(-time.Hour).UnixMilli(), now.UnixMilli(), settings.Bounds(), 1); err != nil {
			return err
		}
	}
	return p.prepareClips(ctx)
}

// prepareClips writes missing clips for up to prepareTimeMax. It holds a block's lock for only one clip at a time.
func (p *Past) prepareClips(ctx context.Context) error {
	p.mu.Lock()
	blocks := slices.Collect(maps.Values(p.blocks))
	p.mu.Unlock()
	for began := time.Now(); len(blocks) > 0 && time.Since(began) < prepareTimeMax; {
		found, err := blocks[0].prepare(ctx)
		if err != nil {
			return fmt.Errorf("history: prepare past boards: %w", err)
		}
		if !found {
			blocks = blocks[1:]
		}
	}
	return nil
}

// Span returns the time range of the current event (see history.Rule.EventTimes); ok is false if it has no placements.
func (p *Past) Span(ctx context.Context) (firstMs, lastMs int64, ok bool, err error) {
	rule, err := p.rules.Current(ctx)
	if err != nil {
		return 0, 0, false, err
	}
	return rule.EventTimes(ctx, p.store)
}

// RuleVersion returns the Version of the current rule. An error wraps board.ErrRollbacksUnknown.
func (p *Past) RuleVersion(ctx context.Context) (int, error) {
	rule, err := p.rules.Current(ctx)
	if err != nil {
		return 0, err
	}
	return rule.Version(), nil
}

// BoardAt visits the public board at a time in Unix milliseconds: the painted chunks of the blocks that overlap a valid rectangle. Each tile
// shows its last public placement, in journal order, with that timestamp or an earlier one. The caller may keep and change the tiles.
// settled reports that the board is final: no placement of that time can still arrive.
//
// Cost: in each block it plays one clip. For a recent time, it first reads the new commits. The first call after a job
// also reads the histories of the tiles that the job may change. Calls of visit never overlap.
func (p *Past) BoardAt(ctx context.Context, atMs int64, area board.Rect, visit func(board.PastChunk)) (settled bool, _ error) {
	if _, err := p.rules.Current(ctx); err != nil { // before any other read, so that this is the error if the store is away
		return false, fmt.Errorf("history: board at %d: %w", atMs, err)
	}
	return p.boardAt(ctx, atMs, area, visit, func(b *block) (*blockChunks, error) { return b.publicAt(ctx, p.affected, atMs) })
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
	return p.boardAt(ctx, atMs, area, visit, func(b *block) (*blockChunks, error) { return b.at(ctx, atMs) })
}

// boardAt visits what read returns for each block of an area. It holds only a few blocks at a time.
func (p *Past) boardAt(ctx context.Context, atMs int64, area board.Rect, visit func(board.PastChunk), read func(*block) (*blockChunks, error)) (bool, error) {
	w, err := p.watermarkFor(ctx, atMs) // before reading the journals, so that they contain all that is settled
	if err != nil {
		return false, fmt.Errorf("history: board at %d: %w", atMs, err)
	}
	blocks, err := history.BlocksOf(ctx, p.store, area)
	if err != nil {
		return false, err
	}
	var visiting sync.Mutex
	err = worker.InParallel(p.readers, len(blocks), func(i int) error {
		var chunks *blockChunks
		err := p.withBlock(ctx, blocks[i], w, atMs, func(b *block) (err error) {
			chunks, err = read(b)
			return err
		})
		if err != nil {
			return fmt.Errorf("history: board at %d: %w", atMs, err)
		}
		visiting.Lock()
		defer visiting.Unlock()
		for _, c := range chunks {
			if c != nil {
				visit(*c)
			}
		}
		return nil
	})
	return err == nil && atMs < w.settledBeforeMs, err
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
