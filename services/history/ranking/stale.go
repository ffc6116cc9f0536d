package ranking

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/history"
	"github.com/placed-board/placed/services/history/internal/journal"
	"github.com/placed-board/placed/store"
)

// unknownVersion is the version of a placement whose commit is not known. Real versions begin at 1.
const unknownVersion = 0

// recount says what new jobs may have changed in a stale block. It may say too much.
// The recount reads each commit once, and compares what the old and the new rule say about its placements.
// So jobs may overlap, and undo each other.
type recount struct {
	oldRule *history.Rule // by which the block is counted
	commits []uint64      // the versions of the commits with placements of the jobs' users
	areas   []staleArea
}

// staleArea is a rectangle whose tiles may have new owners.
type staleArea struct {
	rect     board.Rect
	from     uint64 // the placements from this version on may have become hidden or public
	allTiles bool   // even the tiles without such placements may have new owners
}

func (t *tally) hasStaleBlocks() bool { return len(t.stale) > 0 }

// setRule adopts a newer rule of the same event. The blocks in which it makes a difference become stale.
func (t *tally) setRule(ctx context.Context, rule *history.Rule) error {
	if rule == t.rule {
		return nil
	}
	for _, job := range rule.ChangedSince(t.rule) {
		if len(job.Users) == 0 {
			t.markArea(job, rule)
			continue
		}
		if err := t.markUsers(ctx, job); err != nil {
			return fmt.Errorf("find what a job changes: %w", err)
		}
	}
	t.rule = rule
	return nil
}

// markStale makes a block stale, and returns its recount.
func (t *tally) markStale(id board.BlockID) *recount {
	block := t.blocks[id]
	if !block.isStale() {
		block.recount = &recount{oldRule: t.rule}
		t.stale = append(t.stale, id)
	}
	return block.recount
}

// markArea marks what a clear, a stamp or a rollback of everybody's placements may change.
func (t *tally) markArea(job *store.Job, rule *history.Rule) {
	fromMs := job.SinceMs
	if job.Paints() {
		fromMs = job.AtMs
	}
	// A clear has no record on the tiles that had colour 0 already. It still takes them from their owners.
	allTiles := job.Clears || mayRollBackClear(job, rule)
	for id, block := range t.blocks {
		if !job.Rect.Overlaps(id.Rect()) || !block.hasCounted() {
			continue
		}
		area := staleArea{
			rect:     job.Rect.Intersect(id.Rect()),
			from:     block.versionAt(fromMs - history.ClockMarginMs),
			allTiles: allTiles,
		}
		if allTiles || area.from < block.Next {
			recount := t.markStale(id)
			recount.areas = append(recount.areas, area)
		}
	}
}

// mayRollBackClear reports whether a job is a rollback with a clear in its period.
func mayRollBackClear(job *store.Job, rule *history.Rule) bool {
	isClearInPeriod := func(other store.Job) bool {
		return other.Clears && job.SinceMs <= other.AtMs && other.AtMs <= job.EndMs()
	}
	return !job.Paints() && slices.ContainsFunc(rule.Jobs(), isClearInPeriod)
}

// markUsers marks the placements that a rollback of some users covers. It finds them in the users' histories.
func (t *tally) markUsers(ctx context.Context, job *store.Job) error {
	var mu sync.Mutex // guards the tally while the users are read in parallel
	sinceMs := max(job.SinceMs, t.rule.EventStartMs())
	return journal.ForUsers(len(job.Users), func(i int) error {
		// A placement does not know its own commit. Only the user's next placement names it.
		version := uint64(unknownVersion)
		for p, err := range history.PlacedSince(ctx, t.store, job.Users[i], sinceMs) {
			if err != nil {
				return err
			}
			if job.Covers(p.Point(), p.AtMs) {
				mu.Lock()
				t.markPlacement(p, version)
				mu.Unlock()
			}
			version = p.UserPrevious.Version
		}
		return nil
	})
}

// markPlacement marks one placement, and its tile. version is that of its commit, or unknownVersion.
func (t *tally) markPlacement(p *board.Placement, version uint64) {
	at := p.Point()
	block := t.blocks[at.Block()]
	if block == nil || !block.hasCounted() || version >= block.Next {
		return // the placement is not counted yet
	}
	recount := t.markStale(at.Block())
	tile := staleArea{rect: board.Rect{X: at.X, Y: at.Y, Width: 1, Height: 1}, allTiles: true}
	if version == unknownVersion {
		tile.from = block.versionAt(p.AtMs) // the recount finds the placement in the tile's history
	} else {
		// The recount reads that commit directly. So it needs the tile's history only to find the owner.
		tile.from = block.Next
		recount.commits = append(recount.commits, version)
	}
	recount.areas = append(recount.areas, tile)
}
