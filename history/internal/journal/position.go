package journal

import (
	"context"
	"fmt"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// Position locates a placement in a block's journal.
type Position struct {
	Version uint64
	index   int
}

func (at *Position) Before(other Position) bool {
	return at.Version < other.Version || at.Version == other.Version && at.index < other.index
}

// Advance moves to the first placement of untilMs or later, and calls visit at each placement on the way.
func (at *Position) Advance(ctx context.Context, j Reader, b board.BlockID, untilMs int64, visit func(*board.Placement)) error {
	for commit, err := range store.ScanCommits(ctx, j, b, at.Version) {
		if err != nil {
			return fmt.Errorf("%v: %w", store.Block(b), err)
		}
		for ; at.index < len(commit.Placements); at.index++ {
			p := &commit.Placements[at.index]
			if p.AtMs >= untilMs {
				return nil
			}
			visit(p)
		}
		*at = Position{Version: commit.Version + 1}
	}
	return nil
}
