package imagefile

import (
	"bytes"
	"image"
	"image/color"
	"image/draw"
	"image/jpeg"
	"maps"
	"slices"
	"testing"

	"github.com/placed-board/placed/board"
)

// diamond draws a yellow diamond on blue with a smooth, noisy border, and a transparent corner.
// client/web/test/reader.test.ts draws the same. side must be a multiple of 4.
func diamond(side int) *image.NRGBA {
	abs := func(n int) int { return max(n, -n) }
	picture := image.NewNRGBA(image.Rect(0, 0, side, side))
	for i := range side * side {
		x, y := i%side, i/side
		if x+y < side/4 {
			continue
		}
		inside := 2*side - 5*abs(x-side/2) - 4*abs(y-side/2)
		share, noise := max(0, min(8, inside+4)), 0
		if abs(inside) < 12 {
			noise = (7*x + 13*y) % 16
		}
		mix := func(blue, yellow int) uint8 { return uint8((blue*(8-share)+yellow*share)/8 + noise) }
		picture.SetNRGBA(x, y, color.NRGBA{R: mix(0x00, 0xe5), G: mix(0x83, 0xd9), B: mix(0xc7, 0x00), A: 0xff})
	}
	return picture
}

// coloursOf returns the names of the colours that a picture gets at a width, sorted.
func coloursOf(picture *Picture, width int) []string {
	palette, names := board.DefaultPalette(), map[string]bool{}
	tiles, _ := Tiles(picture, width, palette)
	for _, colour := range tiles.Colours {
		if colour != board.Transparent {
			names[palette[colour].Name] = true
		}
	}
	return slices.Sorted(maps.Keys(names))
}

// Otherwise a host's logo has green specks where its blue meets its yellow.
func TestFlatArtKeepsItsColours(t *testing.T) {
	art := diamond(200)
	var file bytes.Buffer
	jpeg.Encode(&file, art, nil)
	compressed, err := Decode(file.Bytes(), NodeMemoryMax)
	if err != nil {
		t.Fatal(err)
	}
	for _, width := range []int{8, 20, 37, 50, 99, 170} {
		if got := coloursOf(pictureOf(art), width); !slices.Equal(got, []string{"light blue", "yellow"}) {
			t.Errorf("%d tiles: got %v", width, got)
		}
	}
	for _, width := range []int{8, 20, 33} { // in JPEG, the transparent corner is black
		if got := coloursOf(compressed, width); !slices.Equal(got, []string{"black", "light blue", "yellow"}) {
			t.Errorf("%d tiles of a JPEG: got %v", width, got)
		}
	}
}

// One grey tile between black and white is no mixture, although it is too rare for a main colour.
func TestEnlargedPixelArtKeepsARareColour(t *testing.T) {
	art := image.NewNRGBA(image.Rect(0, 0, 128, 128))
	draw.Draw(art, art.Rect, image.White, image.Point{}, draw.Src)
	draw.Draw(art, image.Rect(0, 0, 64, 128), image.Black, image.Point{}, draw.Src)
	draw.Draw(art, image.Rect(64, 64, 66, 66), image.NewUniform(color.Gray{Y: 0x88}), image.Point{}, draw.Src)
	if got := coloursOf(pictureOf(art), 64); !slices.Equal(got, []string{"black", "grey", "white"}) {
		t.Errorf("got %v", got)
	}
}

func TestASmoothPictureIsNoFlatArt(t *testing.T) {
	sky := image.NewNRGBA(image.Rect(0, 0, 512, 64))
	for i := range 512 * 64 {
		sky.Set(i%512, i/512, color.Gray{Y: uint8(i % 512 / 2)})
	}
	if got := findFlatArt(pictureOf(sky)).colours; len(got) != 0 {
		t.Errorf("got the main colours %v", got)
	}
}
