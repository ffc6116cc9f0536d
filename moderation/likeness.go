package moderation

import (
	"maps"
	"math"
	"slices"

	"github.com/placed-board/placed/board"
)

// This file compares how people paint. Being at one spot at one time does not make them one crowd:
// a troll scribbles among artists, and a rude word stands among doodles. It does no I/O.
// A hit is a placement that may belong to the crowd of the lead.

const (
	// habitPlacementsMin is how many placements show a habit. With fewer, a person's colours may be chance.
	habitPlacementsMin = 5
	// tidyGapMax is by how much the shares of tidy placements may differ between people who paint alike.
	tidyGapMax = 0.45
	// mixedPeopleMin is how many people must paint at a spot to be one crowd although they share no colours.
	mixedPeopleMin = 5
	// A scribble in their own colours takes scribblersMin people, with scribbleTilesMin tiles each.
	scribblersMin    = 3
	scribbleTilesMin = 4
	// Somebody with neighbourTilesMin hits is only a neighbour unless nearShareMin of them are near the crowd's.
	neighbourTilesMin = 3
	nearShareMin      = 0.4
	// A tile lies among others' tiles if one of those is at most nearTiles away, and came at most amongMs later.
	nearTiles = 2
	amongMs   = 2 * 60_000
)

// byUser groups changes by their painter.
func byUser(changes []board.TileChange) map[board.UserID][]board.TileChange {
	groups := map[board.UserID][]board.TileChange{}
	for _, c := range changes {
		groups[c.User] = append(groups[c.User], c)
	}
	return groups
}

// share returns the fraction of some changes for which a condition holds. The list must not be empty.
func share(changes []board.TileChange, condition func(board.TileChange) bool) float64 {
	return float64(len(keep(changes, condition))) / float64(len(changes))
}

// colourUses has every colour that each tile has been given.
type colourUses map[dot]bool

// dot is a colour on a tile.
type dot struct {
	tile   board.Point
	colour board.Colour
}

func usesOf(changes []board.TileChange) colourUses {
	uses := colourUses{}
	for _, c := range changes {
		uses[dot{c.Tile, c.Colour}] = true
	}
	return uses
}

// isTidy reports whether a change is a part of a line or an area: two of its neighbours have had its colour.
func (u colourUses) isTidy(c board.TileChange) bool {
	neighbours := 0
	for _, tile := range around(c.Tile) {
		if tile != c.Tile && u[dot{tile, c.Colour}] {
			neighbours++
		}
	}
	return neighbours >= 2
}

// sinceColour returns the hits of the lead's painter from the first one in the lead's colour on.
// Before that, the painter may have helped with the picture. hits are in time order, and have the lead.
func sinceColour(lead board.TileChange, hits []board.TileChange) []board.TileChange {
	own := byUser(hits)[lead.User]
	return own[slices.IndexFunc(own, hasColour(lead.Colour)):]
}

// likePainter returns the hits of the people who paint like the lead's painter. They are about as tidy,
// and mostly use colours of that painter, or of others who paint like that painter.
func likePainter(lead board.TileChange, hits []board.TileChange, uses colourUses) []board.TileChange {
	of, model := byUser(hits), sinceColour(lead, hits)
	of[lead.User] = model
	isAsTidy := func(own []board.TileChange) bool {
		if min(len(own), len(model)) < habitPlacementsMin {
			return true
		}
		return math.Abs(share(own, uses.isTidy)-share(model, uses.isTidy)) <= tidyGapMax
	}
	alike, colours := map[board.UserID]bool{}, map[board.Colour]bool{lead.Colour: true}
	hasKnownColour := func(c board.TileChange) bool { return colours[c.Colour] }
	for joining := []board.UserID{lead.User}; len(joining) > 0; {
		for _, user := range joining {
			alike[user] = true
			first := slices.IndexFunc(of[user], hasKnownColour) // before it, they may have helped with the picture
			for _, c := range of[user][first:] {
				colours[c.Colour] = true
			}
		}
		joining = nil
		for user, own := range of {
			if !alike[user] && share(own, hasKnownColour) >= 0.5 && isAsTidy(own) {
				joining = append(joining, user)
			}
		}
		slices.Sort(joining) // the result depends on the order
	}
	return keep(hits, func(c board.TileChange) bool { return alike[c.User] && hasKnownColour(c) })
}

// isOneTileEach reports whether many people have placed only a tile or two at a spot, like the lead's painter.
// Nobody can then have the colours of the whole drawing.
func isOneTileEach(lead board.TileChange, atSpot []board.TileChange) bool {
	of := byUser(atSpot)
	return len(of) >= mixedPeopleMin && len(of[lead.User]) <= 2 && len(atSpot) <= 2*len(of)
}

// withoutNoise leaves out the stray tiles in other colours, if the lead's colour is common among some hits.
func withoutNoise(lead board.TileChange, hits []board.TileChange, uses colourUses) []board.TileChange {
	if 3*len(keep(hits, hasColour(lead.Colour))) < len(hits) {
		return hits
	}
	return keep(hits, func(c board.TileChange) bool { return c.Colour == lead.Colour || uses.isTidy(c) })
}

// scribblesInOwnColours returns the hits of the people who cover others' work at a spot, like the lead's painter.
// It returns nil unless they are several, and no colour is common among them.
func scribblesInOwnColours(lead board.TileChange, atSpot, changes []board.TileChange) []board.TileChange {
	first := map[dot]board.TileChange{}
	for _, c := range slices.Backward(changes) {
		first[dot{c.Tile, c.Colour}] = c
	}
	spoils := func(c board.TileChange) bool { // a repair also covers, but brings back the tile's first colour
		return c.Covers && first[dot{c.Tile, c.Colour}].Covers
	}
	var scribbles [][]board.TileChange
	people, hasPainter := map[board.Colour]int{}, false
	for user, own := range byUser(atSpot) {
		scribble := sinceMostly(keep(own, changesColour), spoils)
		if len(scribble) < scribbleTilesMin {
			continue
		}
		scribbles = append(scribbles, scribble)
		hasPainter = hasPainter || user == lead.User
		colours := map[board.Colour]bool{}
		for _, c := range scribble {
			colours[c.Colour] = true
		}
		for colour := range colours {
			people[colour]++
		}
	}
	if !hasPainter || len(scribbles) < scribblersMin {
		return nil
	}
	if mostCommon := slices.Max(slices.Collect(maps.Values(people))); 2*mostCommon > len(scribbles) {
		return nil
	}
	return inOrderOf(atSpot, append(scribbles, []board.TileChange{lead})...)
}

// sinceMostly returns the longest end of a list that begins with a match, and in which most changes match.
func sinceMostly(changes []board.TileChange, matches func(board.TileChange) bool) []board.TileChange {
	start, count := len(changes), 0
	for i, c := range slices.Backward(changes) {
		if !matches(c) {
			continue
		}
		count++
		if 2*count > len(changes)-i {
			start = i
		}
	}
	return changes[start:]
}

func covers(c board.TileChange) bool { return c.Covers }

func hasColour(colour board.Colour) func(board.TileChange) bool {
	return func(c board.TileChange) bool { return c.Colour == colour }
}

// withoutNeighbours leaves out the people who work on something else, beside the lead's painter.
// People who share a drawing paint between each other's tiles.
func withoutNeighbours(lead board.TileChange, hits []board.TileChange) []board.TileChange {
	of, onTile := byUser(hits), byTile(hits)
	of[lead.User] = sinceColour(lead, hits)
	if drawsAlone(of[lead.User], onTile) {
		return of[lead.User]
	}
	maps.DeleteFunc(of, func(_ board.UserID, own []board.TileChange) bool { return drawsAlone(own, onTile) })
	members, nearMembers := map[board.UserID]bool{}, cells{}
	isNearMembers := func(c board.TileChange) bool { return nearMembers[c.Tile] }
	for before := -1; before < len(members); {
		before = len(members)
		for user, own := range of {
			joins := user == lead.User || len(own) < neighbourTilesMin || share(own, isNearMembers) >= nearShareMin
			if members[user] || !joins {
				continue
			}
			members[user] = true
			for _, c := range own {
				for _, tile := range tilesNear(c.Tile) {
					nearMembers[tile] = true
				}
			}
		}
	}
	return keep(hits, func(c board.TileChange) bool { return members[c.User] })
}

// drawsAlone reports whether one person's hits are mostly on blank tiles, and away from the others' hits.
func drawsAlone(own []board.TileChange, onTile map[board.Point][]board.TileChange) bool {
	isAmongOthers := func(c board.TileChange) bool {
		isOthers := func(near board.TileChange) bool { return near.User != c.User && near.AtMs <= c.AtMs+amongMs }
		return slices.ContainsFunc(tilesNear(c.Tile), func(tile board.Point) bool {
			return slices.ContainsFunc(onTile[tile], isOthers)
		})
	}
	return len(own) >= habitPlacementsMin && share(own, covers) < 0.5 && share(own, isAmongOthers) < 0.5
}

// tilesNear returns a tile with those that are at most nearTiles away.
func tilesNear(tile board.Point) []board.Point {
	const side = 2*nearTiles + 1
	tiles := make([]board.Point, side*side)
	for i := range tiles {
		tiles[i] = board.Point{X: tile.X - nearTiles + i%side, Y: tile.Y - nearTiles + i/side}
	}
	return tiles
}

// repairersOf returns the people who have given a tile the colour that it had before some hits, which are in time order.
func repairersOf(hits, changes []board.TileChange) map[board.UserID]bool {
	firstHit := map[board.Point]board.TileChange{}
	for _, hit := range slices.Backward(hits) {
		firstHit[hit.Tile] = hit
	}
	repairers := map[board.UserID]bool{}
	for _, c := range changes {
		hit, isHit := firstHit[c.Tile]
		if isHit && c.AtMs > hit.AtMs && c.Colour == hit.Before && c.Colour != c.Before {
			repairers[c.User] = true
		}
	}
	return repairers
}
