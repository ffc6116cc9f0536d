package archive

import (
	"image"
	"image/color"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/history"
)

// Image draws a picture in a palette, one pixel a tile. A colour beyond the palette is drawn as the first.
func Image(p *history.Picture, entries []board.PaletteEntry) *image.Paletted {
	return imageOfPart(p, image.Rect(0, 0, p.Rect.Width, p.Rect.Height), entries)
}

// Palette returns a board's colours for images.
func Palette(entries []board.PaletteEntry) color.Palette {
	palette := make(color.Palette, len(entries))
	for i, e := range entries {
		palette[i] = color.RGBA{R: uint8(e.RGB >> 16), G: uint8(e.RGB >> 8), B: uint8(e.RGB), A: 0xff}
	}
	return palette
}

// imageOfPart draws a rectangle of a picture.
func imageOfPart(p *history.Picture, r image.Rectangle, palette []board.PaletteEntry) *image.Paletted {
	img := image.NewPaletted(r, Palette(palette))
	for y := r.Min.Y; y < r.Max.Y; y++ {
		row := img.Pix[(y-r.Min.Y)*img.Stride:]
		for x := r.Min.X; x < r.Max.X; x++ {
			if c := p.Colours[y*p.Rect.Width+x]; int(c) < len(palette) {
				row[x-r.Min.X] = uint8(c)
			}
		}
	}
	return img
}

// Enlarge draws each pixel as a square of scale by scale pixels. For a scale below 2, it returns img itself.
func Enlarge(img *image.Paletted, scale int) *image.Paletted {
	if scale < 2 {
		return img
	}
	r := image.Rectangle{Min: img.Rect.Min.Mul(scale), Max: img.Rect.Max.Mul(scale)}
	out := image.NewPaletted(r, img.Palette)
	for y := range r.Dy() {
		from, to := img.Pix[y/scale*img.Stride:], out.Pix[y*out.Stride:]
		for x := range r.Dx() {
			to[x] = from[x/scale]
		}
	}
	return out
}
