package artwork

import (
	"testing"

	"github.com/placed-board/placed/board"
)

// A group must not get an outline around blank tiles, or around what others have painted.
func TestAWorkIsHalfPaintedByItsFollowers(t *testing.T) {
	palette := board.DefaultSettings().Palette
	picture := &board.Picture{
		Tiles: []byte{0, 0, board.TemplateTransparent, 1, 1, 1, 1}, Palette: []uint32{palette[0].RGB, palette[1].RGB},
	}
	a := Artwork{Rect: board.Rect{Width: 7, Height: 1}, Picture: picture, Palette: palette}
	for painted, want := range map[int]bool{0: false, 3: false, 4: false, 5: true, 7: true} {
		own, needed := a.Painted(func(at board.Point, _ board.Colour) bool { return at.X < painted })
		if got := own >= needed; got != want {
			t.Errorf("with the first %d tiles by followers: got %t", painted, got)
		}
	}
}
