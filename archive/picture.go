package archive

import (
	"context"
	"fmt"
	"image"
	"image/color"
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// Picture is a rectangle of a board at some time.
type Picture struct {
	Rect    board.Rect
	Colours []board.Colour // row by row, Rect.Width*Rect.Height
}

// NewPicture returns an untouched board.
func NewPicture(r board.Rect) *Picture {
	return &Picture{Rect: r, Colours: make([]board.Colour, r.Width*r.Height)}
}

// Set colours a tile. It ignores tiles outside the picture.
func (p *Picture) Set(at board.Point, c board.Colour) {
	if p.Rect.Contains(at) {
		p.Colours[(at.Y-p.Rect.Y)*p.Rect.Width+at.X-p.Rect.X] = c
	}
}

// At returns the colour of a tile, or 0 outside the picture.
func (p *Picture) At(at board.Point) board.Colour {
	if !p.Rect.Contains(at) {
		return 0
	}
	return p.Colours[(at.Y-p.Rect.Y)*p.Rect.Width+at.X-p.Rect.X]
}

// Image draws the picture in a palette, one pixel a tile. A colour beyond the palette is drawn as the first.
func (p *Picture) Image(entries []board.PaletteEntry) *image.Paletted {
	return p.part(image.Rect(0, 0, p.Rect.Width, p.Rect.Height), entries)
}

// Palette returns a board's colours for images.
func Palette(entries []board.PaletteEntry) color.Palette {
	palette := make(color.Palette, len(entries))
	for i, e := range entries {
		palette[i] = color.RGBA{R: uint8(e.RGB >> 16), G: uint8(e.RGB >> 8), B: uint8(e.RGB), A: 0xff}
	}
	return palette
}

// BoardAt returns the board at a time. Each tile shows its last placement, in journal order, with that timestamp or an
// earlier one. The rectangle must be valid.
//
// Cost: it reads the whole journal of each block that overlaps the rectangle, about half a microsecond a placement, one
// block after the other: 2 MiB of memory beside the picture. Callers should cache the result.
func BoardAt(ctx context.Context, j Journals, r board.Rect, atMs int64) (*Picture, error) {
	blocks, err := blocksOf(ctx, j, r)
	if err != nil {
		return nil, err
	}
	out := NewPicture(r)
	for _, b := range blocks {
		for commit, err := range store.Commits(ctx, j, b, 1) {
			if err != nil {
				return nil, fmt.Errorf("archive: %v: %w", store.Block(b), err)
			}
			for i := range commit.Placements {
				if p := &commit.Placements[i]; p.AtMs <= atMs {
					out.Set(p.Point(), p.Colour)
				}
			}
		}
	}
	return out, nil
}

// BoardNow returns the newest board. The rectangle must be valid.
//
// Cost: it reads the newest snapshot of each block that overlaps the rectangle, and the journal after it, however long the history is.
func BoardNow(ctx context.Context, j Journals, r board.Rect) (*Picture, error) {
	blocks, err := blocksOf(ctx, j, r)
	if err != nil {
		return nil, err
	}
	out := NewPicture(r)
	for _, b := range blocks {
		state, _, err := store.ReplayBlock(ctx, j, b)
		if err != nil {
			return nil, fmt.Errorf("archive: %w", err)
		}
		for chunkIndex, c := range state.Chunks {
			if c == nil {
				continue
			}
			for tile, colour := range c.Tiles {
				out.Set(b.Chunk(chunkIndex).Point(tile), colour)
			}
		}
	}
	return out, nil
}

// blocksOf returns the blocks that overlap a valid rectangle.
func blocksOf(ctx context.Context, j Journals, r board.Rect) ([]board.BlockID, error) {
	if !r.Valid() {
		return nil, fmt.Errorf("archive: the rectangle (%d,%d %dx%d) does not lie within 0..%d", r.X, r.Y, r.Width, r.Height, board.SideMax-1)
	}
	blocks, err := j.Blocks(ctx)
	if err != nil {
		return nil, fmt.Errorf("archive: list blocks: %w", err)
	}
	return slices.DeleteFunc(blocks, func(b board.BlockID) bool { return !r.Overlaps(b.Rect()) }), nil
}

// part draws a rectangle of the picture.
func (p *Picture) part(r image.Rectangle, palette []board.PaletteEntry) *image.Paletted {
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

// enlarge draws each pixel as a square of scale by scale pixels. For a scale below 2, it returns img itself.
func enlarge(img *image.Paletted, scale int) *image.Paletted {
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
