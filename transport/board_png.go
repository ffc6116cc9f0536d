package transport

import (
	"image"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/internal/picture"
	"github.com/placed-board/placed/wire"
)

// fullScale draws each tile as one pixel, whatever the board's size.
func fullScale(_, _ int) int { return 1 }

// renderPNG draws an encoded board, at the scale that scaleOf returns for its size. Each pixel has the most common colour of its tiles.
// Colours outside the palette are drawn as colour 0.
func renderPNG(encoded []byte, entries []board.PaletteEntry, scaleOf func(width, height int) int) ([]byte, error) {
	body, err := wire.DecodeBoard(encoded)
	if err != nil {
		return nil, err
	}
	palette := picture.Palette(entries)
	scale := scaleOf(body.Width, body.Height)
	img := image.NewPaletted(image.Rect(0, 0, (body.Width+scale-1)/scale, (body.Height+scale-1)/scale), palette)
	var tiles board.Tiles
	for _, c := range body.Chunks {
		if err := tiles.SetImage(c.Image, body.ColourWidth); err != nil {
			return nil, err
		}
		origin := c.Chunk.Origin()
		for y := 0; y < board.ChunkSize && origin.Y+y < body.Height; y += scale {
			for x := 0; x < board.ChunkSize && origin.X+x < body.Width; x += scale {
				if colour := mostCommonColour(&tiles, x, y, scale); int(colour) < len(palette) {
					img.SetColorIndex((origin.X+x)/scale, (origin.Y+y)/scale, uint8(colour))
				}
			}
		}
	}
	return picture.Encode(img)
}

// mostCommonColour returns the most common colour in a square of a chunk. The lower colour wins a tie.
func mostCommonColour(tiles *board.Tiles, x, y, scale int) board.Colour {
	best := tiles[y*board.ChunkSize+x]
	if scale == 1 {
		return best
	}
	var counts [board.PaletteMax]uint16
	for row := y; row < y+scale; row++ {
		for _, c := range tiles[row*board.ChunkSize+x : row*board.ChunkSize+x+scale] {
			counts[c]++
			if counts[c] > counts[best] || counts[c] == counts[best] && c < best {
				best = c
			}
		}
	}
	return best
}
