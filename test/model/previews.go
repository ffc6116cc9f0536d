package model

import (
	"slices"

	"github.com/placed-board/placed/board"
)

// preview applies a decision to the model, and checks that the node's dry run predicts what changes.
// asked is what the staff has selected. If the decision spares a part of it, the dry run must name that finished event.
func (g *game) preview(asked selection, decide func(), dryRun func() board.RollbackPlan) {
	before, wasPublic := g.pictureAt(forever), filter(g.writes, g.public)
	decide()
	after := g.pictureAt(forever)
	repainted := filter(tiles, func(tile board.Point) bool { return before(tile) != after(tile) })
	changed := filter(g.writes, func(w write) bool { return g.public(w) != slices.Contains(wasPublic, w) })
	spared := filter(filter(g.writes, g.public), asked.contains)

	g.compare(reader{"dry run", func(g *game, got, want *lines) {
		plan := dryRun()
		got.add("%d tiles and %d placements change", plan.Tiles, plan.Hidden)
		want.add("%d tiles and %d placements change", len(repainted), len(byPlayers(changed)))
		if plan.Size != (board.RemovalSize{}) {
			art := filter(tiles, func(tile board.Point) bool { return before(tile) != 0 && g.current().size.Contains(tile) })
			got.add("it hits %d of %d tiles", plan.Size.Tiles, plan.Size.ArtTiles)
			want.add("it hits %d of %d tiles", len(repainted), max(len(art), len(repainted)))
		}
		for i, e := range g.finished {
			inEvent := func(w write) bool { return g.eventStart(e.end-1) < w.at && w.at < e.end }
			changes, leftOut := filter(changed, inEvent), slices.ContainsFunc(spared, inEvent)
			listed := last(filter(plan.Events, func(effect board.EventEffect) bool { return effect.Number == i+1 }))
			if changes != nil || leftOut || listed.Placements > 0 { // it may also name an event that has nothing to change
				got.add("%+v", listed)
				want.add("%+v", board.EventEffect{Number: i + 1, Placements: len(byPlayers(changes)), LeftOut: leftOut})
			}
		}
	}})
}

// previewRemoval is preview for a removal or its undo.
func (g *game) previewRemoval(decide func(), dryRun func() (board.RemovalPlan, error)) {
	g.preview(selection{}, decide, func() board.RollbackPlan {
		plan := must(dryRun())
		return board.RollbackPlan{Tiles: plan.Tiles, Hidden: plan.Hidden, Events: plan.Events, Size: plan.Size}
	})
}
