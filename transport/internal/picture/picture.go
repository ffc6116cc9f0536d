// Package picture draws tiles as images.
package picture

import (
	"bytes"
	"image"
	"image/color"
	"image/png"

	"github.com/placed-board/placed/board"
)

// Palette returns a board's colours for images.
func Palette(entries []board.PaletteEntry) color.Palette {
	palette := make(color.Palette, len(entries))
	for i, e := range entries {
		palette[i] = color.RGBA{R: uint8(e.RGB >> 16), G: uint8(e.RGB >> 8), B: uint8(e.RGB), A: 0xff}
	}
	return palette
}

// PNG draws colours row by row, one pixel per tile. It returns nil for an empty rectangle. A colour beyond the palette is drawn
// as the first.
func PNG(r board.Rect, colours []board.Colour, entries []board.PaletteEntry) ([]byte, error) {
	if len(colours) == 0 {
		return nil, nil
	}
	img := image.NewPaletted(image.Rect(0, 0, r.Width, r.Height), Palette(entries))
	for i, c := range colours {
		if int(c) < len(entries) {
			img.Pix[i] = uint8(c)
		}
	}
	return Encode(img)
}

// Encode returns an image as a PNG. It favours speed over size.
func Encode(img image.Image) ([]byte, error) {
	var out bytes.Buffer
	encoder := png.Encoder{CompressionLevel: png.BestSpeed}
	err := encoder.Encode(&out, img)
	return out.Bytes(), err
}
