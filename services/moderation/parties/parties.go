// Package parties sorts the placements around a tile into parties. A party is the people who have painted one drawing
// together. The package does not know what a drawing shows, so it never says who is right (ADR 0047). It does no I/O.
//
// The result is only a proposal. Before a ban, a moderator sees each person's own tiles, and can leave bystanders out.
// So the package only has to keep the vandals of an attack (a raid) together, and apart from the artists.
//
// The package uses these terms:
//   - A placement is one person colouring one tile. A board.TileChange, or change, is the record of a placement.
//   - The lead is the placement from which a moderator's search starts, such as a placement that a player has reported.
//   - A link is a pair of placements that look like parts of one drawing.
//   - A set is placements that links have joined so far. In the end, each set is the work of one party.
//
// Read the files in this order:
//
//	parties.go     Split, which runs all steps
//	placements.go  notes what each placement has painted over
//	rules.go       says which placements look like parts of one drawing
//	links.go       finds the links of a rule
//	sets.go        joins sets, and says which sets must stay apart
//	outliers.go    OutliersFirst, a separate step that orders a party's people so that bystanders come first
//
// The thresholds are heuristics. services/moderation/scenes_test.go tries them on simulated raids, so run it after a
// change.
package parties

import (
	"cmp"
	"slices"

	"github.com/placed-board/placed/board"
)

// nearbyTiles is how far from the lead, in each direction, Split looks for other parties. That is about the length of
// a word that several people have written.
const nearbyTiles = 32

// Spot is what is known about the surroundings of the lead.
type Spot struct {
	Lead       board.TileChange   // must be one of Changes
	Changes    []board.TileChange // the recent placements around the lead, in time order
	CooldownMs int64              // the board's wait between two placements of one person
	// Networks has the block of IP addresses from which each person came. An unknown network is missing, or "".
	Networks map[board.UserID]string
}

// Party has the placements of the people who have painted one drawing. A person may be in several parties.
type Party struct {
	Changes []board.TileChange // in time order; never empty
	Rect    board.Rect         // the smallest rectangle around Changes
	// Covered lists the parties that this party has painted over, as indexes into the result of Split.
	// Between two large parties, a few stray tiles do not count.
	Covered []int
}

// Split returns the lead's party, followed by the other parties nearby. A party comes earlier if it has painted more
// tiles close to the lead.
func Split(spot Spot) []Party {
	sets := joinPlacements(spot)
	all := sets.finish() // fills in each set's changes, which the next steps read
	leadSet := sets.setOf[slices.Index(spot.Changes, spot.Lead)]
	others := setsNearby(all, leadSet, spot.Lead.Tile)
	return toParties(append([]*set{leadSet}, others...))
}

// joinPlacements starts with one set for each placement. It then joins the sets at the two ends of each link, unless
// they must stay apart.
//
// The order of the links matters. Each rule's links come with the shortest time gap first, and the placements of one
// drawing are close in time. So a raid and the older art below it are two large sets before a shared colour links them.
// areRivals then keeps the two sets apart, because one has painted over much of the other. If that link came first,
// it would join two placements on adjacent tiles, of which neither has painted over the other.
func joinPlacements(spot Spot) *partition {
	placements := toPlacements(spot.Changes)
	sets := newPartition(placements)
	for _, rule := range rulesFor(spot) {
		for _, link := range findLinks(placements, rule) {
			a, b := sets.setOf[link.earlier], sets.setOf[link.later]
			if a == b || areRivals(a, b) {
				continue
			}
			if rule.needsSimilarColours && haveDifferentColours(a, b) {
				continue
			}
			sets.join(a, b)
		}
	}
	return sets
}

// setsNearby returns the sets, except leadSet, that have a tile nearby. The set with the highest closeness comes first.
// Nearby is the smallest rectangle that contains both leadSet and all tiles within nearbyTiles of leadTile.
func setsNearby(all []*set, leadSet *set, leadTile board.Point) []*set {
	const side = 2*nearbyTiles + 1
	aroundLead := board.Rect{X: leadTile.X - nearbyTiles, Y: leadTile.Y - nearbyTiles, Width: side, Height: side}
	nearby := aroundLead.Union(Bounds(leadSet.changes))
	isNearby := func(c board.TileChange) bool { return nearby.Contains(c.Tile) }

	var found []*set
	scores := map[*set]float64{}
	for _, s := range all {
		if s != leadSet && slices.ContainsFunc(s.changes, isNearby) {
			found = append(found, s)
			scores[s] = closeness(s.changes, leadTile)
		}
	}
	slices.SortStableFunc(found, func(a, b *set) int { return cmp.Compare(scores[b], scores[a]) })
	return found
}

// closeness scores how much of a drawing lies close to leadTile. Each change adds a weight that falls with the square
// of its distance.
func closeness(changes []board.TileChange, leadTile board.Point) (score float64) {
	// The damping keeps one very close tile from outweighing a whole drawing. A change on leadTile itself weighs 1/32,
	// and a change 6 tiles away still weighs 1/68, which is about half as much.
	const damping = 32
	for _, c := range changes {
		dx, dy := c.Tile.X-leadTile.X, c.Tile.Y-leadTile.Y
		score += 1 / float64(damping+dx*dx+dy*dy)
	}
	return score
}

// toParties returns a party for each set, in the same order.
func toParties(sets []*set) []Party {
	indexOf := map[*set]int{}
	for i, s := range sets {
		indexOf[s] = i
	}
	parties := make([]Party, len(sets))
	for i, s := range sets {
		party := Party{Changes: s.changes, Rect: Bounds(s.changes)}
		for below := range s.paintedOver {
			index, isInResult := indexOf[below]
			if isInResult && s.covers(below) {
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
