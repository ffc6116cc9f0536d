package sequencer

import (
	"cmp"
	"context"
	"errors"
	"iter"
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/history"
	"github.com/placed-board/placed/store"
)

// The event journal begins with a table, and repeats it regularly.
// So a new follower learns from the last tableEvery rows how far each block is copied.
const (
	tableRows  = 4   // a table has this many rows, which is enough for the largest board
	tableEvery = 256 // rows from the start of one table to the start of the next
)

// errOvertaken means that another follower has written the row.
var errOvertaken = errors.New("another node has written the event journal")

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

// newCommit is a block's commit that the event journal lacks.
type newCommit struct {
	board.CommitRef
	placements []board.Placement
	orderMs    int64 // the latest time read of its block so far; sorting by it keeps the block's order
}

// rowWriter appends rows to the event journal.
type rowWriter struct {
	store    history.Store
	loaded   bool                     // the fields below are known. If not, call load first
	next     uint64                   // the number of the row to write
	versions map[board.BlockID]uint64 // the last commit of each block that the rows before next contain
}

// load reads how far the event journal has got. If that journal is empty, load writes its first table.
func (w *rowWriter) load(ctx context.Context) error {
	head, err := w.store.Head(ctx, store.Events())
	if err != nil {
		return err
	}
	w.next = 1
	if head.Version > tableEvery {
		w.next = head.Version - tableEvery + 1
	}
	w.versions = map[board.BlockID]uint64{}
	for row, err := range eventRows(ctx, w.store, w.next) {
		if err != nil {
			return err
		}
		w.advance(&row)
	}
	if w.next <= tableRows {
		if err := w.appendFirstTable(ctx); err != nil {
			return err
		}
	}
	w.loaded = true
	return nil
}

// appendFirstTable writes a table of the blocks' newest commits. So the stream leaves out all that came before.
func (w *rowWriter) appendFirstTable(ctx context.Context) error {
	blocks, err := w.store.Blocks(ctx)
	if err != nil {
		return err
	}
	newest := make([]board.CommitRef, len(blocks))
	errs := forBlocks(blocks, func(i int, block board.BlockID) error {
		head, err := w.store.Head(ctx, store.Block(block))
		newest[i] = board.CommitRef{Block: block, Version: head.Version}
		return err
	})
	if err := cmp.Or(errs...); err != nil {
		return err
	}
	return w.appendTable(ctx, newest)
}

// appendCommits writes the commits in about the order of their times, in as few rows as possible.
func (w *rowWriter) appendCommits(ctx context.Context, commits []newCommit) error {
	slices.SortStableFunc(commits, func(a, b newCommit) int { return cmp.Compare(a.orderMs, b.orderMs) })
	for len(commits) > 0 {
		if w.tableIsDue() {
			if err := w.appendTable(ctx, commitRefs(w.versions)); err != nil {
				return err
			}
		}
		count := commitsThatFit(commits)
		row := newRow(commits[:count])
		if err := w.appendRow(ctx, &row); err != nil {
			return err
		}
		commits = commits[count:]
	}
	return nil
}

// commitsThatFit returns how many of the first commits fit into one row.
// One always fits, because it took more space in its block's journal.
func commitsThatFit(commits []newCommit) int {
	size := store.EventRowHeaderBytesMax
	for count, commit := range commits {
		size += store.EventReachedBytesMax // the commit's block and version
		for i := range commit.placements {
			size += store.EventBytesMax + len(commit.placements[i].User)
		}
		if size > store.CommitRowBytesMax && count > 0 {
			return count
		}
	}
	return len(commits)
}

func newRow(commits []newCommit) store.EventRow {
	count := 0
	reached := map[board.BlockID]uint64{}
	for _, commit := range commits {
		count += len(commit.placements)
		reached[commit.Block] = commit.Version
	}
	placements := make([]board.Placement, 0, count)
	for _, commit := range commits {
		placements = append(placements, commit.placements...)
	}
	return store.EventRow{Placements: placements, Reached: commitRefs(reached)}
}

// rowsSinceTableStart returns 0 if the next row is the first of a table, 1 if it is the second, and so on.
func (w *rowWriter) rowsSinceTableStart() uint64 { return (w.next - 1) % tableEvery }

// tableIsDue reports whether the next row belongs to a table.
func (w *rowWriter) tableIsDue() bool { return w.rowsSinceTableStart() < tableRows }

// appendTable writes the rows of a table that are due now, if any. A block's ID decides in which row it is.
func (w *rowWriter) appendTable(ctx context.Context, table []board.CommitRef) error {
	for w.tableIsDue() {
		var row store.EventRow
		for _, commit := range table {
			inThisRow := uint64(commit.Block)%tableRows == w.rowsSinceTableStart()
			if inThisRow && commit.Version > 0 {
				row.Reached = append(row.Reached, commit)
			}
		}
		if err := w.appendRow(ctx, &row); err != nil {
			return err
		}
	}
	return nil
}

// appendRow writes the next row.
// After a failure the writer must load again, because the store may now have this row, or another follower's.
func (w *rowWriter) appendRow(ctx context.Context, row *store.EventRow) error {
	applied, err := store.Append(ctx, w.store, store.Events(), w.next, row.AppendTo(nil))
	if err != nil || !applied {
		w.loaded = false
		return cmp.Or(err, errOvertaken)
	}
	w.advance(row)
	return nil
}

// advance moves the writer past a row that the event journal has.
func (w *rowWriter) advance(row *store.EventRow) {
	for _, commit := range row.Reached {
		w.versions[commit.Block] = commit.Version
	}
	w.next++
}

func commitRefs(versions map[board.BlockID]uint64) []board.CommitRef {
	refs := make([]board.CommitRef, 0, len(versions))
	for block, version := range versions {
		refs = append(refs, board.CommitRef{Block: block, Version: version})
	}
	return refs
}
