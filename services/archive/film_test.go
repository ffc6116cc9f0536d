package archive

import (
	"bytes"
	"image"
	"image/color"
	"image/draw"
	"image/gif"
	"testing"

	"github.com/placed-board/placed/board"
)

// When this fails, a film is many times too large to post, or shows wrong colours.
func TestGIFFramesHoldOnlyChanges(t *testing.T) {
	const side, scale = 20, 3
	for name, c := range map[string]struct{ colours, changes, wantOpaque int }{
		"a usual palette":                   {16, 50, 50},
		"two colours":                       {2, 50, 50},
		"no spare colour in the palette":    {256, 255, 255},
		"changes that need all 256 colours": {256, 256, 13 * side},
	} {
		palette := make([]board.PaletteEntry, c.colours)
		for i := range palette {
			palette[i].RGB = uint32(0x808000 + i)
		}
		// The second frame changes the first tiles. The third changes the first and the last tile.
		colourAt := func(frame, tile int) int {
			colour := tile
			if frame >= 1 && tile < c.changes {
				colour++
			}
			if frame == 2 && (tile == 0 || tile == side*side-1) {
				colour++
			}
			return colour % c.colours
		}
		dots := func(yield func(Dot, error) bool) {
			for i := range 3 * side * side {
				frame, tile := i/(side*side), i%(side*side)
				at := board.Point{X: tile % side, Y: tile / side}
				if !yield(Dot{int64(frame), at, board.Colour(colourAt(frame, tile))}, nil) {
					return
				}
			}
		}
		var file bytes.Buffer
		film := Film{Rect: board.Rect{Width: side, Height: side}, TimesMs: []int64{0, 1, 2}, Scale: scale}
		if err := film.WriteGIF(&file, dots, palette, 10); err != nil {
			t.Fatal(err)
		}
		decoded, err := gif.DecodeAll(&file)
		if err != nil || len(decoded.Image) != 3 {
			t.Fatalf("%s: want three frames: %v", name, err)
		}
		screen, colours := image.NewRGBA(decoded.Image[0].Rect), Palette(palette)
		for frame, wantOpaque := range []int{side * side, c.wantOpaque, 2} {
			img, opaque := decoded.Image[frame], 0
			for _, index := range img.Pix {
				if img.Palette[index] != (color.RGBA{}) {
					opaque++
				}
			}
			if opaque != wantOpaque*scale*scale {
				t.Errorf("%s: frame %d has %d opaque pixels, want %d tiles", name, frame, opaque, wantOpaque)
			}
			draw.Draw(screen, img.Rect, img, img.Rect.Min, draw.Over)
			for i := range side * scale * side * scale {
				x, y := i%(side*scale), i/(side*scale)
				if got, want := screen.At(x, y), colours[colourAt(frame, y/scale*side+x/scale)]; got != want {
					t.Fatalf("%s: frame %d shows %v at (%d,%d), want %v", name, frame, got, x, y, want)
				}
			}
		}
	}
}
