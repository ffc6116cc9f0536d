// Package artwork compares a group's template with the board (docs/groups.md, "Whose tile is it"). It does no I/O.
package artwork

import (
	"iter"

	"github.com/placed-board/placed/board"
)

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

// Painted counts the template's tiles that its group's followers have painted, and how many a work needs: half of them.
// Blank tiles do not count, because nobody has to paint them.
// placedByFollower reports whether a follower has given the tile this colour.
func (a Artwork) Painted(placedByFollower func(at board.Point, colour board.Colour) bool) (painted, needed int) {
	all := 0
	for at, colour := range a.tiles(a.Rect) {
		if colour == 0 {
			continue
		}
		if all++; placedByFollower(at, colour) {
			painted++
		}
	}
	return painted, max((all+1)/2, 1)
}
