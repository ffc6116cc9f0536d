package parties

import (
	"cmp"
	"slices"

	"github.com/placed-board/placed/board"
)

const (
	// joinedMax is how many drawings join compares with each other. Smaller ones stay as they are.
	joinedMax = 500
	// gapTilesMax is how far apart two parts of one drawing may be.
	gapTilesMax = 4
	// One drawing covers another if it has painted over more than one in strayOneIn tiles of the smaller one.
	strayOneIn = 5
	// The parts of one wave have wavePeopleMin people each, and begin within waveTurns.
	wavePeopleMin = 3
	waveTurns     = 2
	// Scribbles on one ground have scribbleMarksMin marks each, and begin within scribbleTurns.
	scribbleMarksMin = 5
	scribbleTurns    = 8
	// Two drawings are by the same people if those have placed samePeopleShareMin of each.
	samePeopleShareMin = 0.75
)

// drawing is the marks of a group, or of several that were joined.
type drawing struct {
	marks   []*mark // in time order
	rect    board.Rect
	people  map[board.UserID]int // counts each one's marks
	covered map[*drawing]int     // counts the marks of other drawings that it has painted over
	ground  *drawing             // the drawing that was first on most of its tiles, or nil
}

// join makes a drawing of each group, and then joins those that belong together although they look different.
// marks has the marks of all groups, in time order.
func join(groups [][]*mark, marks []*mark, turnMs int64) []*drawing {
	for _, group := range groups {
		d := &drawing{}
		for _, m := range group {
			m.drawing = d
		}
	}
	joinIf(measure(marks), areBySamePeople)
	joinIf(measure(marks), func(a, b *drawing) bool {
		return areOnSameGround(a, b, turnMs) || areOneWave(a, b, turnMs)
	})
	return measure(marks)
}

// measure fills in the drawings to which the marks point, and returns them, the largest first.
func measure(marks []*mark) []*drawing {
	for _, m := range marks {
		m.drawing.marks = nil
	}
	var drawings []*drawing
	for _, m := range marks {
		d := m.drawing
		if d.marks == nil {
			*d = drawing{rect: rectOf(m.Tile), people: map[board.UserID]int{}, covered: map[*drawing]int{}}
			drawings = append(drawings, d)
		}
		d.marks = append(d.marks, m)
		d.rect = d.rect.Union(rectOf(m.Tile))
		d.people[m.User]++
		if m.below != nil && m.below.drawing != d && m.below.Colour != m.Colour {
			d.covered[m.below.drawing]++
		}
	}
	for _, d := range drawings {
		d.ground = groundOf(d)
	}
	slices.SortStableFunc(drawings, func(a, b *drawing) int { return cmp.Compare(len(b.marks), len(a.marks)) })
	return drawings
}

// groundOf returns the other drawing whose first colours most of a drawing's marks have replaced, or nil.
func groundOf(d *drawing) *drawing {
	counts := map[*drawing]int{}
	for _, m := range d.marks {
		ground := m.bottom.drawing
		if m.layer == layerFirst || ground == d {
			continue
		}
		counts[ground]++
		if 2*counts[ground] > len(d.marks) {
			return ground
		}
	}
	return nil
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

// covers reports whether a drawing has painted over more than stray tiles of another.
func (d *drawing) covers(other *drawing) bool {
	return strayOneIn*d.covered[other] > min(len(d.marks), len(other.marks))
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

// areOneWave finds a crowd that has divided a drawing by colour, or an area of one colour by place.
func areOneWave(a, b *drawing, turnMs int64) bool {
	if min(len(a.people), len(b.people)) < wavePeopleMin || startsApartMs(a, b) > waveTurns*turnMs {
		return false
	}
	if !grow(a.rect, 1).Overlaps(b.rect) || a.covers(b) || b.covers(a) {
		return false
	}
	differs := func(m *mark) bool { return m.Colour != a.marks[0].Colour }
	isOneColour := !slices.ContainsFunc(a.marks, differs) && !slices.ContainsFunc(b.marks, differs)
	return isOneColour || mostlyTouches(a, b) && mostlyTouches(b, a)
}

// mostlyTouches reports whether most marks of a drawing lie next to one of another drawing. It checks a sample.
func mostlyTouches(d, other *drawing) bool {
	const checkedMax = 16
	checked, touching := sample(d.marks, checkedMax), 0
	for _, m := range checked {
		if slices.ContainsFunc(other.marks, func(near *mark) bool { return distance(m.Tile, near.Tile) == 1 }) {
			touching++
		}
	}
	return 2*touching > len(checked)
}

func startsApartMs(a, b *drawing) int64 {
	apartMs := a.marks[0].AtMs - b.marks[0].AtMs
	return max(apartMs, -apartMs)
}
