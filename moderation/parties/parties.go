// Package parties sorts the placements around a tile into parties: people who have painted one thing together.
// It does not know what a picture shows, and so it never says who is right (ADR 0047). It does no I/O.
//
// The result is only a proposal. The host sees each person's own tiles before a ban, and leaves bystanders out.
// So the rules only have to keep a raid together, and apart from the art below it.
//
//	parties.go   Split, where to begin
//	links.go     finds the pairs of placements that look like parts of one drawing
//	sets.go      joins such pairs, and counts who has painted over whom
//	outliers.go  orders a party's people by how much they differ from the rest
//
// moderation/scenes_test.go judges the result by simulated events.
package parties

import (
	"cmp"
	"slices"

	"github.com/placed-board/placed/board"
)

// spotTiles is how far the spot reaches from the lead: as far as a word that several people have written.
// The spot also includes the area of the lead's party.
const spotTiles = 32

// Spot is what is known about the surroundings of one placement, the lead.
type Spot struct {
	Lead       board.TileChange   // must be one of Changes
	Changes    []board.TileChange // in time order
	CooldownMs int64
	Networks   map[board.UserID]string // lacks people whose network is unknown, or has "" for them
}

// Party is the placements of people who have painted one thing. Somebody who has painted two things is in two parties.
type Party struct {
	Changes []board.TileChange // in time order; never empty
	Rect    board.Rect         // the smallest rectangle around them
	Covered []int              // the indexes of the parties of which it has painted over more than stray tiles
}

// Split returns the parties that have painted at the spot. The lead's party is first.
// The others follow by how much they have painted near the lead.
func Split(spot Spot) []Party {
	placements := describe(spot.Changes)
	sets := newSets(placements)
	turnMs := max(spot.CooldownMs, turnMinMs)
	// The links that are closest in time come first. So a raid and the art below it each grow into one set,
	// before a shared colour links the two. By then they are rivals, and stay apart.
	for _, rule := range rulesFor(spot) {
		for _, l := range rule.links(placements, turnMs) {
			a, b := sets.of(l.earlier), sets.of(l.later)
			if a == b || areRivals(a, b) || rule.comparesColours && lookDifferent(a, b) {
				continue
			}
			sets.join(a, b)
		}
	}
	lead := sets.of(slices.Index(spot.Changes, spot.Lead))
	return partiesOf(atSpot(sets.collect(), lead, spot.Lead.Tile))
}

// atSpot returns the sets that have a tile at the spot, in the order of Split. lead is the set of leadTile's placement.
func atSpot(all []*set, lead *set, leadTile board.Point) []*set {
	const side = 2*spotTiles + 1
	area := board.Rect{X: leadTile.X - spotTiles, Y: leadTile.Y - spotTiles, Width: side, Height: side}
	area = area.Union(Bounds(lead.changes))
	isInArea := func(c board.TileChange) bool { return area.Contains(c.Tile) }
	weight := map[*set]float64{}
	var others []*set
	for _, s := range all {
		if s == lead || !slices.ContainsFunc(s.changes, isInArea) {
			continue
		}
		others = append(others, s)
		for _, c := range s.changes {
			dx, dy := c.Tile.X-leadTile.X, c.Tile.Y-leadTile.Y
			weight[s] += 1 / float64(spotTiles+dx*dx+dy*dy) // the sum keeps one close tile from outweighing a drawing
		}
	}
	slices.SortStableFunc(others, func(a, b *set) int { return cmp.Compare(weight[b], weight[a]) })
	return slices.Insert(others, 0, lead)
}

func partiesOf(listed []*set) []Party {
	indexOf := map[*set]int{}
	for i, s := range listed {
		indexOf[s] = i
	}
	parties := make([]Party, len(listed))
	for i, s := range listed {
		party := Party{Changes: s.changes, Rect: Bounds(s.changes)}
		for other := range s.covered {
			index, isListed := indexOf[other]
			if isListed && s.covers(other) {
				party.Covered = append(party.Covered, index)
			}
		}
		slices.Sort(party.Covered)
		parties[i] = party
	}
	return parties
}

// Bounds returns the smallest rectangle around some changes. The list must not be empty.
func Bounds(changes []board.TileChange) board.Rect {
	rectOf := func(c board.TileChange) board.Rect { return board.Rect{X: c.Tile.X, Y: c.Tile.Y, Width: 1, Height: 1} }
	bounds := rectOf(changes[0])
	for _, c := range changes {
		bounds = bounds.Union(rectOf(c))
	}
	return bounds
}
