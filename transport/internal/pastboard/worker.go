package pastboard

import (
	"context"
	"maps"
	"os"
	"path/filepath"
	"time"

	"github.com/placed-board/placed/internal/worker"
)

const (
	// sweepEvery is the time between two searches for files that still show what a job has hidden. Such a file is never served.
	sweepEvery = time.Minute
	// sweepPause is the wait after each board that the worker has drawn. Visitors then rarely wait behind it.
	sweepPause = 100 * time.Millisecond
	// popularFor is how long after its last use an outdated board is updated. Later it is deleted.
	popularFor = 10 * time.Minute
)

// Worker returns the work of updating or deleting the boards that jobs have changed. It also reports that the disk refuses files.
func (c *Cache) Worker() worker.Worker {
	return worker.Worker{
		Name: "past_boards", Outage: "past boards are not kept on the disk, so they load slowly",
		Delay: sweepEvery, Every: sweepEvery, Round: c.sweep,
	}
}

func (c *Cache) sweep(ctx context.Context) error {
	c.deleteUnwanted(ctx)
	c.mu.Lock()
	entries, writeError := maps.Clone(c.entries), c.writeError
	c.writeError = nil
	c.mu.Unlock()
	for key := range entries {
		if err := c.refresh(ctx, key); err != nil {
			return err
		}
	}
	return writeError
}

// deleteUnwanted deletes the files without an entry. If placements need the space, it deletes all.
func (c *Cache) deleteUnwanted(ctx context.Context) {
	c.drawing.Lock()
	defer c.drawing.Unlock()
	dir := c.folder.BoardsDir()
	files, _ := os.ReadDir(dir)
	hasSpace := len(files) == 0 || c.folder.HasSpace(ctx)
	for _, file := range files {
		key, hash, _ := parseName(file.Name())
		if e, ok := c.entry(key); !ok || e.Hash != hash {
			_ = os.RemoveAll(filepath.Join(dir, file.Name())) // the next round tries again
		} else if !hasSpace {
			c.delete(key)
		}
	}
}

// refresh makes sure that a board's file shows nothing that is hidden now.
func (c *Cache) refresh(ctx context.Context, key Key) error {
	rule, err := c.source.RuleVersion(ctx)
	e, ok := c.entry(key)
	switch {
	case err != nil || !ok || e.rule == rule:
		return err
	case time.Since(e.usedAt) > popularFor:
		c.keepOrDelete(ctx, key, rule)
	default:
		if _, err := c.Draw(ctx, key); err != nil {
			c.keepOrDelete(ctx, key, rule)
		}
		worker.Sleep(ctx, sweepPause)
	}
	return ctx.Err()
}

// keepOrDelete deletes a board unless it is certainly current. rule must have been read before the call.
func (c *Cache) keepOrDelete(ctx context.Context, key Key, rule int) {
	c.drawing.Lock()
	defer c.drawing.Unlock()
	c.pace.begin()
	defer c.pace.end()
	info, current := c.check(ctx, key)
	switch {
	case current:
		c.remember(key, info, rule)
	case ctx.Err() == nil: // a node that stops keeps its files
		c.delete(key)
	}
}

// check compares a stored board with the present fingerprints.
func (c *Cache) check(ctx context.Context, key Key) (_ Info, current bool) {
	r, err := c.resolve(ctx, key)
	if err != nil {
		return Info{}, false
	}
	d := c.load(r)
	fingerprints, settled, err := c.fingerprints(ctx, r)
	return d.info(r, settled), err == nil && d.shows(fingerprints)
}
