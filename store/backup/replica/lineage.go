package replica

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"

	"github.com/placed-board/placed/store/pebble"
)

// lineageMax is the length above which a board forgets the ancestors that have nothing left in the bucket.
const lineageMax = 100

// The reasons for which a server sends nothing, so that it cannot mislead a restore.
var (
	ErrEmptyBoard = errors.New("it has the backup of another board, and this board is empty. " +
		"To bring that board back, stop placed and run placed restore. To start a new board, choose another --backup-to")
	ErrReplaced = errors.New("another server has continued this board there, so this one sends nothing. " +
		"Stop this server, or run placed restore on it. To keep both boards, choose another --backup-to and restart")
)

// checkBucket makes sure that this server may send, and begins a run if there is none.
func (s *Sender) checkBucket(ctx context.Context) error {
	blocks, err := s.config.Store.Blocks(ctx)
	if err != nil {
		return err
	}
	if errors.Is(s.refusal, ErrReplaced) || s.refusal != nil && len(blocks) == 0 {
		return s.refusal
	}
	c, err := readCatalog(ctx, s.config.Bucket)
	if err != nil {
		return err
	}
	lineage, err := s.config.Store.Lineage(ctx)
	if err == nil && s.stream == nil {
		err = s.endRuns(ctx, c, lineage)
	}
	if err != nil {
		return err
	}
	others := slices.DeleteFunc(c.boards(ctx), func(r *run) bool { return hasRun(lineage, r.id) })
	switch s.refusal = nil; {
	case s.isReplaced(c, lineage):
		s.refusal, s.stream = fmt.Errorf("%s: %w", c.bucket, ErrReplaced), nil
	case len(others) > 0 && len(lineage) == 0 && len(blocks) == 0:
		s.refusal = fmt.Errorf("%s: %w", c.bucket, ErrEmptyBoard)
	case s.stream == nil:
		for _, r := range others {
			s.config.Log.Warn("the backup's location also has another board, which is never deleted. A restore will ask which one you want",
				"location", c.bucket.String(), "folder", r.id, "newest", r.last)
		}
		return s.beginRun(ctx, c, lineage)
	}
	return s.refusal
}

func (s *Sender) epoch() string { return fmt.Sprintf("%016x", s.config.Epoch) }

func hasRun(lineage []pebble.Ancestor, run string) bool {
	return slices.ContainsFunc(lineage, func(a pebble.Ancestor) bool { return a.Run == run })
}

// endRuns records where the board has left its last runs. If one of them gets further, another server is writing it.
func (s *Sender) endRuns(ctx context.Context, c *catalog, lineage []pebble.Ancestor) error {
	if len(lineage) == 0 {
		return nil
	}
	position, err := s.config.Store.Position(ctx)
	if err != nil {
		return err
	}
	for i, a := range lineage {
		switch {
		case a.End != 0:
		case epochOf(a.Run) == s.epoch():
			lineage[i].End = position
		default: // the positions of another epoch are not comparable with the store's
			lineage[i].End = max(c.run(a.Run).end, 1)
		}
	}
	return s.config.Store.SetLineage(ctx, lineage)
}

// isReplaced reports whether another server has continued this board's last run: after a restore, or from a clone of the disk.
func (s *Sender) isReplaced(c *catalog, lineage []pebble.Ancestor) bool {
	for _, a := range slices.Backward(lineage) {
		r := c.run(a.Run)
		if epochOf(a.Run) != s.epoch() {
			continue
		}
		// The lineage of a run without a readable base is only a guess.
		isForeign := func(next *run) bool {
			return !hasRun(lineage, next.id) && slices.ContainsFunc(next.bases, func(o object) bool { return c.manifests[o.name] != nil })
		}
		if a.End != 0 && r.end > a.End || slices.ContainsFunc(c.successors(r), isForeign) {
			return true
		}
		if r.end > 0 {
			break
		}
	}
	return false
}

// beginRun stores the new run in the lineage before it sends anything. So the next start knows all of the board's objects.
func (s *Sender) beginRun(ctx context.Context, c *catalog, lineage []pebble.Ancestor) error {
	if len(lineage) > lineageMax {
		lineage = slices.DeleteFunc(lineage, func(a pebble.Ancestor) bool { return c.runs[a.Run] == nil })
	}
	run := fmt.Sprintf("%s/%016x", s.epoch(), rand.Uint64())
	if err := s.config.Store.SetLineage(ctx, append(slices.Clone(lineage), pebble.Ancestor{Run: run})); err != nil {
		return err
	}
	feed, err := s.config.Store.Follow(ctx, bufferBytes)
	if err == nil {
		s.stream, s.lineage, s.cleanDue = &stream{run: run, feed: feed}, lineage, s.config.Now()
	}
	return err
}
