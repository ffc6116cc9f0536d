package ranking

import (
	"context"
	"fmt"
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/history"
	"github.com/placed-board/placed/services/history/internal/journal"
	"github.com/placed-board/placed/services/history/ranking/score"
	"github.com/placed-board/placed/store"
)

// recountOne corrects the counts of the first stale block. After an error, they are as before.
func (t *tally) recountOne(ctx context.Context) error {
	id := t.stale[0]
	if err := t.recountBlock(ctx, id); err != nil {
		return fmt.Errorf("%v: %w", store.Block(id), err)
	}
	t.blocks[id].recount = nil
	t.stale = t.stale[1:]
	return nil
}

func (t *tally) recountBlock(ctx context.Context, id board.BlockID) error {
	block := t.blocks[id]
	// Later commits are not counted yet, so they need no correction. Stopping here saves the search for the last one.
	state, _, err := store.ReplayBlockTo(ctx, t.store, id, block.Next-1)
	if err != nil {
		return err
	}
	walk := &recountWalk{
		block:      block,
		oldRule:    block.recount.oldRule.Within(id.Rect()),
		newRule:    t.rule.Within(id.Rect()),
		searches:   map[board.Point]*ownerSearch{},
		correction: t.counts.Correct(id),
	}
	for _, version := range block.recount.commits {
		walk.toRead.Add(version)
	}
	for _, area := range block.recount.areas {
		walk.addArea(area, state)
	}
	err = walk.toRead.ReadBack(ctx, t.store, id, func(commit *store.BlockCommit, version uint64) error {
		for i := range slices.Backward(commit.Placements) {
			walk.visit(&commit.Placements[i], version)
		}
		t.unsaved += len(commit.Placements)
		return t.pause(ctx)
	})
	if err != nil {
		return err
	}
	if len(walk.searches) > 0 {
		return journal.ErrBrokenLink
	}
	walk.correction.Apply()
	return nil
}

// recountWalk reads a block's journal backwards, and collects the correction of its counts.
// It follows the history of each tile in the stale areas until it knows the owner.
// It continues until it has passed all placements that may have become hidden or public.
type recountWalk struct {
	block      *blockProgress
	oldRule    *history.Rule
	newRule    *history.Rule
	searches   map[board.Point]*ownerSearch // those that are not finished
	toRead     journal.VersionQueue
	correction *score.Correction
}

// addArea begins a search for each tile of an area that may have a new owner.
func (w *recountWalk) addArea(area staleArea, state *store.BlockState) {
	for y := area.rect.Y; y < area.rect.Y+area.rect.Height; y++ {
		for x := area.rect.X; x < area.rect.X+area.rect.Width; x++ {
			at := board.Point{X: x, Y: y}
			chunk := state.Chunks[at.Chunk().IndexInBlock()]
			if chunk == nil {
				continue
			}
			if search := w.searches[at]; search != nil {
				search.from = min(search.from, area.from)
				continue
			}
			newest := chunk.Versions.At(at.Tile())
			paintedInEvent := newest >= w.block.First
			if newest >= area.from || (area.allTiles && paintedInEvent) {
				w.searches[at] = &ownerSearch{next: newest, from: area.from}
				w.toRead.Add(newest)
			}
		}
	}
}

// visit takes the next older placement of the block. version is that of its commit.
func (w *recountWalk) visit(p *board.Placement, version uint64) {
	counted := w.block.First <= version && version < w.block.Next && w.newRule.InEvent(p)
	if counted && w.oldRule.Public(p) != w.newRule.Public(p) {
		w.correction.Toggle(forScore(p, w.newRule))
	}

	at := p.Point()
	search := w.searches[at]
	if search == nil || search.next != version {
		return
	}
	if counted && !search.found {
		search.add(forScore(p, w.newRule))
	}
	search.next = p.PreviousVersion
	needsMore := !search.found || search.next >= search.from
	if needsMore && search.next >= w.block.First {
		w.toRead.Add(search.next)
		return
	}
	w.correction.Repaint(search.result(at))
	delete(w.searches, at)
}

// ownerSearch looks for the placement that gave a tile its public colour.
// Repeating a colour takes no tile. So if the newest public placements share a colour, the oldest of them counts.
type ownerSearch struct {
	next uint64 // the version of the commit to read next
	from uint64 // the placements from this version on may have become hidden or public

	candidate    score.Placement // the oldest one so far that has the tile's colour
	hasCandidate bool
	found        bool // the candidate is final
}

// add continues the search with the next older placement of the tile.
func (s *ownerSearch) add(p score.Placement) {
	if p.Hidden {
		return
	}
	if p.Cleared {
		p.User = ""
		p.Colour = 0
	}
	if s.hasCandidate && p.Colour != s.candidate.Colour {
		s.found = true
		return
	}
	s.candidate = p
	s.hasCandidate = true
	s.found = p.User == "" // a clear or a stamp takes a tile even if it repeats the colour
}

// result returns the placement that gave the tile its colour. For an empty tile, only At is set.
func (s *ownerSearch) result(at board.Point) score.Placement {
	// An event begins with tiles of colour 0. Repeating that colour takes no tile either.
	if !s.found && s.candidate.Colour == 0 {
		return score.Placement{At: at}
	}
	return s.candidate
}
