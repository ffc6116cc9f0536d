package stream

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/history"
)

// hiddenEvery is the time between two reads of the hidden blocks.
const hiddenEvery = 5 * time.Second

// hiddenBlocks finds the blocks that lie outside the board since it has shrunk.
// Jobs still write to them, but the feed does not see that. So the follower has to poll them.
type hiddenBlocks struct {
	toRead   []board.BlockID // the blocks that the follower's next round must read
	bounds   board.Rect      // of the board, when the blocks were last listed
	listedAt time.Time
	polling  bool // there may be hidden blocks, so they are listed again after hiddenEvery
}

// update lists the hidden blocks if that is due: after a resize, and then every hiddenEvery while there are any.
func (h *hiddenBlocks) update(ctx context.Context, st history.Reader, bounds board.Rect) error {
	pollIsDue := h.polling && time.Since(h.listedAt) >= hiddenEvery
	if bounds == h.bounds && !pollIsDue {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, followTimeout)
	defer cancel()
	blocks, err := st.Blocks(ctx)
	if err != nil {
		return fmt.Errorf("list the blocks: %w", err)
	}
	onBoard := func(block board.BlockID) bool { return bounds.Overlaps(block.Rect()) }
	h.toRead = slices.DeleteFunc(blocks, onBoard)

	// Right after a shrink, the list may lack a block whose first commit is under way.
	shrunk := bounds.Width < h.bounds.Width || bounds.Height < h.bounds.Height
	h.polling = shrunk || len(h.toRead) > 0
	h.bounds = bounds
	h.listedAt = time.Now()
	return nil
}
