package history

import (
	"context"
	"fmt"
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// Reader is the part of a store that this package reads.
type Reader interface {
	store.Replayable
	store.RowReader
	store.RowScanner
	Blocks(ctx context.Context) ([]board.BlockID, error)
	Head(ctx context.Context, p store.Partition) (store.Head, error)
}

// Store is the part of a store that is needed to write what is derived from the journals: checkpoints and the event stream.
type Store interface {
	Reader
	store.CommitWriter
	Health(ctx context.Context) store.Health
	Capabilities() store.Capabilities
}

// BlocksOf returns the blocks that overlap a valid rectangle.
func BlocksOf(ctx context.Context, j Reader, r board.Rect) ([]board.BlockID, error) {
	if !r.Valid() {
		return nil, fmt.Errorf("history: the rectangle (%d,%d %dx%d) does not lie within 0..%d", r.X, r.Y, r.Width, r.Height, board.SideMax-1)
	}
	blocks, err := j.Blocks(ctx)
	if err != nil {
		return nil, fmt.Errorf("history: list blocks: %w", err)
	}
	return slices.DeleteFunc(blocks, func(b board.BlockID) bool { return !r.Overlaps(b.Rect()) }), nil
}
