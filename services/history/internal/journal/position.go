package journal

import (
	"context"
	"fmt"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// Position locates a placement in a block's journal.
type Position struct {
	Version uint64 // of its commit
	index   int    // within that commit
	atMs    int64  // the time of that placement, or 0 if Advance has not stopped at it
}

// Before reports whether a position comes earlier in the journal than another.
func (at *Position) Before(other Position) bool {
	if at.Version != other.Version {
		return at.Version < other.Version
	}
	return at.index < other.index
}

// Advance moves the position to the next placement of untilMs or later, or to the end of the journal.
// It calls visit with each placement that it passes. During that call, the position is that of the placement.
func (at *Position) Advance(
	ctx context.Context, st store.Journals, block board.BlockID, untilMs int64, visit func(*board.Placement),
) error {
	if at.atMs != 0 && at.atMs >= untilMs {
		return nil
	}
	for commit, err := range store.ScanCommits(ctx, st, block, at.Version) {
		if err != nil {
			return fmt.Errorf("%v: %w", store.Block(block), err)
		}
		for ; at.index < len(commit.Placements); at.index++ {
			p := &commit.Placements[at.index]
			if p.AtMs >= untilMs {
				at.atMs = p.AtMs
				return nil
			}
			visit(p)
		}
		*at = Position{Version: commit.Version + 1}
	}
	return nil
}
