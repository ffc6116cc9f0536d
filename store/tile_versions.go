package store

import (
	"iter"
	"slices"

	"github.com/placed-board/placed/board"
)

// sparseTilesMax is the most tiles that TileVersions keeps in a sparse list (5 KB). Above that it uses a full array (20
// KB).
const sparseTilesMax = 512

// TileVersions maps each tile of a chunk to the commit that last placed it. On a large board most chunks have a few
// placed tiles, and only those take memory. The zero value is a chunk without placements. Equal TileVersions are deeply
// equal.
type TileVersions struct {
	tiles    []uint16 // ascending; nil if versions has all tiles of the chunk
	versions []uint64
}

// At returns the commit that placed a tile last, 0 for none.
func (v *TileVersions) At(tile int) uint64 {
	if len(v.versions) == board.ChunkTiles {
		return v.versions[tile]
	}
	if i, ok := slices.BinarySearch(v.tiles, uint16(tile)); ok {
		return v.versions[i]
	}
	return 0
}

// Set records the commit that last placed a tile. The version must be at least 1.
func (v *TileVersions) Set(tile int, version uint64) {
	if len(v.versions) == board.ChunkTiles {
		v.versions[tile] = version
		return
	}
	i, ok := slices.BinarySearch(v.tiles, uint16(tile))
	switch {
	case ok:
		v.versions[i] = version
	case len(v.tiles) < sparseTilesMax:
		v.tiles, v.versions = slices.Insert(v.tiles, i, uint16(tile)), slices.Insert(v.versions, i, version)
	default:
		all := make([]uint64, board.ChunkTiles)
		for placed, version := range v.Placed() {
			all[placed] = version
		}
		all[tile] = version
		v.tiles, v.versions = nil, all
	}
}

// Placed yields each tile that has been placed, ascending, and the commit that placed it last.
func (v *TileVersions) Placed() iter.Seq2[int, uint64] {
	return func(yield func(int, uint64) bool) {
		for i, version := range v.versions {
			tile := i
			if v.tiles != nil {
				tile = int(v.tiles[i])
			}
			if version != 0 && !yield(tile, version) {
				return
			}
		}
	}
}

func (v *TileVersions) equal(o *TileVersions) bool {
	return slices.Equal(v.tiles, o.tiles) && slices.Equal(v.versions, o.versions)
}
