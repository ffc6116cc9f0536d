package history

import (
	"context"
	"fmt"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// Picture is a rectangle of a board at some time.
type Picture struct {
	Rect    board.Rect
	Colours []board.Colour // row by row, Rect.Width*Rect.Height
}

// NewPicture returns a picture in which all tiles have colour 0.
func NewPicture(r board.Rect) *Picture {
	return &Picture{Rect: r, Colours: make([]board.Colour, r.Width*r.Height)}
}

// Set colours a tile. It ignores tiles outside the picture.
func (p *Picture) Set(at board.Point, c board.Colour) {
	if p.Rect.Contains(at) {
		p.Colours[p.index(at)] = c
	}
}

// At returns the colour of a tile, or 0 outside the picture.
func (p *Picture) At(at board.Point) board.Colour {
	if !p.Rect.Contains(at) {
		return 0
	}
	return p.Colours[p.index(at)]
}

// Draw copies the part of a chunk that lies in the picture.
func (p *Picture) Draw(chunk board.ChunkID, tiles *board.Tiles) {
	part := chunk.Rect().Intersect(p.Rect)
	if !part.Valid() {
		return
	}
	for y := part.Y; y < part.Y+part.Height; y++ {
		first := board.Point{X: part.X, Y: y}
		start := p.index(first)
		copy(p.Colours[start:start+part.Width], tiles[first.Tile():])
	}
}

// index returns the position of a tile in Colours.
func (p *Picture) index(at board.Point) int {
	row, column := at.Y-p.Rect.Y, at.X-p.Rect.X
	return row*p.Rect.Width + column
}

// BoardAt returns a valid rectangle of the board as it really was at a time. It includes what was rolled back later.
// Each tile shows its last placement, in journal order, among those of atMs or earlier.
//
// Cost: it reads the whole journal of each block that overlaps the rectangle, so callers should cache the result.
// That takes about half a microsecond for each placement, and 2 MiB of memory besides the picture.
func BoardAt(ctx context.Context, st Reader, rect board.Rect, atMs int64) (*Picture, error) {
	blocks, err := BlocksOf(ctx, st, rect)
	if err != nil {
		return nil, err
	}
	picture := NewPicture(rect)
	for _, block := range blocks {
		for commit, err := range store.ScanCommits(ctx, st, block, 1) {
			if err != nil {
				return nil, fmt.Errorf("history: %v: %w", store.Block(block), err)
			}
			for i := range commit.Placements {
				p := &commit.Placements[i]
				if p.AtMs <= atMs {
					picture.Set(p.Point(), p.Colour)
				}
			}
		}
	}
	return picture, nil
}

// BoardNow returns a valid rectangle of the newest board.
//
// Cost: it reads the newest snapshot of each block that overlaps the rectangle, and the journal after it.
// So it takes no longer on a board with a long history.
func BoardNow(ctx context.Context, st Reader, rect board.Rect) (*Picture, error) {
	blocks, err := BlocksOf(ctx, st, rect)
	if err != nil {
		return nil, err
	}
	picture := NewPicture(rect)
	for _, block := range blocks {
		state, _, err := store.ReplayBlock(ctx, st, block)
		if err != nil {
			return nil, fmt.Errorf("history: %w", err)
		}
		for i, chunk := range state.Chunks {
			if chunk != nil {
				picture.Draw(block.Chunk(i), &chunk.Tiles)
			}
		}
	}
	return picture, nil
}
