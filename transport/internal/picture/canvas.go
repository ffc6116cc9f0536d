package picture

import (
	"image"

	"github.com/placed-board/placed/board"
)

// Canvas collects a view of the board, one chunk at a time. It keeps only the scaled-down result.
// That is stored like a smaller board, whose tiles are the pixels.
type Canvas struct {
	View
	chunks map[board.ChunkID]*board.PastChunk // of the scaled-down board
}

// NewCanvas returns a blank canvas for a result of View.Within.
func NewCanvas(v View) *Canvas {
	return &Canvas{View: v, chunks: map[board.ChunkID]*board.PastChunk{}}
}

// Add draws a chunk, and may keep its tiles. Each pixel gets the most common colour of its tiles in the view.
func (c *Canvas) Add(chunk board.PastChunk) {
	shown := chunk.Chunk.Rect().Intersect(c.Rect)
	if !shown.Valid() {
		return
	}
	if c.Shrink == 1 {
		c.chunks[chunk.Chunk] = &chunk
		return
	}
	shrink := c.Shrink
	origin := chunk.Chunk.Origin()
	target := c.chunkAt(board.Point{X: origin.X / shrink, Y: origin.Y / shrink})
	target.Sequence += chunk.Sequence
	pixels := View{Rect: shown, Shrink: shrink}.Pixels()
	for y := pixels.Min.Y; y < pixels.Max.Y; y++ {
		for x := pixels.Min.X; x < pixels.Max.X; x++ {
			square := board.Rect{X: x * shrink, Y: y * shrink, Width: shrink, Height: shrink}
			pixel := board.Point{X: x, Y: y}
			target.Tiles[pixel.Tile()] = mostCommonColour(chunk.Tiles, square.Intersect(shown))
		}
	}
}

// mostCommonColour returns the most common colour in a part of a chunk. The lower colour wins a tie.
func mostCommonColour(tiles *board.Tiles, part board.Rect) board.Colour {
	first := board.Point{X: part.X, Y: part.Y}.Tile()
	best := tiles[first]
	var counts [board.PaletteMax]uint8
	for row := range part.Height {
		start := first + row*board.ChunkSize
		for _, c := range tiles[start : start+part.Width] {
			counts[c]++
			if counts[c] > counts[best] || (counts[c] == counts[best] && c < best) {
				best = c
			}
		}
	}
	return best
}

// Set colours the whole pixel that holds a tile. It ignores tiles outside the view.
func (c *Canvas) Set(tile board.Point, colour board.Colour) {
	if c.Rect.Contains(tile) {
		pixel := board.Point{X: tile.X / c.Shrink, Y: tile.Y / c.Shrink}
		c.chunkAt(pixel).Tiles[pixel.Tile()] = colour
	}
}

// chunkAt returns the chunk of the scaled-down board that holds a pixel. It adds the chunk if needed.
func (c *Canvas) chunkAt(pixel board.Point) *board.PastChunk {
	id := pixel.Chunk()
	if c.chunks[id] == nil {
		c.chunks[id] = &board.PastChunk{Chunk: id, Tiles: new(board.Tiles)}
	}
	return c.chunks[id]
}

// Chunks returns the painted chunks of the scaled-down board.
// The sequence number of each is the sum of those of the chunks that it was drawn from.
func (c *Canvas) Chunks() map[board.ChunkID]*board.PastChunk { return c.chunks }

// PNG encodes the view. A colour beyond the palette is drawn as the first.
func (c *Canvas) PNG(entries []board.PaletteEntry) ([]byte, error) {
	img := image.NewPaletted(c.Pixels(), Palette(entries))
	for id, chunk := range c.chunks {
		origin := id.Origin()
		part := image.Rect(origin.X, origin.Y, origin.X+board.ChunkSize, origin.Y+board.ChunkSize).Intersect(img.Rect)
		for y := part.Min.Y; y < part.Max.Y; y++ {
			row := img.Pix[img.PixOffset(part.Min.X, y):]
			start := board.Point{X: part.Min.X, Y: y}.Tile()
			for x, colour := range chunk.Tiles[start : start+part.Dx()] {
				if int(colour) < len(entries) {
					row[x] = uint8(colour)
				}
			}
		}
	}
	return Encode(img)
}
