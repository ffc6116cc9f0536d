package ranking

import (
	"container/heap"
	"context"
	"fmt"
	"math"
	"slices"
	"sync"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/history"
	"github.com/placed-board/placed/history/internal/journal"
	"github.com/placed-board/placed/history/ranking/score"
	"github.com/placed-board/placed/store"
)

// recount says what new jobs may have changed in a block. It may say too much: each commit is read once, and each of its placements
// is judged by the old and the new rule. So jobs may overlap, and undo each other.
type recount struct {
	rule    *history.Rule // by which the block is counted
	commits []uint64      // that have placements of the jobs' users
	areas   []staleArea
}

// staleArea is a rectangle whose tiles may have new owners.
type staleArea struct {
	rect     board.Rect
	from     uint64 // the placements from this version on may have changed
	allTiles bool   // the tiles without such placements need their owners checked too
}

// setRule adopts a newer rule of the same event. The blocks in which it makes a difference become stale.
func (t *tally) setRule(ctx context.Context, rule *history.Rule) error {
	if rule == t.rule {
		return nil
	}
	for i := range rule.Jobs() {
		if t.rule.Knows(rule.Jobs()[i].Number) {
			continue
		}
		switch j := history.OriginalJob(rule.Jobs(), rule.Jobs()[i].Number); {
		case j == nil:
		case len(j.Users) == 0:
			t.markArea(j, rule)
		default:
			if err := t.markUsers(ctx, j); err != nil {
				return fmt.Errorf("find what a job changes: %w", err)
			}
		}
	}
	t.rule = rule
	return nil
}

// staleBlock makes a block stale, and returns its recount.
func (t *tally) staleBlock(id board.BlockID) *recount {
	b := t.blocks[id]
	if b.recount == nil {
		b.recount, t.stale = &recount{rule: t.rule}, append(t.stale, id)
	}
	return b.recount
}

// markArea notes what a clear, a stamp or a rollback of everybody may change.
func (t *tally) markArea(j *store.Job, rule *history.Rule) {
	fromMs := j.SinceMs
	if j.Paints() {
		fromMs = j.AtMs
	}
	// A clear has no record on the tiles that had colour 0 already.
	allTiles := j.Clears || !j.Paints() && slices.ContainsFunc(rule.Jobs(), func(other store.Job) bool {
		return other.Clears && other.AtMs >= j.SinceMs && other.AtMs <= j.EndMs()
	})
	for id, b := range t.blocks {
		area := staleArea{j.Rect.Intersect(id.Rect()), b.versionAt(fromMs - history.ClockMarginMs), allTiles}
		if j.Rect.Overlaps(id.Rect()) && b.Next > b.First && (allTiles || area.from < b.Next) {
			r := t.staleBlock(id)
			r.areas = append(r.areas, area)
		}
	}
}

// markUsers notes the placements that a rollback of some users covers. It finds them in the users' histories.
func (t *tally) markUsers(ctx context.Context, j *store.Job) error {
	var marking sync.Mutex
	sinceMs := max(j.SinceMs, store.EventStartMs(t.rule.Jobs(), math.MaxInt64))
	return journal.ForUsers(len(j.Users), func(i int) error {
		var version uint64 // of p's commit. Each placement names that of the one before
		for p, err := range history.PlacedSince(ctx, t.store, j.Users[i], sinceMs) {
			if err != nil {
				return err
			}
			if j.Covers(p.Point(), p.AtMs) {
				marking.Lock()
				t.markPlacement(p, version)
				marking.Unlock()
			}
			version = p.UserPrevious.Version
		}
		return nil
	})
}

// markPlacement notes one placement. If its version is not known, pass 0; the recount then finds it in the tile's history.
func (t *tally) markPlacement(p *board.Placement, version uint64) {
	at := p.Point()
	b := t.blocks[at.Block()]
	if b == nil || b.Next == b.First || version >= b.Next {
		return // it is not counted yet
	}
	r := t.staleBlock(at.Block())
	area := staleArea{rect: board.Rect{X: at.X, Y: at.Y, Width: 1, Height: 1}, from: b.Next, allTiles: true}
	if version == 0 {
		area.from = b.versionAt(p.AtMs)
	} else {
		r.commits = append(r.commits, version)
	}
	r.areas = append(r.areas, area)
}

// recountOne corrects the first stale block. After an error, nothing has changed.
func (t *tally) recountOne(ctx context.Context) error {
	id := t.stale[0]
	b := t.blocks[id]
	w := &ownerWalk{
		block: b, oldRule: b.recount.rule.Within(id.Rect()), rule: t.rule.Within(id.Rect()),
		tiles: map[board.Point]*ownerSearch{}, toRead: slices.Clone(b.recount.commits), correction: t.counts.Correct(id),
	}
	state, _, err := store.ReplayBlock(ctx, t.store, id)
	if err == nil {
		w.findTiles(state)
		err = w.toRead.ReadBack(ctx, t.store, id, func(commit *store.BlockCommit, version uint64) error {
			w.visit(commit, version)
			t.unsaved += len(commit.Placements)
			return t.pause(ctx)
		})
	}
	if err == nil && len(w.tiles) > 0 {
		err = journal.ErrBrokenLink
	}
	if err != nil {
		return fmt.Errorf("%v: %w", store.Block(id), err)
	}
	w.correction.Apply()
	b.recount, t.stale = nil, t.stale[1:]
	return nil
}

// ownerWalk reads a block's journal backwards for a recount. It follows the history of each stale tile
// until it has passed all placements that may have changed, and knows the tile's owner.
type ownerWalk struct {
	block         *tallied
	oldRule, rule *history.Rule
	tiles         map[board.Point]*ownerSearch // those that are not finished
	toRead        journal.VersionHeap
	correction    *score.Correction
}

// ownerSearch looks for the placement that gave a tile its public colour: the oldest of the last ones that have that colour.
type ownerSearch struct {
	version, from uint64 // the commit to read next, and the oldest one that may have changed
	oldest        score.Placement
	begun, found  bool // oldest is set; it is final
}

// findTiles begins the search for each stale tile.
func (w *ownerWalk) findTiles(state *store.BlockState) {
	for _, area := range w.block.recount.areas {
		for i := range area.rect.Width * area.rect.Height {
			at := board.Point{X: area.rect.X + i%area.rect.Width, Y: area.rect.Y + i/area.rect.Width}
			chunk := state.Chunks[at.Chunk().IndexInBlock()]
			if chunk == nil {
				continue
			}
			if s, newest := w.tiles[at], chunk.Versions.At(at.Tile()); s != nil {
				s.from = min(s.from, area.from)
			} else if newest >= area.from || area.allTiles && newest >= w.block.First {
				w.tiles[at] = &ownerSearch{version: newest, from: area.from}
				w.toRead = append(w.toRead, newest)
			}
		}
	}
}

// visit compares a commit's placements by both rules, and advances the searches that have come to it.
func (w *ownerWalk) visit(commit *store.BlockCommit, version uint64) {
	for i := range slices.Backward(commit.Placements) {
		p := &commit.Placements[i]
		at := p.Point()
		counted := version >= w.block.First && version < w.block.Next && w.rule.InEvent(p)
		if counted && w.oldRule.Public(p) != w.rule.Public(p) {
			w.correction.Toggle(judge(w.rule, p))
		}
		s := w.tiles[at]
		if s == nil || s.version != version {
			continue
		}
		if counted && !s.found {
			s.add(judge(w.rule, p))
		}
		if s.version = p.PreviousVersion; s.version >= w.block.First && (!s.found || s.version >= s.from) {
			heap.Push(&w.toRead, s.version)
			continue
		}
		if !s.found && s.oldest.Colour == 0 { // an event begins with empty tiles, and repeating that colour takes none
			s.oldest = score.Placement{At: at}
		}
		w.correction.Repaint(s.oldest)
		delete(w.tiles, at)
	}
}

// add continues the search with the next older placement.
func (s *ownerSearch) add(p score.Placement) {
	if p.Cleared {
		p.User, p.Colour = "", 0
	}
	switch {
	case p.Hidden:
	case s.begun && p.Colour != s.oldest.Colour:
		s.found = true
	default:
		s.oldest, s.begun, s.found = p, true, p.User == ""
	}
}
