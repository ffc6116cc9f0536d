package moderation

import (
	"maps"
	"math"
	"slices"

	"github.com/placed-board/placed/board"
)

// This file compares how people paint. Being at one spot at one time does not make them one crowd:
// a troll scribbles among artists, and a rude word stands among doodles. It does no I/O.

const (
	// habitPlacementsMin is how many placements show a habit. With fewer, a person's colours may be chance.
	habitPlacementsMin = 5
	// tidyGapMax is by how much the shares of tidy placements may differ between people who paint alike.
	tidyGapMax = 0.45
	// mixedPeopleMin is how many people must paint at a spot to be one crowd although they share no colours.
	mixedPeopleMin = 5
	// A tile lies among others' tiles if one of those is at most amongTiles away, and came at most amongMs later.
	amongTiles = 2
	amongMs    = 2 * 60_000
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

// isScribbleInOwnColours reports whether many people cover others' work at a spot, and no colour is common among them.
func isScribbleInOwnColours(lead board.TileChange, atSpot []board.TileChange) bool {
	of := byUser(atSpot)
	if len(of) < mixedPeopleMin || share(of[lead.User], covers) < 0.3 || share(atSpot, covers) < 0.5 {
		return false
	}
	people := map[board.Colour]int{}
	for _, own := range of {
		colours := map[board.Colour]bool{}
		for _, c := range own {
			colours[c.Colour] = true
		}
		for colour := range colours {
			people[colour]++
		}
	}
	return 5*slices.Max(slices.Collect(maps.Values(people))) <= 2*len(of)
}

func covers(c board.TileChange) bool { return c.Covers }

func hasColour(colour board.Colour) func(board.TileChange) bool {
	return func(c board.TileChange) bool { return c.Colour == colour }
}

// withoutNeighbours leaves out the people who draw something of their own on blank tiles, beside the others.
// If the lead's painter does that, it leaves out all others. People who share a drawing paint between each other's tiles.
func withoutNeighbours(lead board.TileChange, hits []board.TileChange) []board.TileChange {
	onTile := byTile(hits)
	isAmongOthers := func(c board.TileChange) bool {
		for y := c.Tile.Y - amongTiles; y <= c.Tile.Y+amongTiles; y++ {
			for x := c.Tile.X - amongTiles; x <= c.Tile.X+amongTiles; x++ {
				isOthers := func(near board.TileChange) bool { return near.User != c.User && near.AtMs <= c.AtMs+amongMs }
				if slices.ContainsFunc(onTile[board.Point{X: x, Y: y}], isOthers) {
					return true
				}
			}
		}
		return false
	}
	drawsAlone := func(own []board.TileChange) bool {
		return len(own) >= habitPlacementsMin && share(own, covers) < 0.5 && share(own, isAmongOthers) < 0.5
	}
	if own := sinceColour(lead, hits); drawsAlone(own) {
		return own
	}
	isNeighbour := map[board.UserID]bool{}
	for user, own := range byUser(hits) {
		isNeighbour[user] = user != lead.User && drawsAlone(own)
	}
	return keep(hits, func(c board.TileChange) bool { return !isNeighbour[c.User] })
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
