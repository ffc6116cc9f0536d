// Package artwork compares a group's template with the board (docs/groups.md, "Whose tile is it"). It does no I/O.
package artwork

import (
	"iter"

	"github.com/placed-board/placed/board"
)

// outlinePerTileMax is how many tiles an outline may enclose for each tile of its work.
// Without it, two dots in opposite corners would put a group's name on everybody's art.
const outlinePerTileMax = 50

// Artwork is a template with its picture, which has the size of the rectangle.
type Artwork struct {
	board.Rect
	Picture *board.Picture
	Palette []board.PaletteEntry // the board's
}

// Wants returns the colour that the template asks for on a tile. It returns false if it asks for none.
func (a Artwork) Wants(at board.Point) (board.Colour, bool) {
	if !a.Contains(at) {
		return 0, false
	}
	return a.Picture.Colour((at.Y-a.Y)*a.Width+at.X-a.X, a.Palette)
}

// tiles visits the tiles in an area for which the template asks for a colour.
func (a Artwork) tiles(area board.Rect) iter.Seq2[board.Point, board.Colour] {
	area = area.Intersect(a.Rect)
	return func(visit func(board.Point, board.Colour) bool) {
		for i := range area.Width * area.Height {
			at := board.Point{X: area.X + i%area.Width, Y: area.Y + i/area.Width}
			if colour, wanted := a.Wants(at); wanted && !visit(at, colour) {
				return
			}
		}
	}
}

// Percent returns the share of the template's tiles in an area that have the right colour, rounded down.
// It is 0 if the area has none of them.
func (a Artwork) Percent(area board.Rect, colourAt func(board.Point) board.Colour) int {
	right, all := 0, 0
	for at, colour := range a.tiles(area) {
		if all++; colourAt(at) == colour {
			right++
		}
	}
	return 100 * right / max(all, 1)
}

// Progress says how much of a template is on the board. Blank tiles do not count, because nobody has to paint them.
type Progress struct {
	Wanted      int  // all tiles of the template
	Right       Part // those that have the right colour
	ByFollowers Part // those to which a follower of the group has given it
}

// Part is a number of tiles, and the rectangle around them.
type Part struct {
	Tiles   int
	Outline board.Rect
}

func (p *Part) add(at board.Point) {
	p.Tiles++
	p.Outline = p.Outline.Union(board.Rect{X: at.X, Y: at.Y, Width: 1, Height: 1})
}

func (p Part) fillsOutline() bool {
	return p.Outline.Width*p.Outline.Height <= p.Tiles*outlinePerTileMax
}

// Progress compares the template with the board. byFollower reports whether a follower has given a tile its colour.
func (a Artwork) Progress(colourAt func(board.Point) board.Colour, byFollower func(board.Point) bool) Progress {
	var p Progress
	for at, colour := range a.tiles(a.Rect) {
		if colour == 0 {
			continue
		}
		p.Wanted++
		if colourAt(at) != colour {
			continue
		}
		p.Right.add(at)
		if byFollower(at) {
			p.ByFollowers.add(at)
		}
	}
	return p
}

// FollowersLack returns how many more tiles the followers must paint before the template can be a work.
// They need a tenth of it. So a group gets no credit for copying other people's art into a template.
func (p Progress) FollowersLack() int { return max(p.Wanted/10, 1) - p.ByFollowers.Tiles }

// Work returns the part of the template that counts as the group's work. It is empty if there is none.
// A finished template counts whole, even if others have helped. Otherwise the followers' tiles count, if they are half.
func (p Progress) Work() Part {
	finished := 10*p.Right.Tiles >= 9*p.Wanted
	switch {
	case p.FollowersLack() > 0:
		return Part{}
	case finished && p.Right.fillsOutline():
		return p.Right
	case 2*p.ByFollowers.Tiles >= p.Wanted && p.ByFollowers.fillsOutline():
		return p.ByFollowers
	}
	return Part{}
}
