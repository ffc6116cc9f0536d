package feed

import (
	"maps"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/placed-board/placed/board"
)

// Subscribers read older tables while the feed makes newer ones. A table that changed would give clients wrong bases.
func TestTablesNeverChange(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		chunk := rapid.Custom(func(t *rapid.T) board.ChunkID {
			return board.NewChunkID(rapid.IntRange(0, 5).Draw(t, "col"), rapid.IntRange(0, 5).Draw(t, "row"))
		})
		frames := rapid.SliceOf(rapid.SliceOfDistinct(chunk, rapid.ID)).Draw(t, "frames")
		tables, want := []Table{{}}, [][]ChunkVersion{nil}
		newest := map[board.ChunkID]ChunkVersion{}
		for i, chunks := range frames {
			sequence := uint64(i + 1)
			var versions, all []ChunkVersion
			for _, id := range slices.Sorted(slices.Values(chunks)) {
				newest[id] = ChunkVersion{Chunk: id, Before: sequence, Sequence: sequence, TilesHash: uint64(id)}
				versions = append(versions, newest[id])
			}
			for _, id := range slices.Sorted(maps.Keys(newest)) {
				all = append(all, newest[id])
			}
			tables, want = append(tables, tables[i].with(versions)), append(want, all)
		}
		for i, table := range tables {
			if got := slices.Collect(table.All()); !slices.Equal(got, want[i]) {
				t.Fatalf("table %d: got %v, want %v", i, got, want[i])
			}
		}
	})
}
