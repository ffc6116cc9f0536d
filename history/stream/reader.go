package stream

import (
	"context"
	"fmt"
	"iter"
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/history"
	"github.com/placed-board/placed/store"
)

// streamPlacements ends one read of the event journal, at the end of a row. The caller reads again for more.
const streamPlacements = 1024

// eventRows yields the rows of the event journal from a row on. It stops after the first error.
func eventRows(ctx context.Context, st store.Journals, from uint64) iter.Seq2[store.EventRow, error] {
	return func(yield func(store.EventRow, error) bool) {
		for entry, err := range st.Journal(ctx, store.Events(), from) {
			var row store.EventRow
			if err == nil {
				row, err = store.DecodeEventRow(entry.Value)
			}
			if !yield(row, err) || err != nil {
				return
			}
		}
	}
}

// ChunkNow returns a chunk as a node's copy of the board has it. The tiles may be nil if the sequence is 0.
type ChunkNow func(board.ChunkID) (sequence uint64, tiles *board.Tiles)

// Reader reads the event journal for the public.
type Reader struct {
	Store history.Reader
	Rules *history.RuleCache
	Chunk ChunkNow
}

// End returns the number of the row that the event journal gets next, or 0 if no follower has started the journal yet.
func (s Reader) End(ctx context.Context) (uint64, error) {
	head, err := s.Store.Head(ctx, store.Events())
	if err != nil || head.Version < tableRows {
		return 0, err
	}
	return head.Version + 1, nil
}

// Rows returns some rows from a row on, or none if that row does not exist yet. Users are IDs. A placement that the public
// may not see keeps its index in the row, as an item that has only Hidden set.
//
// Listeners need the last write of each tile to keep a correct picture, even if the Rule hides it, as it hides all writes of rollbacks.
// So a hidden placement is sent, without its painter, if its tile has that colour now. If the tile has another colour, a later write follows.
func (s Reader) Rows(ctx context.Context, from uint64) ([][]board.HistoryItem, error) {
	rows, rule, err := s.read(ctx, from)
	if err != nil {
		return nil, fmt.Errorf("history: events from row %d: %w", from, err)
	}
	items := make([][]board.HistoryItem, len(rows))
	chunks := map[board.ChunkID]board.PastChunk{}
	for n, row := range rows {
		items[n] = make([]board.HistoryItem, len(row))
		for i := range row {
			p, item := &row[i], &items[n][i]
			if *item = p.HistoryItem(); rule.Public(p) && rule.InEvent(p) {
				continue
			}
			now, known := chunks[p.Chunk]
			if !known {
				now.Sequence, now.Tiles = s.Chunk(p.Chunk)
				chunks[p.Chunk] = now
			}
			switch {
			case now.Sequence < p.Sequence:
				return nil, fmt.Errorf("history: events from row %d: this node's board is behind: %w", from, board.ErrRollbacksUnknown)
			case now.Tiles[p.Tile] != p.Colour:
				*item = board.HistoryItem{Hidden: true}
			case history.InUserHistory(p) || !rule.Public(p):
				item.Kind, item.User = board.KindRollback.String(), board.ModeratorName
			}
		}
	}
	return items, nil
}

// read returns the placements of some rows, and a rule that includes the jobs that wrote any of them.
func (s Reader) read(ctx context.Context, from uint64) (rows [][]board.Placement, rule *history.Rule, err error) {
	count, currentRule := 0, s.Rules.Current
	for row, err := range eventRows(ctx, s.Store, from) {
		if err != nil {
			return nil, nil, err
		}
		if slices.ContainsFunc(row.Placements, func(p board.Placement) bool { return !history.InUserHistory(&p) }) {
			currentRule = s.Rules.Latest
		}
		rows = append(rows, row.Placements)
		if count += len(row.Placements); count >= streamPlacements {
			break
		}
	}
	if count > 0 {
		rule, err = currentRule(ctx)
	}
	return rows, rule, err
}
