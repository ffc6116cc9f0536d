package artwork

import (
	"bytes"
	"testing"

	"github.com/placed-board/placed/board"
)

// A group must not get an outline around blank tiles, or around what it has only copied.
func TestWhatCountsAsAWork(t *testing.T) {
	palette := board.DefaultSettings().Palette
	tiles := append([]byte{0, board.TemplateTransparent}, bytes.Repeat([]byte{1}, 20)...)
	picture := &board.Picture{Tiles: tiles, Palette: []uint32{palette[0].RGB, palette[1].RGB}}
	a := Artwork{Rect: board.Rect{Width: len(tiles), Height: 1}, Picture: picture, Palette: palette}
	for _, c := range []struct{ right, byFollowers, want int }{
		{0, 0, 0}, {9, 9, 0}, {10, 10, 10}, {17, 9, 0}, {17, 10, 10}, {18, 2, 18}, {20, 1, 0}, {20, 2, 20}, {20, 20, 20},
	} {
		colourAt := func(at board.Point) board.Colour {
			if 2 <= at.X && at.X < 2+c.right {
				return 1
			}
			return 0
		}
		got := a.Progress(colourAt, func(at board.Point) bool { return at.X < 2+c.byFollowers }).Work()
		if got.Tiles != c.want || got.Outline.Width != c.want {
			t.Errorf("%d of 20 tiles are right, %d by followers: got %+v, want %d", c.right, c.byFollowers, got, c.want)
		}
	}
}

func TestScatteredTilesAreNoWork(t *testing.T) {
	dense := Part{Tiles: 2, Outline: board.Rect{Width: 2, Height: 1}}
	scattered := Part{Tiles: 4, Outline: board.Rect{Width: 100, Height: 100}}
	if got := (Progress{Wanted: 4, Right: scattered, ByFollowers: scattered}).Work(); got.Tiles != 0 {
		t.Errorf("four dots enclose %v", got.Outline)
	}
	if got := (Progress{Wanted: 4, Right: scattered, ByFollowers: dense}).Work(); got != dense {
		t.Errorf("distant tiles of others have turned the work into %+v", got)
	}
}
