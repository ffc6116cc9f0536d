package pastcache

import (
	"context"
	"maps"
	"os"
	"path/filepath"
	"time"

	"github.com/placed-board/placed/internal/worker"
)

const (
	// sweepEvery is the time between two searches for files that still show what a job has hidden.
	// Such a file is never served.
	sweepEvery = time.Minute
	// sweepPause is the wait after each board that the worker has drawn. Visitors then rarely wait behind it.
	sweepPause = 250 * time.Millisecond
	// giveWayMax is how long each round may wait in total while visitors' boards are drawn. After a removal, many
	// visitors wait at once. The limit ensures that outdated files are replaced even if visitors never stop asking.
	giveWayMax = 30 * time.Second
	// giveWayStep is the time between two checks during that wait.
	giveWayStep = 50 * time.Millisecond
	// refreshTimeout ends the work on one board, so that a store that hangs does not keep visitors waiting.
	refreshTimeout = 2 * time.Minute
	// popularFor is how long after its last use an outdated board is updated. Later it is deleted.
	popularFor = 10 * time.Minute
)

// Worker returns the work of updating or deleting the boards that jobs have changed.
// While busy reports true, it deletes outdated boards instead of drawing them.
func (c *Cache) Worker(busy func() bool) worker.Worker {
	return worker.Worker{
		Name:   "past-boards",
		Outage: "past boards are not updated, so they load slowly",
		Delay:  sweepEvery,
		Every:  sweepEvery,
		Round:  func(ctx context.Context) error { return c.sweep(ctx, busy) },
	}
}

// sweep is one round of the worker.
func (c *Cache) sweep(ctx context.Context, busy func() bool) error {
	c.deleteUnwanted(ctx)
	c.mu.Lock()
	entries := maps.Clone(c.entries)
	c.mu.Unlock()
	var waited time.Duration
	for key := range entries {
		for c.drawCalls.Load() > 0 && waited < giveWayMax && worker.Sleep(ctx, giveWayStep) {
			waited += giveWayStep
		}
		if err := c.refresh(ctx, key, busy()); err != nil {
			return err
		}
	}
	return nil
}

// deleteUnwanted deletes the files without an entry. It deletes the others too while disk space is short.
func (c *Cache) deleteUnwanted(ctx context.Context) {
	c.working.Lock()
	defer c.working.Unlock()
	dir := c.folder.BoardsDir()
	files, _ := os.ReadDir(dir)
	for _, file := range files {
		key, hash, _ := parseName(file.Name())
		e, ok := c.entry(key)
		if !ok || e.Hash != hash {
			_ = os.RemoveAll(filepath.Join(dir, file.Name())) // the next round tries again
		} else if !c.folder.HasSpace(ctx) {
			c.delete(key)
		}
	}
}

// refresh makes sure that a board's file shows nothing that is hidden now.
func (c *Cache) refresh(ctx context.Context, key Key, busy bool) error {
	ctx, cancel := context.WithTimeout(ctx, refreshTimeout)
	defer cancel()
	rule, err := c.source.RuleVersion(ctx)
	if err != nil {
		return err
	}
	e, ok := c.entry(key)
	if !ok || e.rule == rule {
		return nil
	}
	popular := time.Since(e.usedAt) <= popularFor
	if popular && !busy {
		if _, err := c.Draw(ctx, key); err == nil {
			worker.Sleep(ctx, sweepPause)
			return nil
		}
	}
	return c.keepOrDelete(ctx, key, rule)
}

// keepOrDelete compares a stored board with the current fingerprints, and deletes it if they differ.
// rule must have been read before the call.
func (c *Cache) keepOrDelete(ctx context.Context, key Key, rule int) error {
	c.working.Lock()
	defer c.working.Unlock()
	c.pace.begin()
	defer c.pace.end()
	r, err := c.resolve(ctx, key)
	if err != nil {
		c.delete(key) // its view may not fit this board, and it would fail in every round
		return nil
	}
	current, settled, err := c.readFingerprints(ctx, r, rule)
	if err != nil {
		return err
	}
	stored := c.load(r)
	if stored.shows(current) {
		c.remember(key, stored, stored.info(r, settled), rule)
	} else {
		c.delete(key)
	}
	return nil
}
