package query

import (
	"context"
	"errors"

	"github.com/placed-board/placed/actors/feed"
	"github.com/placed-board/placed/actors/internal/node"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/history/sequencer"
	"github.com/placed-board/placed/store"
)

// EventsEnd returns the number of the next row of the event journal, or 0 if that journal has not started yet. The
// event journal puts the placements of all blocks into one order, for the event stream. In this file, an event is an
// item of that stream, not a round of painting.
func (r *Reader) EventsEnd(ctx context.Context) (uint64, error) {
	end, err := r.eventReader(ctx).End(ctx)
	return end, r.reportEventsError(ctx, err)
}

// EventRows returns a batch of rows of the event journal, starting at row number from. See sequencer.Reader.Rows.
func (r *Reader) EventRows(ctx context.Context, from uint64) ([][]board.HistoryItem, error) {
	rows, err := r.eventReader(ctx).Rows(ctx, from)
	return rows, r.reportEventsError(ctx, err)
}

// reportEventsError is like reportStoreError, but logs and counts nothing once ctx is cancelled, even if err does not
// wrap context.Canceled. A cancellation only means that the event stream has ended.
func (r *Reader) reportEventsError(ctx context.Context, err error) error {
	if errors.Is(ctx.Err(), context.Canceled) {
		return err
	}
	return r.reportStoreError("events", store.Events(), err)
}

func (r *Reader) eventReader(ctx context.Context) sequencer.Reader {
	readChunk := func(c board.ChunkID) (uint64, *board.Tiles) {
		// A timeout gives sequence 0. sequencer.Reader then treats the chunk as if the feed had not caught up yet.
		image, _ := r.Chunk(ctx, c)
		return image.Sequence, image.Tiles
	}
	return sequencer.Reader{Store: r.node.Store, Rules: r.publicRule, Chunk: readChunk}
}

// JobsNode returns the address of the node that runs the jobs, or "" while none does.
func (r *Reader) JobsNode() string { return r.router.Ownership.ShardOwner(board.OpsShard) }

// RunsJobs reports whether this node is the jobs node, which owns the ops shard.
func (r *Reader) RunsJobs() bool { return r.router.OwnsShard(board.OpsShard) }

// Cached returns a view of the board's store that reads the blocks' commits from the node's memory, if it can.
func (r *Reader) Cached(st store.Store) store.Store { return r.node.Cached(st) }

// FrameNumber returns the number of the feed's newest frame.
func (r *Reader) FrameNumber() uint64 { return r.node.FrameNumber.Load() }

// BlockCounts returns how many placements of each block the feed has received.
func (r *Reader) BlockCounts(ctx context.Context) (map[board.BlockID]uint64, error) {
	list, err := node.Ask(ctx, func(reply func([]feed.BlockCount)) { r.router.ToFeed(feed.CountBlocks{Reply: reply}) })
	counts := make(map[board.BlockID]uint64, len(list))
	for _, b := range list {
		counts[b.Block] = b.Placements
	}
	return counts, err
}
