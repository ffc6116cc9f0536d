package sequencer

import (
	"context"
	"fmt"
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/history"
	"github.com/placed-board/placed/store"
)

// readPlacements is how many placements Reader.Rows returns, rounded up to whole rows. For more, call it again.
const readPlacements = 1024

// ChunkNow returns a chunk as the node's copy of the board has it. The tiles may be nil if the sequence is 0.
type ChunkNow func(board.ChunkID) (sequence uint64, tiles *board.Tiles)

// Reader reads the event journal for the public.
type Reader struct {
	Store history.Reader
	Rules *history.RuleCache
	Chunk ChunkNow
}

// End returns the number of the row that the event journal gets next, or 0 if no follower has started it yet.
func (r Reader) End(ctx context.Context) (uint64, error) {
	head, err := r.Store.Head(ctx, store.Events())
	if err != nil || head.Version < tableRows {
		return 0, err
	}
	return head.Version + 1, nil
}

// Rows returns some rows, the first of which has the number from. It returns none if that row does not exist yet.
// The items have user IDs, not names.
// A placement that the public may not see keeps its index in the row, as an item that has only Hidden set.
//
// To keep a correct picture, listeners need the last write of each tile. But history.Rule may hide that write,
// as it hides all writes of rollbacks. So Rows returns a hidden placement, without its painter, if its tile has that
// colour now. If the tile has another colour, a later write follows.
func (r Reader) Rows(ctx context.Context, from uint64) ([][]board.HistoryItem, error) {
	rows, err := r.publicRows(ctx, from)
	if err != nil {
		return nil, fmt.Errorf("history: events from row %d: %w", from, err)
	}
	return rows, nil
}

func (r Reader) publicRows(ctx context.Context, from uint64) ([][]board.HistoryItem, error) {
	rows, count, err := r.readRows(ctx, from)
	if err != nil {
		return nil, err
	}
	filter := itemFilter{chunkNow: r.Chunk, chunks: map[board.ChunkID]board.PastChunk{}}
	if count > 0 {
		filter.rule, err = r.ruleFor(ctx, rows)
		if err != nil {
			return nil, err
		}
	}
	items := make([][]board.HistoryItem, len(rows))
	for n, row := range rows {
		items[n] = make([]board.HistoryItem, len(row))
		for i := range row {
			items[n][i], err = filter.publicItem(&row[i])
			if err != nil {
				return nil, err
			}
		}
	}
	return items, nil
}

// readRows returns the placements of some rows, and the total number of these placements.
func (r Reader) readRows(ctx context.Context, from uint64) (rows [][]board.Placement, count int, err error) {
	// Listeners poll, so they get a row that is not confirmed yet a moment later.
	for row, err := range eventRows(ctx, store.ConfirmedJournals(r.Store), from) {
		if err != nil {
			return nil, 0, err
		}
		rows = append(rows, row.Placements)
		count += len(row.Placements)
		if count >= readPlacements {
			break
		}
	}
	return rows, count, nil
}

// ruleFor returns a rule that includes every job that has written one of the placements.
func (r Reader) ruleFor(ctx context.Context, rows [][]board.Placement) (*history.Rule, error) {
	byJob := func(p board.Placement) bool { return !history.InUserHistory(&p) }
	for _, row := range rows {
		if slices.ContainsFunc(row, byJob) {
			return r.Rules.Latest(ctx)
		}
	}
	return r.Rules.Current(ctx)
}

// itemFilter decides what listeners learn of each placement, during one call of Reader.Rows.
type itemFilter struct {
	rule     *history.Rule
	chunkNow ChunkNow
	chunks   map[board.ChunkID]board.PastChunk // what chunkNow has returned so far
}

func (f *itemFilter) publicItem(p *board.Placement) (board.HistoryItem, error) {
	item := p.HistoryItem()
	public := f.rule.Public(p)
	if public && f.rule.InEvent(p) {
		return item, nil
	}
	chunk, known := f.chunks[p.Chunk]
	if !known {
		chunk.Sequence, chunk.Tiles = f.chunkNow(p.Chunk)
		f.chunks[p.Chunk] = chunk
	}
	if chunk.Sequence < p.Sequence {
		return board.HistoryItem{}, fmt.Errorf("this node's board is behind: %w", board.ErrRollbacksUnknown)
	}
	if chunk.Tiles[p.Tile] != p.Colour { // a later write follows, so listeners do not need this one
		return board.HistoryItem{Hidden: true}, nil
	}
	// A public clear or stamp of a finished event keeps its kind. All else looks like the write of a rollback.
	if !public || history.InUserHistory(p) {
		item.Kind = board.KindRollback.String()
		item.User = board.ModeratorName
	}
	return item, nil
}
