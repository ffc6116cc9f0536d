package parties

import (
	"slices"

	"github.com/placed-board/placed/board"
)

// noIndex is the index of a placement that does not exist.
const noIndex = -1

// placement is a change, together with what the earlier changes of its tile say about it. A placement has the same
// index as its change has in Spot.Changes.
type placement struct {
	board.TileChange
	painter  *painter
	previous int // the index of the previous placement on the same tile, or noIndex
	origin   origin
}

// painter sums up all placements of one person.
type painter struct {
	tiles   int            // how many placements the person has made
	colours []board.Colour // the different colours of those placements
}

func (p *painter) add(c board.TileChange) {
	p.tiles++
	if !slices.Contains(p.colours, c.Colour) {
		p.colours = append(p.colours, c.Colour)
	}
}

// origin says when and on what a placement was painted. A repair inherits the origin of the placement that it restores.
//
// For example, an artist paints a blank tile red at 10:00. A vandal paints it black, and a defender paints it red again
// at 10:30. The defender's placement is a repair, so its origin is "at 10:00, on a blank tile". The rules therefore
// link the defender with the artists, and not with the vandals who were active at 10:30.
type origin struct {
	atMs          int64
	onPaintedTile bool // Spot.Changes has an earlier placement on the tile; older paint counts as blank
}

// toPlacements returns a placement for each change.
func toPlacements(changes []board.TileChange) []placement {
	placements := make([]placement, len(changes))
	latestOnTile := map[board.Point]int{}
	painters := map[board.UserID]*painter{}
	for i, c := range changes {
		by := painters[c.User]
		if by == nil {
			by = &painter{}
			painters[c.User] = by
		}
		by.add(c)
		previous, isPainted := latestOnTile[c.Tile]
		p := placement{TileChange: c, painter: by, previous: noIndex}
		p.origin = origin{atMs: c.AtMs, onPaintedTile: isPainted}
		if isPainted {
			p.previous = previous
			beforePrevious := placements[previous].previous
			isRepair := beforePrevious != noIndex && placements[beforePrevious].Colour == c.Colour
			if isRepair {
				p.origin = placements[beforePrevious].origin
			}
		}
		placements[i] = p
		latestOnTile[c.Tile] = i
	}
	return placements
}

// paintsOverPrevious reports whether p has painted over the previous placement on its tile.
func paintsOverPrevious(p placement, placements []placement) bool {
	if p.previous == noIndex {
		return false
	}
	// p.Covers says that p has replaced somebody else's colour. That is not enough, because the colour may come from a
	// moderator, whose changes Spot.Changes lacks. For example, Ann paints a tile red, a moderator clears it, and Bob
	// paints it red. Only the repeated colour shows that Bob has not painted over Ann.
	repeatsColour := placements[p.previous].Colour == p.Colour
	return p.Covers && !repeatsColour
}
