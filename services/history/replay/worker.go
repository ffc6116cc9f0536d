package replay

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"runtime"
	"slices"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/services/history"
	"github.com/placed-board/placed/store"
)

const (
	// checkpointInterval is how often the worker reads new commits.
	checkpointInterval = time.Minute
	// otherNodesInterval is how often the worker reads new commits on a node that does not run the jobs.
	otherNodesInterval = 10 * time.Minute
	// prepareTimeMax is how long each round may spend on missing clips, as after an upgrade or a restore.
	prepareTimeMax = 5 * time.Second
	// sliderStops is how many times the page's slider asks for. A shorter film needs only some of the same commits.
	sliderStops = 64
)

// Worker returns the work of keeping checkpoints, clips and patches current, so that no request reads a long journal.
//
// In a cluster, the node that runs the jobs writes the checkpoints soon after they are due.
// The others catch up less often, so that they find those checkpoints written. Each node warms up as soon as it starts.
func (p *Past) Worker(runsJobs func() bool) worker.Worker {
	var caughtUpAt time.Time
	round := func(ctx context.Context) error {
		if !runsJobs() && p.now().Sub(caughtUpAt) < otherNodesInterval {
			return nil
		}
		if p.follows && caughtUpAt.IsZero() {
			if err := p.warmUp(ctx); err != nil {
				return err
			}
		}
		if err := p.catchUp(ctx); err != nil {
			return err
		}
		caughtUpAt = p.now()
		return nil
	}
	w := worker.Worker{
		Name:   "checkpoints",
		Outage: "past boards and the heat map are not prepared, so they load slowly",
		Delay:  checkpointInterval,
		Every:  checkpointInterval,
		Round:  round,
	}
	if p.follows {
		w.Delay = 0
	}
	return w
}

// warmUp makes the reads that a visitor causes by opening the history, so that the node has their results in memory.
func (p *Past) warmUp(ctx context.Context) error {
	firstMs, lastMs, hasPlacements, err := p.Span(ctx)
	if err != nil || !hasPlacements {
		return err
	}
	_, err = p.FilmTimes(ctx, firstMs, lastMs, sliderStops)
	return err
}

// catchUp brings all blocks of the board up to date. It then prepares the heat map and missing clips.
func (p *Past) catchUp(ctx context.Context) error {
	nowMs := p.now().UnixMilli()
	settings, err := p.SettingsAt(ctx, nowMs)
	if err != nil {
		return err
	}
	// Asking for the fingerprints makes each block read its new commits, and update its patches.
	if _, _, err := p.Fingerprints(ctx, nowMs, settings.Bounds()); err != nil {
		return err
	}
	p.affected.forget()
	p.saveIndexes(ctx)

	// If the board is small enough to be sent whole, all visitors ask for the same heat map. So prepare it.
	if settings.Whole() {
		const tilesPerPixel = 1
		hourAgoMs := nowMs - time.Hour.Milliseconds()
		if _, err := p.Heat(ctx, hourAgoMs, nowMs, settings.Bounds(), tilesPerPixel); err != nil {
			return err
		}
	}
	return p.prepareClips(ctx)
}

// saveIndexes writes all index files that are outdated.
func (p *Past) saveIndexes(ctx context.Context) {
	for _, b := range p.allBlocks() {
		b.mu.Lock()
		b.saveIndex(ctx)
		b.mu.Unlock()
	}
}

// allBlocks returns the blocks that have been asked for so far.
func (p *Past) allBlocks() []*block {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.Collect(maps.Values(p.blocks))
}

// prepareClips writes missing clips for up to prepareTimeMax. It holds a block's lock for only one clip at a time.
func (p *Past) prepareClips(ctx context.Context) error {
	blocks := p.allBlocks()
	began := time.Now()
	for len(blocks) > 0 && time.Since(began) < prepareTimeMax {
		clipBegan := time.Now()
		found, err := blocks[0].writeMissingClip(ctx)
		worker.Pause(ctx, clipBegan)
		if errors.Is(err, errNotWritten) {
			return nil // Warnings reports the failure, and the next round tries again
		}
		if err != nil {
			return fmt.Errorf("history: prepare past boards: %w", err)
		}
		if !found {
			blocks = blocks[1:]
		}
	}
	return nil
}

// writeMissingClip writes the next clip that has no file, and reports whether there was one.
// Unlike the other methods of block, it takes the lock itself.
func (b *block) writeMissingClip(ctx context.Context) (found bool, err error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for b.clipsChecked < len(b.segments) && b.files.writable(ctx) {
		n := b.clipsChecked
		file := b.clipFile(n, b.segments[n])
		if b.files.exists(file) {
			b.clipsChecked++
			continue
		}
		made, err := b.makeClip(ctx, n)
		if err != nil {
			return true, err
		}
		return true, b.files.write(ctx, file, made.bytes)
	}
	return false, nil
}

// WriteCheckpoints stores the checkpoints that are due in all blocks, as after an import.
// It also writes their clips and index files into a node's cache folder, unless cacheDir is empty.
func WriteCheckpoints(ctx context.Context, st store.Store, cacheDir string) error {
	meta, err := st.Meta(ctx)
	if err != nil {
		return fmt.Errorf("history: %w", err)
	}
	ids, err := history.BlocksOf(ctx, st, board.Everywhere())
	if err != nil {
		return err
	}
	var noSettings SettingsHistory // checkpoints do not depend on the settings
	p := New(st, history.NewRuleCache(st), noSettings, cacheDir, meta.Epoch, slog.New(slog.DiscardHandler))
	readers := max(p.readers, runtime.GOMAXPROCS(0))
	return worker.InParallel(readers, len(ids), func(i int) error { return p.newBlock(ids[i]).writeAll(ctx) })
}

// writeAll writes all checkpoints and files of a block that no other goroutine uses.
func (b *block) writeAll(ctx context.Context) error {
	defer b.saveIndex(ctx)
	if err := b.update(ctx, b.store); err != nil {
		return err
	}
	for {
		found, err := b.writeMissingClip(ctx)
		if err != nil || !found {
			return err
		}
	}
}
