package moderation

import (
	"maps"
	"slices"

	"github.com/placed-board/placed/board"
)

// This file tells the sides of a fight apart. Allies want the same colour on a tile, and opponents want different ones.
// It does no I/O.

const (
	// sideTilesMin is on how many tiles somebody must agree or disagree to be on a side.
	sideTilesMin = 2
	// artistTilesMin is how many blank tiles somebody must have painted before a raid on art to be one of its artists.
	artistTilesMin = 10
	// sideReachTiles is how far around the known hits takeSides looks for allies.
	sideReachTiles = 16
)

// side is the people who want the same drawing as the lead's painter.
type side struct {
	hits    map[board.UserID][]board.TileChange
	wanted  map[board.Point]board.TileChange // the first hit on each tile
	colours map[board.Colour]bool
	sinceMs int64
}

// add makes a user an ally, whose hits are a part of the drawing.
func (s *side) add(user board.UserID, hits []board.TileChange) {
	s.hits[user] = hits
	for _, hit := range keep(hits, changesColour) {
		if first, ok := s.wanted[hit.Tile]; !ok || hit.AtMs < first.AtMs {
			s.wanted[hit.Tile] = hit
		}
		s.colours[hit.Colour] = true
		s.sinceMs = min(s.sinceMs, hit.AtMs)
	}
}

// agrees reports whether a change has the colour that the side wants on its tile.
func (s *side) agrees(c board.TileChange) bool {
	hit, ok := s.wanted[c.Tile]
	return ok && hit.Colour == c.Colour
}

// compare counts the placements of one person that agree with the side's drawing, and those that differ from it.
// Earlier work does not count for somebody who has painted here since the side began, and may have joined it.
func (s *side) compare(own []board.TileChange) (agreeing, differing int) {
	recent := keep(own, func(c board.TileChange) bool { return c.AtMs >= s.sinceMs })
	if slices.ContainsFunc(recent, s.agrees) {
		own = recent
	}
	for _, c := range own {
		if _, isWanted := s.wanted[c.Tile]; s.agrees(c) {
			agreeing++
		} else if isWanted {
			differing++
		}
	}
	return agreeing, differing
}

// recruit adds everybody who agrees with the side, or with those whom it adds. all has the changes by painter.
func (s *side) recruit(all map[board.UserID][]board.TileChange) {
	users := slices.Sorted(maps.Keys(all)) // the result depends on the order
	for before := 0; before < len(s.hits); {
		before = len(s.hits)
		for _, user := range users {
			if s.hits[user] != nil {
				continue
			}
			own := all[user]
			agreeing, differing := s.compare(own)
			if agreeing >= sideTilesMin && agreeing > 2*differing {
				s.add(user, s.hitsAmong(own))
			}
		}
	}
}

// takeSides adds the allies of the lead's painter to some hits, and leaves out the painter's opponents.
// So it finds raiders who redraw what others have wiped, and it spares artists who use the raid's colours.
func takeSides(lead board.TileChange, hits, changes []board.TileChange) []board.TileChange {
	changes = keep(changes, isNear(boundsOf(hits)))
	all := byUser(changes)
	allies := &side{
		hits:    map[board.UserID][]board.TileChange{},
		wanted:  map[board.Point]board.TileChange{},
		colours: map[board.Colour]bool{},
		sinceMs: lead.AtMs,
	}
	allies.add(lead.User, sinceColour(lead, hits))
	allies.recruit(all)

	hitsOf, coversArt := byUser(hits), share(allies.hits[lead.User], covers) >= 0.5
	var undecided []board.UserID
	for _, first := range firstOfEach(hits) {
		agreeing, differing := allies.compare(all[first.User])
		built := keep(hitsOf[first.User], func(c board.TileChange) bool { return c.AtMs < allies.sinceMs && !c.Covers })
		isArtist := coversArt && len(built) >= artistTilesMin
		isOpponent := differing >= sideTilesMin && differing > 2*agreeing
		if allies.hits[first.User] == nil && !isArtist && !isOpponent {
			undecided = append(undecided, first.User)
		}
	}
	for _, user := range undecided {
		allies.add(user, hitsOf[user])
	}
	allies.recruit(all)
	return inOrderOf(changes, slices.Collect(maps.Values(allies.hits))...)
}

// isNear returns the condition that a change is at most sideReachTiles away from a rectangle.
func isNear(r board.Rect) func(board.TileChange) bool {
	const margin = sideReachTiles
	area := board.Rect{X: r.X - margin, Y: r.Y - margin, Width: r.Width + 2*margin, Height: r.Height + 2*margin}
	return func(c board.TileChange) bool { return area.Contains(c.Tile) }
}

// hitsAmong returns the placements of a new ally that agree with the drawing, or extend it in one of its colours.
func (s *side) hitsAmong(own []board.TileChange) []board.TileChange {
	return keep(own, func(c board.TileChange) bool {
		touches := slices.ContainsFunc(around(c.Tile), func(tile board.Point) bool {
			_, isWanted := s.wanted[tile]
			return isWanted
		})
		_, isWanted := s.wanted[c.Tile]
		return s.agrees(c) || !isWanted && touches && s.colours[c.Colour] && c.AtMs >= s.sinceMs
	})
}

func changesColour(c board.TileChange) bool { return c.Colour != c.Before }
