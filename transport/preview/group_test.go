package preview

import (
	"bytes"
	"image"
	"image/png"
	"testing"

	"github.com/placed-board/placed/board"
)

func TestTemplatesFitIntoPreviews(t *testing.T) {
	for size, want := range map[image.Point]image.Rectangle{
		{4, 3}:    image.Rect(180, 0, 1020, 630),
		{3000, 1}: image.Rect(100, 314, 1100, 315),
		{2, 1000}: image.Rect(599, 65, 600, 565),
	} {
		body, _ := drawTemplate(&board.Picture{Width: size.X, Height: size.Y, Tiles: bytes.Repeat([]byte{5}, size.X*size.Y), Palette: make([]uint32, 6)})
		if got := areaOfColour5(t, body); got != want {
			t.Errorf("a template of %v is drawn at %v, want %v", size, got, want)
		}
	}
}

// areaOfColour5 returns the rectangle around the pixels of a PNG that have that colour.
func areaOfColour5(t *testing.T, body []byte) (area image.Rectangle) {
	t.Helper()
	img, err := png.Decode(bytes.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	for i, colour := range img.(*image.Paletted).Pix {
		if x, y := i%img.Bounds().Dx(), i/img.Bounds().Dx(); colour == 5 {
			area = area.Union(image.Rect(x, y, x+1, y+1))
		}
	}
	return area
}
