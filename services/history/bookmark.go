package history

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync/atomic"

	"github.com/cespare/xxhash/v2"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/services/history/internal/journal"
	"github.com/placed-board/placed/store"
)

// Bookmark records how far the jobs and the journals had come when something was derived from the public past.
// With it, Changed tells whether that work has to be repeated. It can be stored as JSON.
// It does not cover which events are hidden.
type Bookmark struct {
	Jobs     int                      // how many there were
	Versions map[board.BlockID]uint64 // of each journal's last commit
	Origin   Origin                   // of those jobs and commits
	Opened   Origin                   // see Visibility.openedBefore
}

// ReadBookmark returns a bookmark for the public past before endMs, which may be Never.
// Read it before deriving anything. Afterwards, keep it only if SameRules confirms it.
//
// Cost: two reads for each block.
func ReadBookmark(ctx context.Context, st Reader, endMs int64) (*Bookmark, error) {
	visibility, err := ReadVisibility(ctx, st, nil)
	if err != nil {
		return nil, err
	}
	blocks, err := st.Blocks(ctx)
	if err != nil {
		return nil, fmt.Errorf("history: list blocks: %w", err)
	}
	heads := make([]store.Head, len(blocks))
	err = worker.InParallel(blockReaders, len(blocks), func(i int) (err error) {
		heads[i], err = st.Head(ctx, store.Block(blocks[i]))
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("history: read the blocks' heads: %w", err)
	}
	b := &Bookmark{
		Jobs:     visibility.rule.Version(),
		Versions: map[board.BlockID]uint64{},
		Opened:   visibility.openedBefore(endMs),
	}
	for i, block := range blocks {
		b.Versions[block] = heads[i].Version
	}
	b.Origin, err = b.originIn(ctx, st, visibility.rule)
	return b, err
}

// SameRules reports whether no job has begun since the bookmark, and no stamp has opened.
// Otherwise nobody knows which rules a reader has followed in the meantime.
func (b *Bookmark) SameRules(ctx context.Context, st Reader, endMs int64) (bool, error) {
	visibility, err := ReadVisibility(ctx, st, nil)
	if err != nil {
		return false, err
	}
	return visibility.rule.Version() == b.Jobs && visibility.openedBefore(endMs) == b.Opened, nil
}

// Changed reports whether the public past before endMs may differ from the one at the bookmark.
// endMs is that of ReadBookmark. If that was Never, it may also be the end of the event that was then current.
//
// Cost: that of CountChanged for the new jobs. It also reads the new commits, up to journal.LateMsMax after endMs.
func (b *Bookmark) Changed(ctx context.Context, st Reader, endMs int64) (bool, error) {
	visibility, err := ReadVisibility(ctx, st, nil)
	if err != nil {
		return true, err
	}
	rule := visibility.rule
	if rule.Version() < b.Jobs || visibility.openedBefore(endMs) != b.Opened {
		return true, nil
	}
	origin, err := b.originIn(ctx, st, rule)
	if err != nil || origin != b.Origin {
		return true, err
	}

	period := Event{EndMs: endMs}
	change := newRuleChange(rule.jobs[:b.Jobs], rule.jobs)
	counts, err := change.countByEvent(ctx, st, []Event{period})
	if err != nil || counts[0].Load() > 0 || change.affectsClearOrStampOf(period) {
		return true, err
	}
	return b.hasNewPlacements(ctx, st, rule, endMs)
}

// originIn returns the origin that the bookmark's jobs and commits have in a store.
func (b *Bookmark) originIn(ctx context.Context, st Reader, rule *Rule) (Origin, error) {
	blocks := slices.Sorted(maps.Keys(b.Versions))
	journals := make([]Origin, len(blocks))
	err := worker.InParallel(blockReaders, len(blocks), func(i int) (err error) {
		journals[i], err = JournalOrigin(ctx, st, store.Block(blocks[i]), b.Versions[blocks[i]])
		return err
	})
	if err != nil {
		return 0, fmt.Errorf("history: %w", err)
	}
	origin := rule.Origin(b.Jobs)
	for _, ofJournal := range journals {
		origin = origin.With(ofJournal)
	}
	return origin, nil
}

// hasNewPlacements reports whether the commits after the bookmark have a public placement of a time before endMs.
func (b *Bookmark) hasNewPlacements(ctx context.Context, st Reader, rule *Rule, endMs int64) (bool, error) {
	blocks, err := st.Blocks(ctx)
	if err != nil {
		return true, fmt.Errorf("history: list blocks: %w", err)
	}
	var found atomic.Bool
	visit := func(p *board.Placement) {
		if p.AtMs < endMs && rule.Public(p) {
			found.Store(true)
		}
	}
	untilMs := min(endMs, Never-journal.LateMsMax) + journal.LateMsMax
	err = worker.InParallel(blockReaders, len(blocks), func(i int) error {
		if found.Load() {
			return nil
		}
		position := journal.Position{Version: b.Versions[blocks[i]] + 1}
		return position.Advance(ctx, st, blocks[i], untilMs, visit)
	})
	if err != nil {
		return true, fmt.Errorf("history: %w", err)
	}
	return found.Load(), nil
}

// openedBefore returns a hash of the active stamps and clears that began before endMs, and of what has opened for each.
func (v *Visibility) openedBefore(endMs int64) Origin {
	hash := xxhash.New()
	for i := range v.rule.jobs {
		job := &v.rule.jobs[i]
		opened, active := v.openedByJob[job.Number]
		if active && job.AtMs < endMs {
			fmt.Fprintln(hash, job.Number, opened)
		}
	}
	return Origin(hash.Sum64())
}
