package sequencer

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/history"
)

// outsideEvery is the time between two reads of the outside blocks.
const outsideEvery = 5 * time.Second

// outsideBlocks finds the blocks that lie outside the board since it has shrunk.
// Jobs still write to them, but the feed does not see that. So the follower has to poll them.
type outsideBlocks struct {
	toRead   []board.BlockID // the blocks that the follower's next round must read
	bounds   board.Rect      // of the board, when the blocks were last listed
	listedAt time.Time
	polling  bool // there may be outside blocks, so they are listed again after outsideEvery
}

// update lists the outside blocks if that is due: after a resize, and then every outsideEvery while there are any.
func (o *outsideBlocks) update(ctx context.Context, st history.Reader, bounds board.Rect) error {
	pollIsDue := o.polling && time.Since(o.listedAt) >= outsideEvery
	if bounds == o.bounds && !pollIsDue {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, followTimeout)
	defer cancel()
	blocks, err := st.Blocks(ctx)
	if err != nil {
		return fmt.Errorf("list the blocks: %w", err)
	}
	onBoard := func(block board.BlockID) bool { return bounds.Overlaps(block.Rect()) }
	o.toRead = slices.DeleteFunc(blocks, onBoard)

	// Right after a shrink, the list may lack a block whose first commit is under way.
	shrunk := bounds.Width < o.bounds.Width || bounds.Height < o.bounds.Height
	o.polling = shrunk || len(o.toRead) > 0
	o.bounds = bounds
	o.listedAt = time.Now()
	return nil
}
