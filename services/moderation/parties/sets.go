package parties

import "github.com/placed-board/placed/board"

// set is placements that have been joined so far.
type set struct {
	members       []int                // the indexes of its placements
	colours       map[board.Colour]int // how many of its placements have each colour
	paintedOver   map[*set]int         // how many placements of each other set it has painted over
	paintedOverBy map[*set]bool        // the sets that have painted over this set; join must update their counts
	changes       []board.TileChange   // in time order; nil until partition.finish fills it in
}

func (s *set) size() int { return len(s.members) }

// partition divides a spot's placements into sets. Each placement is in exactly one set.
type partition struct {
	placements []placement
	setOf      []*set // by the index of the placement
}

// newPartition puts each placement into a set of its own.
func newPartition(placements []placement) *partition {
	setOf := make([]*set, len(placements))
	for i, p := range placements {
		setOf[i] = &set{members: []int{i}, colours: map[board.Colour]int{p.Colour: 1}}
		if paintsOverPrevious(p, placements) {
			addPaintedOver(setOf[i], setOf[p.previous], 1)
		}
	}
	return &partition{placements: placements, setOf: setOf}
}

// join merges two different sets. It moves the smaller set into the larger set.
func (p *partition) join(a, b *set) {
	large, small := a, b
	if large.size() < small.size() {
		large, small = small, large
	}
	for _, i := range small.members {
		p.setOf[i] = large
	}
	large.members = append(large.members, small.members...)
	for colour, count := range small.colours {
		large.colours[colour] += count
	}
	// What small has painted over now counts as painted over by large.
	for below, count := range small.paintedOver {
		delete(below.paintedOverBy, small)
		addPaintedOver(large, below, count)
	}
	// The sets that have painted over small have now painted over large.
	for above := range small.paintedOverBy {
		addPaintedOver(above, large, above.paintedOver[small])
		delete(above.paintedOver, small)
	}
}

// finish fills in the changes of all sets, and returns the sets in the order of their first placements.
// Call it once, after the last join.
func (p *partition) finish() (all []*set) {
	for i, s := range p.setOf {
		if s.changes == nil {
			all = append(all, s)
		}
		s.changes = append(s.changes, p.placements[i].TileChange)
	}
	return all
}

// addPaintedOver records that the set above has painted over count more placements of the set below.
func addPaintedOver(above, below *set, count int) {
	if above == below {
		return
	}
	if above.paintedOver == nil {
		above.paintedOver = map[*set]int{}
	}
	if below.paintedOverBy == nil {
		below.paintedOverBy = map[*set]bool{}
	}
	above.paintedOver[below] += count
	below.paintedOverBy[above] = true
}

// covers reports whether s has painted over the other set too often for an accident. Artists slip now and then, so up
// to strayPercent of the smaller set's size is tolerated. With sets of 50 and 400 placements, that is 10 placements.
func (s *set) covers(other *set) bool {
	const strayPercent = 20
	tolerated := min(s.size(), other.size()) * strayPercent / 100
	return s.paintedOver[other] > tolerated
}

// areRivals reports whether one of two sets covers the other. Rivals are not joined.
func areRivals(a, b *set) bool { return a.covers(b) || b.covers(a) }

// haveDifferentColours reports whether the colour mixes of two sets overlap by at most half.
//
// The overlap is the sum, over all colours, of the smaller of the two shares. For example, a set is 80% red and 20%
// white, and another set is 30% red and 70% white. They overlap by 30% + 20% = 50%, so they count as different.
func haveDifferentColours(a, b *set) bool {
	const smallSetSize = 5 // a set of up to this size says nothing about the colours of its drawing
	if min(a.size(), b.size()) <= smallSetSize {
		return false
	}
	// All shares are fractions with this common denominator, so that nothing is rounded.
	denominator := a.size() * b.size()
	overlap := 0
	for colour := range a.colours {
		shareInA := a.colours[colour] * b.size()
		shareInB := b.colours[colour] * a.size()
		overlap += min(shareInA, shareInB)
	}
	return overlap <= denominator/2
}
