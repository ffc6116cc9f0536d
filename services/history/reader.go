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

// Store is a Reader that can also write what is derived from the journals: checkpoints and the event stream.
type Store interface {
	Reader
	store.CommitWriter
	Health(ctx context.Context) store.Health
	Capabilities() store.Capabilities
}

// BlocksOf returns the blocks that overlap a valid rectangle.
func BlocksOf(ctx context.Context, st Reader, rect board.Rect) ([]board.BlockID, error) {
	if !rect.Valid() {
		return nil, fmt.Errorf("history: the rectangle (%d,%d %dx%d) does not lie within 0..%d",
			rect.X, rect.Y, rect.Width, rect.Height, board.SideMax-1)
	}
	blocks, err := st.Blocks(ctx)
	if err != nil {
		return nil, fmt.Errorf("history: list blocks: %w", err)
	}
	outside := func(b board.BlockID) bool { return !rect.Overlaps(b.Rect()) }
	return slices.DeleteFunc(blocks, outside), nil
}
