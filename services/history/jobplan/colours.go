package jobplan

import (
	"context"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/history"
	"github.com/placed-board/placed/services/history/internal/journal"
	"github.com/placed-board/placed/store"
)

// colourSearch finds the colours that some tiles of a block must show.
// It reads each tile's history from the newest placement back to the first public one.
type colourSearch struct {
	rule    *history.Rule
	reverts func(*board.Placement) bool // reports whether the planned job takes a placement back
	tiles   map[board.Point]*tile
	changes []store.Change // found so far
}

// tile is a tile whose history is being read.
type tile struct {
	shown     board.Colour // on the board now
	version   uint64       // of the commit with its newest placement
	sawHidden bool         // the search has passed a hidden placement
	reverted  int          // how many of the hidden placements the job takes back
}

// run returns a change for each tile that shows the wrong colour.
func (s *colourSearch) run(ctx context.Context, st store.Journals, block board.BlockID) ([]store.Change, error) {
	newest := make(map[board.Point]uint64, len(s.tiles))
	for at, t := range s.tiles {
		newest[at] = t.version
	}
	err := journal.WalkTiles(ctx, st, block, newest, s.visit)
	return s.changes, err
}

// visit takes the next older placement of a tile, and reports whether the tile's colour is still unknown.
func (s *colourSearch) visit(p *board.Placement, _ uint64) (more bool) {
	at := p.Point()
	t := s.tiles[at]
	if s.rule.Public(p) {
		// If a hidden placement had set the tile to 0, a later clear has skipped it. That clear still applies.
		if t.sawHidden && s.rule.Cleared(at, p.AtMs) {
			s.finish(at, 0)
		} else {
			s.finish(at, p.Colour)
		}
		return false
	}
	t.sawHidden = true
	if s.reverts(p) {
		t.reverted++
	}
	if p.PreviousVersion == 0 { // the tile has no public placement
		s.finish(at, 0)
		return false
	}
	return true
}

// finish adds a change, unless the tile already shows the right colour.
func (s *colourSearch) finish(at board.Point, colour board.Colour) {
	t := s.tiles[at]
	if colour != t.shown {
		s.changes = append(s.changes, store.Change{At: at, Colour: colour, Placements: t.reverted})
	}
}
