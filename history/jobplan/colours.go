package jobplan

import (
	"context"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/history"
	"github.com/placed-board/placed/history/internal/journal"
	"github.com/placed-board/placed/store"
)

// tileWalk reads the histories of a block's tiles, each from its newest placement back to the first public one (see Rule). It reads
// each commit once for all tiles.
type tileWalk struct {
	tiles   map[board.Point]*tile
	rule    *history.Rule
	reverts func(*board.Placement) bool // reports whether the job reverts a placement
	changes []store.Change              // found so far
}

// tile is a tile whose history is being read.
type tile struct {
	shown       board.Colour
	version     uint64 // of the commit with its newest placement
	overwritten bool   // a newer placement has been read, which is not public
	reverted    int    // reverted placements found so far
}

// read reads the block's journal until the colours of all tiles are known.
func (w *tileWalk) read(ctx context.Context, st store.Journals, b board.BlockID) error {
	newest := make(map[board.Point]uint64, len(w.tiles))
	for at, t := range w.tiles {
		newest[at] = t.version
	}
	return journal.WalkTiles(ctx, st, b, newest, w.visit)
}

// visit takes the next older placement of a tile, and reports whether the tile's colour is still unknown.
func (w *tileWalk) visit(p *board.Placement, _ uint64) (more bool) {
	at, colour := p.Point(), p.Colour
	t := w.tiles[at]
	if !w.rule.Public(p) {
		if w.reverts(p) {
			t.reverted++
		}
		t.overwritten = true
		if p.PreviousVersion != 0 {
			return true
		}
		colour = 0
	} else if t.overwritten && w.rule.Cleared(at, p.AtMs) {
		colour = 0
	}
	if colour != t.shown {
		w.changes = append(w.changes, store.Change{At: at, Colour: colour, Placements: t.reverted})
	}
	return false
}
