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

// NewPicture returns an untouched board.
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
	for y := part.Y; part.Valid() && y < part.Y+part.Height; y++ {
		first := board.Point{X: part.X, Y: y}
		copy(p.Colours[p.index(first):][:part.Width], tiles[first.Tile():])
	}
}

func (p *Picture) index(at board.Point) int { return (at.Y-p.Rect.Y)*p.Rect.Width + at.X - p.Rect.X }

// BoardAt returns the board at a time, with what was rolled back later. Each tile shows its last placement, in journal order, with that timestamp or an
// earlier one. The rectangle must be valid.
//
// Cost: it reads the whole journal of each block that overlaps the rectangle, about half a microsecond a placement, one
// block after the other: 2 MiB of memory beside the picture. Callers should cache the result.
func BoardAt(ctx context.Context, j Reader, r board.Rect, atMs int64) (*Picture, error) {
	blocks, err := BlocksOf(ctx, j, r)
	if err != nil {
		return nil, err
	}
	out := NewPicture(r)
	for _, b := range blocks {
		for commit, err := range store.ScanCommits(ctx, j, b, 1) {
			if err != nil {
				return nil, fmt.Errorf("history: %v: %w", store.Block(b), err)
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
func BoardNow(ctx context.Context, j Reader, r board.Rect) (*Picture, error) {
	blocks, err := BlocksOf(ctx, j, r)
	if err != nil {
		return nil, err
	}
	out := NewPicture(r)
	for _, b := range blocks {
		state, _, err := store.ReplayBlock(ctx, j, b)
		if err != nil {
			return nil, fmt.Errorf("history: %w", err)
		}
		for chunkIndex, c := range state.Chunks {
			if c != nil {
				out.Draw(b.Chunk(chunkIndex), &c.Tiles)
			}
		}
	}
	return out, nil
}
