package store_test

import (
	"maps"
	"reflect"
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

// A chunk lists up to 256 tiles. Its snapshot must decode to the same form, or ChunkState.Equal would see a difference.
func TestTileVersionsSurviveASnapshot(t *testing.T) {
	for _, tiles := range []int{1, 256, 257, board.ChunkTiles} {
		state := store.NewBlockState()
		state.Chunks[0] = &store.ChunkState{Sequence: uint64(tiles)}
		for n := range tiles {
			state.Version++
			state.Chunks[0].Versions.Set(n*7%board.ChunkTiles, state.Version)
		}
		got, err := store.DecodeBlockState(state.AppendTo(nil))
		if err != nil || !got.Chunks[0].Equal(state.Chunks[0]) {
			t.Errorf("a chunk with %d tiles has changed (error: %v)", tiles, err)
		}
	}
}

// The largest board has 40,000 chunks, and must fit into memory.
func TestTileVersionsAreSmall(t *testing.T) {
	for _, c := range []struct{ tiles, commits, bytesMax int }{
		{25, 100, 500},
		{256, 1 << 30, 2700},
		{600, 2400, 3900},
		{board.ChunkTiles, 65_535, 5100},
		{board.ChunkTiles, 1_000_000, 6400},
	} {
		var versions store.TileVersions
		for n := range c.tiles {
			versions.Set(n*7%board.ChunkTiles, uint64(c.commits-n))
		}
		value := reflect.ValueOf(versions)
		if got := int(value.Type().Size()) + sliceBytes(t, value); got > c.bytesMax {
			t.Errorf("%d tiles after %d commits take %d bytes, want at most %d", c.tiles, c.commits, got, c.bytesMax)
		}
	}
}

// sliceBytes returns the capacity of all slices in v, in bytes. It fails the test if v can hold memory in another way.
func sliceBytes(t *testing.T, v reflect.Value) (bytes int) {
	switch {
	case v.Kind() == reflect.Struct:
		for _, field := range v.Fields() {
			bytes += sliceBytes(t, field)
		}
	case v.Kind() == reflect.Slice:
		bytes = v.Cap() * int(v.Type().Elem().Size())
		for i := range v.Len() {
			bytes += sliceBytes(t, v.Index(i))
		}
	case !v.CanInt() && !v.CanUint():
		t.Fatalf("cannot measure a %v", v.Type())
	}
	return bytes
}
