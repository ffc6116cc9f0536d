package parties

import (
	"cmp"
	"slices"

	"github.com/placed-board/placed/board"
)

// link is two placements that look like parts of one drawing.
type link struct {
	earlier, later int   // the indexes of the placements
	gapMs          int64 // the time between their origins
}

// findLinks returns the links of a rule, the shortest time gap first.
//
// It does not compare all pairs of placements. In each cell around a placement, it looks only at the latest earlier
// placement with the same traits. So each placement adds at most nine links.
func findLinks(placements []placement, r rule) (links []link) {
	latest := map[traits]map[cell]int{} // the index of the latest placement so far, by traits and cell
	for i, p := range placements {
		if !r.appliesTo(p) {
			continue
		}
		ownTraits, ownCell := r.traitsOf(p), cellOf(p.Tile, r.cellTiles)
		latestInCell := latest[ownTraits]
		if latestInCell == nil {
			latestInCell = map[cell]int{}
			latest[ownTraits] = latestInCell
		}
		for _, near := range ownCell.neighbourhood() {
			earlier, exists := latestInCell[near]
			if !exists {
				continue
			}
			// The difference can be negative: if p is a repair, its origin may be older than the earlier placement's.
			gapMs := abs(p.origin.atMs - placements[earlier].origin.atMs)
			if gapMs < r.withinMs {
				links = append(links, link{earlier: earlier, later: i, gapMs: gapMs})
			}
		}
		latestInCell[ownCell] = i
	}
	slices.SortFunc(links, func(a, b link) int {
		return cmp.Or(cmp.Compare(a.gapMs, b.gapMs), cmp.Compare(a.later, b.later), cmp.Compare(a.earlier, b.earlier))
	})
	return links
}

func abs(n int64) int64 { return max(n, -n) }

// cell is a position in a grid. It has eight bytes, because Go's maps are fastest with such keys.
type cell struct{ column, row int32 }

// cellOf returns the cell that contains a tile, if the board is divided into squares with a side of cellTiles.
func cellOf(tile board.Point, cellTiles int) cell {
	return cell{column: int32(tile.X / cellTiles), row: int32(tile.Y / cellTiles)}
}

// neighbourhood returns the cell itself and the eight cells around it.
func (c cell) neighbourhood() []cell {
	cells := make([]cell, 0, 9)
	for row := c.row - 1; row <= c.row+1; row++ {
		for column := c.column - 1; column <= c.column+1; column++ {
			cells = append(cells, cell{column: column, row: row})
		}
	}
	return cells
}
