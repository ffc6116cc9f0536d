// Package parties sorts the placements around a tile into parties: people who have painted one thing together.
// It does not know what a picture shows, and so it never says who is right (ADR 0047). It does no I/O.
//
// Begin with Split, which takes four steps:
//
//	traits.go   describes each placement: where, when, in which colour, and over what
//	stints.go   cuts each person's placements where the person has turned to something else
//	cluster.go  groups the stints that have similar traits
//	join.go     joins the groups that are parts of one drawing
//
// moderation/scenes_test.go judges the result by simulated events.
package parties

import (
	"cmp"
	"slices"

	"github.com/placed-board/placed/board"
)

const (
	// spotTiles is how far the spot reaches from the lead. It also includes the area of the lead's party.
	spotTiles = 12
	// turnMinMs stands in for a shorter cooldown.
	turnMinMs = 5000
)

// Spot is what is known about the surroundings of one placement, the lead.
type Spot struct {
	Lead       board.TileChange   // must be one of Changes
	Changes    []board.TileChange // in time order
	CooldownMs int64
	Networks   map[board.UserID]string // may lack people
}

// turnMs is the unit of all periods.
func (s Spot) turnMs() int64 { return max(s.CooldownMs, turnMinMs) }

// Party is the placements of people who have painted one thing. Somebody who has painted two things is in two parties.
type Party struct {
	Changes []board.TileChange // in time order; never empty
	Rect    board.Rect         // the smallest rectangle around them
	Covered []int              // the indexes of the parties of which it has painted over more than stray tiles
}

// Split returns the parties that have painted at the spot. The lead's party is first.
// The others follow by how much they have painted near the lead.
func Split(spot Spot) []Party {
	traits := newTraits()
	marks := traits.describe(spot)
	stints := cutIntoStints(marks, traits, spot.turnMs())
	for _, s := range stints {
		s.traits = traits.ofStint(s.marks, spot)
	}
	groups := cluster(stints, traits, spot.Lead)
	drawings := join(groups, marks, spot)
	lead := marks[slices.Index(spot.Changes, spot.Lead)]
	return partiesOf(atSpot(drawings, lead))
}

// atSpot returns the drawings that have a tile at the spot, in the order of Split.
func atSpot(drawings []*drawing, lead *mark) []*drawing {
	area := grow(rectOf(lead.Tile), spotTiles).Union(lead.drawing.rect)
	weight := map[*drawing]float64{}
	var others []*drawing
	for _, d := range drawings {
		if d == lead.drawing || !slices.ContainsFunc(d.marks, func(m *mark) bool { return area.Contains(m.Tile) }) {
			continue
		}
		others = append(others, d)
		for _, m := range d.marks {
			tiles := distance(m.Tile, lead.Tile)
			weight[d] += 1 / float64(spotTiles+tiles*tiles)
		}
	}
	slices.SortStableFunc(others, func(a, b *drawing) int { return cmp.Compare(weight[b], weight[a]) })
	return slices.Insert(others, 0, lead.drawing)
}

func partiesOf(drawings []*drawing) []Party {
	indexOf := map[*drawing]int{}
	for i, d := range drawings {
		indexOf[d] = i
	}
	parties := make([]Party, len(drawings))
	for i, d := range drawings {
		party := &parties[i]
		party.Rect = d.rect
		for _, m := range d.marks {
			party.Changes = append(party.Changes, m.TileChange)
		}
		for other := range d.covered {
			if index, isListed := indexOf[other]; isListed && d.covers(other) {
				party.Covered = append(party.Covered, index)
			}
		}
		slices.Sort(party.Covered)
	}
	return parties
}

func rectOf(tile board.Point) board.Rect {
	return board.Rect{X: tile.X, Y: tile.Y, Width: 1, Height: 1}
}

// grow returns a rectangle with a margin of some tiles.
func grow(r board.Rect, margin int) board.Rect {
	return board.Rect{X: r.X - margin, Y: r.Y - margin, Width: r.Width + 2*margin, Height: r.Height + 2*margin}
}

// distance counts the steps from one tile to another. A step may be diagonal.
func distance(a, b board.Point) int {
	return max(a.X-b.X, b.X-a.X, a.Y-b.Y, b.Y-a.Y)
}
