package parties

import (
	"cmp"
	"slices"

	"github.com/placed-board/placed/board"
)

// One drawing covers another if it has painted over more than one in strayOneIn tiles of the smaller one.
const strayOneIn = 5

// drawing is the marks of a group, or of several that were joined.
type drawing struct {
	marks    []*mark // in time order
	rect     board.Rect
	colours  [256]bool
	people   map[board.UserID]int // counts each one's marks
	covered  map[*drawing]int     // counts the marks of other drawings that it has painted over
	restored map[*drawing]int     // counts the marks of other drawings that it has brought back
	inLine   int                  // counts the marks that are part of a line or an area
	repairs  int                  // counts the marks whose tile has had that colour before
	ground   *drawing             // the drawing that was first on most of its tiles, or nil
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
			*d = drawing{rect: rectOf(m.Tile), people: map[board.UserID]int{}}
			d.covered, d.restored = map[*drawing]int{}, map[*drawing]int{}
			drawings = append(drawings, d)
		}
		d.add(m)
	}
	for _, d := range drawings {
		d.ground = groundOf(d)
	}
	slices.SortStableFunc(drawings, func(a, b *drawing) int { return cmp.Compare(len(b.marks), len(a.marks)) })
	return drawings
}

func (d *drawing) add(m *mark) {
	d.marks = append(d.marks, m)
	d.rect = d.rect.Union(rectOf(m.Tile))
	d.colours[m.Colour] = true
	d.people[m.User]++
	if m.origin != m {
		d.repairs++
	}
	if m.isInLine {
		d.inLine++
	}
	if m.below == nil || m.below.Colour == m.Colour {
		return
	}
	if m.below.drawing != d {
		d.covered[m.below.drawing]++
	}
	if m.origin.drawing != d {
		d.restored[m.origin.drawing]++
	}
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

// covers reports whether a drawing has painted over more than stray tiles of another.
func (d *drawing) covers(other *drawing) bool {
	return strayOneIn*d.covered[other] > min(len(d.marks), len(other.marks))
}

// isAtWar reports whether a drawing is by a crowd that mostly repairs it.
func (d *drawing) isAtWar() bool {
	const crowdMin = 5
	return len(d.people) >= crowdMin && 2*d.repairs > len(d.marks)
}

// defends reports whether most of a drawing's marks, and more than a few, restore the tiles of another.
func (d *drawing) defends(other *drawing) bool {
	return d.restored[other] > max(fewMarks, len(d.marks)/2)
}

// splitOffStrays moves the few marks that lie far from the rest of a drawing into another one.
// They would shrink its picture to a speck, and widen the area of its removal.
func splitOffStrays(d *drawing) {
	const outerOneIn = 8 // of the marks, on each side of the core
	var xs, ys []int
	for _, m := range d.marks {
		xs, ys = append(xs, m.Tile.X), append(ys, m.Tile.Y)
	}
	slices.Sort(xs)
	slices.Sort(ys)
	first := len(xs) / outerOneIn
	last := len(xs) - 1 - first
	core := board.Rect{X: xs[first], Y: ys[first], Width: xs[last] - xs[first] + 1, Height: ys[last] - ys[first] + 1}
	near, strays := grow(core, max(spotTiles, core.Width, core.Height)), &drawing{}
	for _, m := range d.marks {
		if !near.Contains(m.Tile) {
			m.drawing = strays
		}
	}
}
