package parties

import "slices"

const (
	// joinedMax is how many drawings join compares with each other. Smaller ones stay as they are.
	joinedMax = 500
	// gapTilesMax is how far apart two parts of one drawing may be.
	gapTilesMax = 4
	// The parts of one wave begin within waveTurns. If their colours differ, they have wavePeopleMin people each.
	wavePeopleMin = 3
	waveTurns     = 2
	// One person's part of a wave touches another part with seamShareMin of its marks.
	seamShareMin = 0.25
	// manyNamesMin is how many names areManyNames needs in each place.
	manyNamesMin = 10
	// Scribbles on one ground have scribbleMarksMin marks each, and begin within scribbleTurns.
	scribbleMarksMin = 5
	scribbleTurns    = 8
	// Two drawings are by the same people if those have placed samePeopleShareMin of each.
	samePeopleShareMin = 0.75
)

// join makes a drawing of each group, and then joins those that belong together although they look different.
// marks has the marks of all groups, in time order.
func join(groups [][]*mark, marks []*mark, spot Spot) []*drawing {
	turnMs := spot.turnMs()
	for _, group := range groups {
		d := &drawing{}
		for _, m := range group {
			m.drawing = d
		}
	}
	joinIf(measure(marks), areBySamePeople)
	joinIf(measure(marks), func(a, b *drawing) bool { return areOneTeam(a, b) || a.defends(b) || b.defends(a) })
	// In a war of many sides, all begin together and paint among each other. That makes them no allies.
	joinIf(slices.DeleteFunc(measure(marks), (*drawing).isAtWar), func(a, b *drawing) bool {
		return areOnSameGround(a, b, turnMs) || areOneWave(a, b, turnMs) || areManyNames(a, b, spot)
	})
	for _, d := range measure(marks) {
		splitOffStrays(d)
	}
	return measure(marks)
}

// joinIf points the marks of drawings that belong together to one of them. It also follows chains of drawings.
func joinIf(drawings []*drawing, belongTogether func(a, b *drawing) bool) {
	rest := slices.Clone(drawings[:min(len(drawings), joinedMax)])
	for len(rest) > 0 {
		parts := []*drawing{rest[0]}
		rest = rest[1:]
		for i := 0; i < len(parts); i++ {
			var apart []*drawing
			for _, d := range rest {
				if belongTogether(parts[i], d) {
					parts = append(parts, d)
				} else {
					apart = append(apart, d)
				}
			}
			rest = apart
			for _, m := range parts[i].marks {
				m.drawing = parts[0]
			}
		}
	}
}

// areBySamePeople finds an outline and its filling, or the letters of a word.
func areBySamePeople(a, b *drawing) bool {
	if !grow(a.rect, gapTilesMax).Overlaps(b.rect) {
		return false
	}
	if len(a.people)+len(b.people) > 2 && (a.ground == b || b.ground == a) { // the host may keep the lower one
		return false
	}
	if len(a.people) > len(b.people) {
		a, b = b, a
	}
	inA, inB := 0, 0
	for user, count := range a.people {
		if b.people[user] > 0 {
			inA += count
			inB += b.people[user]
		}
	}
	return min(float64(inA)/float64(len(a.marks)), float64(inB)/float64(len(b.marks))) >= samePeopleShareMin
}

// areOnSameGround finds people who have begun together to paint over one picture, each in their own way.
func areOnSameGround(a, b *drawing, turnMs int64) bool {
	if a.ground == nil || a.ground != b.ground || min(len(a.marks), len(b.marks)) < scribbleMarksMin {
		return false
	}
	isOver := func(a, b *drawing) bool { return 2*a.covered[b] > len(a.marks) }
	return startsApartMs(a, b) <= scribbleTurns*turnMs && !isOver(a, b) && !isOver(b, a)
}

// areOneWave finds people who have begun together, and have divided a drawing by place or by colour.
func areOneWave(a, b *drawing, turnMs int64) bool {
	if startsApartMs(a, b) > waveTurns*turnMs || !meetInPeace(a, b) {
		return false
	}
	people := min(len(a.people), len(b.people))
	if people == 1 { // two people may well choose one colour by chance
		isColourful := slices.ContainsFunc(a.marks, func(m *mark) bool { return m.Colour != a.marks[0].Colour })
		return isColourful && lookAlike(a, b) && max(touchingShare(a, b), touchingShare(b, a)) >= seamShareMin
	}
	return lookAlike(a, b) || people >= wavePeopleMin && areInterwoven(a, b)
}

// areOneTeam finds people who fill the gaps between each other's tiles, at any time.
func areOneTeam(a, b *drawing) bool {
	return meetInPeace(a, b) && lookAlike(a, b) && areInterwoven(a, b)
}

func meetInPeace(a, b *drawing) bool {
	return grow(a.rect, 1).Overlaps(b.rect) && !a.covers(b) && !b.covers(a)
}

// lookAlike reports whether two drawings are lines or areas in the same colours.
func lookAlike(a, b *drawing) bool {
	return a.colours == b.colours && 2*a.inLine > len(a.marks) && 2*b.inLine > len(b.marks)
}

func areInterwoven(a, b *drawing) bool { return touchingShare(a, b) > 0.5 && touchingShare(b, a) > 0.5 }

// areManyNames finds somebody who takes a new name for every tile or two, and paints in several places.
func areManyNames(a, b *drawing, spot Spot) bool {
	network := spot.Networks[a.marks[0].User]
	isFromElsewhere := func(m *mark) bool { return spot.Networks[m.User] != network }
	hasManyNames := func(d *drawing) bool {
		isBrief := len(d.marks) <= fewMarks*len(d.people)
		return len(d.people) >= manyNamesMin && isBrief && !slices.ContainsFunc(d.marks, isFromElsewhere)
	}
	areAlike := a.colours == b.colours && startsApartMs(a, b) <= scribbleTurns*spot.turnMs()
	return network != "" && areAlike && hasManyNames(a) && hasManyNames(b)
}

// touchingShare returns the share of a drawing's marks that lie next to another drawing. It checks a sample.
func touchingShare(d, other *drawing) float64 {
	const checkedMax = 16
	checked, touching := sample(d.marks, checkedMax), 0
	for _, m := range checked {
		if slices.ContainsFunc(other.marks, func(near *mark) bool { return distance(m.Tile, near.Tile) == 1 }) {
			touching++
		}
	}
	return float64(touching) / float64(len(checked))
}

func startsApartMs(a, b *drawing) int64 {
	apartMs := a.marks[0].AtMs - b.marks[0].AtMs
	return max(apartMs, -apartMs)
}
