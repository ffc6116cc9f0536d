package picture

import (
	"bytes"
	"image"
	"image/png"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/placed-board/placed/board"
)

// TestCanvasAgreesWithCounting draws any area at any scale, and counts each pixel's tiles one by one.
func TestCanvasAgreesWithCounting(t *testing.T) {
	const colours = 3
	colourOf := func(p board.Point) board.Colour { return board.Colour((p.X*p.X/7 + p.Y*p.Y/5) % colours) }
	rapid.Check(t, func(t *rapid.T) {
		corner, side := rapid.IntRange(0, 130), rapid.IntRange(1, 70)
		area := board.Rect{X: corner.Draw(t, "x"), Y: corner.Draw(t, "y"), Width: side.Draw(t, "width"), Height: side.Draw(t, "height")}
		n := rapid.SampledFrom(shrinks).Draw(t, "shrink")
		canvas, counts := NewCanvas(View{area, n}), map[image.Point][colours]int{}
		for i := range 16 {
			chunk := board.PastChunk{Chunk: board.NewChunkID(i%4, i/4), Tiles: new(board.Tiles)}
			for tile := range chunk.Tiles {
				p := chunk.Chunk.Point(tile)
				chunk.Tiles[tile] = colourOf(p)
				if pixel := image.Pt(p.X/n-area.X/n, p.Y/n-area.Y/n); area.Contains(p) {
					count := counts[pixel]
					count[colourOf(p)]++
					counts[pixel] = count
				}
			}
			canvas.Add(chunk)
		}
		file, _ := canvas.PNG(board.DefaultPalette())
		img, err := png.Decode(bytes.NewReader(file))
		if err != nil || img.Bounds().Dx()*img.Bounds().Dy() != len(counts) {
			t.Fatalf("the picture does not have %d pixels (%v)", len(counts), err)
		}
		for p, count := range counts {
			if got, want := img.(*image.Paletted).ColorIndexAt(p.X, p.Y), slices.Index(count[:], slices.Max(count[:])); int(got) != want {
				t.Fatalf("%v has colour %d, want %d", p, got, want)
			}
		}
	})
}
