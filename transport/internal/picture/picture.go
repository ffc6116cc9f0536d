// Package picture draws the board as an image, and reads which part of it a request asks for.
// It draws chunk by chunk, so its memory depends on the picture's size and not on the board's.
//
// A view is an area of the board with a shrink: the side of a pixel in tiles.
//
// Begin with View, then read Canvas.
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

// PNG encodes colours, which are listed row by row, as a picture of the size of r. It returns nil if there are none.
// A colour beyond the palette is drawn as the first.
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
