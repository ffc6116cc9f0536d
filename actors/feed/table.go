package feed

import (
	"iter"
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/wire"
)

// Table has the sequence and the hash of each chunk on the board, as of one frame. The zero value is an empty board.
//
// A Table never changes, so all subscribers share one. The table of the next frame copies only the rows that differ.
type Table struct {
	rows [][]tableEntry // by row and column of the chunk; both end after the last chunk with placements
}

// tableEntry is zero for a chunk without placements.
type tableEntry struct {
	sequence  uint64
	tilesHash uint64
}

// with returns the table after some chunks have changed. versions must be sorted by chunk.
func (t Table) with(versions []ChunkVersion) Table {
	rows := slices.Clone(t.rows)
	copied := -1 // the row that the previous version was in
	for _, version := range versions {
		row, col := version.Chunk.Row(), version.Chunk.Col()
		rows = extend(rows, row+1)
		if row != copied {
			rows[row], copied = slices.Clone(rows[row]), row
		}
		rows[row] = extend(rows[row], col+1)
		rows[row][col] = tableEntry{sequence: version.Sequence, tilesHash: version.TilesHash}
	}
	return Table{rows: rows}
}

// extend appends zero values to s until it has at least the given length.
func extend[T any](s []T, length int) []T {
	return append(s, make([]T, max(0, length-len(s)))...)
}

// At returns the version of a chunk. Its Sequence is 0 if the chunk has no placements, or is outside the board.
func (t Table) At(id board.ChunkID) ChunkVersion {
	var entry tableEntry
	if id.Row() < len(t.rows) && id.Col() < len(t.rows[id.Row()]) {
		entry = t.rows[id.Row()][id.Col()]
	}
	return ChunkVersion{Chunk: id, Before: entry.sequence, Sequence: entry.sequence, TilesHash: entry.tilesHash}
}

// All yields the versions of the chunks that have placements, sorted by chunk.
func (t Table) All() iter.Seq[ChunkVersion] {
	return func(yield func(ChunkVersion) bool) {
		for row, entries := range t.rows {
			for col, entry := range entries {
				if entry.sequence > 0 && !yield(t.At(board.NewChunkID(col, row))) {
					return
				}
			}
		}
	}
}

// Base encodes the sequences of the chunks that a session follows, as a wire.Base. tick is the table's frame number.
func (t Table) Base(tick uint64, follows func(board.ChunkID) bool) wire.Prepared {
	base := wire.Base{Tick: tick}
	for version := range t.All() {
		if follows(version.Chunk) {
			base.Chunks = append(base.Chunks, wire.ChunkAt{Chunk: version.Chunk, Sequence: version.Sequence})
		}
	}
	return wire.Prepare(&base)
}
