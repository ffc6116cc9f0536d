package store_test

import (
	"maps"
	"runtime"
	"testing"

	"pgregory.net/rapid"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

func TestTileVersions(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var v store.TileVersions
		want := map[int]uint64{}
		step := rapid.IntRange(1, board.ChunkTiles-1).Draw(t, "step")
		shift := rapid.IntRange(0, 53).Draw(t, "shift") // up to versions of 64 bits
		for i := range rapid.IntRange(0, 1500).Draw(t, "placements") {
			tile := i * step % board.ChunkTiles
			v.Set(tile, uint64(i+1)<<shift-uint64(shift))
			want[tile] = uint64(i+1)<<shift - uint64(shift)
		}
		if got := maps.Collect(v.Placed()); !maps.Equal(got, want) {
			t.Fatalf("got %v, want %v", got, want)
		}
		before := -1
		for tile := range v.Placed() {
			if tile <= before {
				t.Fatalf("tile %d follows %d", tile, before)
			}
			before = tile
		}
		for tile := range board.ChunkTiles {
			if v.At(tile) != want[tile] {
				t.Fatalf("tile %d: commit %d, want %d", tile, v.At(tile), want[tile])
			}
		}
	})
}

// The largest board has 40,000 chunks, and must fit into memory. The limits allow for the allocator, which rounds 5,000 bytes up to 5,376.
func TestTileVersionsAreSmall(t *testing.T) {
	const chunks = 400
	for _, c := range []struct{ tiles, commits, bytesMax int }{
		{25, 100, 600},
		{256, 1 << 30, 3000},
		{600, 2400, 4400},
		{board.ChunkTiles, 65_535, 5600},
		{board.ChunkTiles, 1_000_000, 6800},
	} {
		var before, after runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&before)
		versions := make([]store.TileVersions, chunks)
		for i := range versions {
			for n := range c.tiles {
				versions[i].Set(n*7%board.ChunkTiles, uint64(c.commits-n))
			}
		}
		runtime.GC()
		runtime.ReadMemStats(&after)
		if each := (int(after.HeapAlloc) - int(before.HeapAlloc)) / chunks; each > c.bytesMax {
			t.Errorf("%d placed tiles after %d commits take %d bytes, want at most %d", c.tiles, c.commits, each, c.bytesMax)
		}
		runtime.KeepAlive(versions)
	}
}
