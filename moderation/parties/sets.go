package parties

import "github.com/placed-board/placed/board"

// Artists slip now and then. So a set covers another only if it has painted over more than one in strayOneIn tiles
// of the smaller of the two.
const strayOneIn = 5

// set is placements that have been joined so far. In the end, each set is a party.
type set struct {
	members []int                // the indexes of its placements
	colours map[board.Colour]int // counts its placements in each colour
	covered map[*set]int         // counts how often it has painted over each other set
	// coveredBy has the sets in whose covered this one appears. A join has to update those.
	coveredBy map[*set]bool
	changes   []board.TileChange // in time order; filled by collect
}

// sets is a partition of a spot's placements, which are named by their indexes.
type sets struct {
	placements []placement
	owners     []*set // by placement
}

// newSets puts each placement into a set of its own.
func newSets(placements []placement) *sets {
	s := &sets{placements: placements, owners: make([]*set, len(placements))}
	for i, p := range placements {
		s.owners[i] = &set{members: []int{i}, colours: map[board.Colour]int{p.Colour: 1}}
		// Covers may refer to a stamp or a rollback in between, which is not among the placements.
		if p.Covers && p.below != none && placements[p.below].Colour != p.Colour {
			addCovered(s.owners[i], s.owners[p.below], 1)
		}
	}
	return s
}

func (s *sets) of(placement int) *set { return s.owners[placement] }

// join merges two different sets. It moves the smaller one into the larger one.
func (s *sets) join(a, b *set) {
	large, small := a, b
	if len(large.members) < len(small.members) {
		large, small = small, large
	}
	for _, i := range small.members {
		s.owners[i] = large
	}
	large.members = append(large.members, small.members...)
	for colour, count := range small.colours {
		large.colours[colour] += count
	}
	for below, count := range small.covered {
		delete(below.coveredBy, small)
		addCovered(large, below, count)
	}
	for above := range small.coveredBy {
		addCovered(above, large, above.covered[small])
		delete(above.covered, small)
	}
}

// collect fills in the changes of all sets, and returns the sets in the order of their first placements.
func (s *sets) collect() (all []*set) {
	for i, p := range s.placements {
		owner := s.of(i)
		if owner.changes == nil {
			all = append(all, owner)
		}
		owner.changes = append(owner.changes, p.TileChange)
	}
	return all
}

// addCovered notes that one set has painted over some tiles of another.
func addCovered(above, below *set, tiles int) {
	if above == below {
		return
	}
	if above.covered == nil {
		above.covered = map[*set]int{}
	}
	if below.coveredBy == nil {
		below.coveredBy = map[*set]bool{}
	}
	above.covered[below] += tiles
	below.coveredBy[above] = true
}

// covers reports whether a set has painted over more than stray tiles of another.
func (s *set) covers(other *set) bool {
	return strayOneIn*s.covered[other] > min(len(s.members), len(other.members))
}

// areRivals reports whether one of two sets covers the other.
func areRivals(a, b *set) bool { return a.covers(b) || b.covers(a) }

// lookDifferent reports whether two sets are drawings of their own, whose mixes of colours agree by at most half.
func lookDifferent(a, b *set) bool {
	if min(len(a.members), len(b.members)) <= fewTiles {
		return false
	}
	// The agreement is the sum of the smaller share of each colour. Scaling by both sizes keeps it a whole number.
	sizeA, sizeB, agreement := len(a.members), len(b.members), 0
	for colour, count := range a.colours {
		agreement += min(count*sizeB, b.colours[colour]*sizeA)
	}
	return 2*agreement <= sizeA*sizeB
}
