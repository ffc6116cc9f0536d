package store

import (
	"iter"
	"math/bits"
	"slices"

	"github.com/placed-board/placed/board"
)

// sparseTilesMax is the most tiles that TileVersions keeps in a list, at 10 bytes each. Above that it uses a packed array.
const sparseTilesMax = 256

// TileVersions maps each tile of a chunk to the commit that last placed it. The zero value is a chunk without placements.
//
// A chunk with few placed tiles lists them. Other chunks have an array of all tiles, with as many bits for each as the highest version
// needs. That is at most 5 KB up to 65,535 commits of the block, and 313 bytes more each time that number doubles.
type TileVersions struct {
	tiles    []uint16 // ascending
	versions []uint64 // of those tiles
	all      packed   // replaces both lists once its width is above 0
}

// tileVersionsOf gives the same result as calling Set for each version other than 0, but packs the array only once.
func tileVersionsOf(versions *[board.ChunkTiles]uint64) (v TileVersions) {
	placed, highest := 0, uint64(0)
	for _, version := range versions {
		highest = max(highest, version)
		if version != 0 {
			placed++
		}
	}
	if placed > sparseTilesMax {
		v.pack(highest)
	}
	for tile, version := range versions {
		if version != 0 {
			v.Set(tile, version)
		}
	}
	return v
}

// At returns the commit that placed a tile last, 0 for none.
func (v *TileVersions) At(tile int) uint64 {
	if v.all.width > 0 {
		return v.all.at(tile)
	}
	if i, ok := slices.BinarySearch(v.tiles, uint16(tile)); ok {
		return v.versions[i]
	}
	return 0
}

// Set records the commit that last placed a tile. The version must be at least 1, and not below the tile's current one.
func (v *TileVersions) Set(tile int, version uint64) {
	if v.all.width == 0 {
		i, ok := slices.BinarySearch(v.tiles, uint16(tile))
		switch {
		case ok:
			v.versions[i] = version
			return
		case len(v.tiles) < sparseTilesMax:
			v.tiles, v.versions = slices.Insert(v.tiles, i, uint16(tile)), slices.Insert(v.versions, i, version)
			return
		}
		v.pack(slices.Max(v.versions))
	}
	if version>>v.all.width != 0 {
		v.pack(version)
	}
	v.all.set(tile, version)
}

// pack moves the versions to an array that is wide enough for highest.
func (v *TileVersions) pack(highest uint64) {
	width := uint(bits.Len64(highest))
	all := packed{width: width, words: make([]uint64, board.ChunkTiles*width/64+2)}
	for tile, version := range v.Placed() {
		all.set(tile, version)
	}
	*v = TileVersions{all: all}
}

// Placed yields each tile that has been placed, ascending, and the commit that placed it last.
func (v *TileVersions) Placed() iter.Seq2[int, uint64] {
	return func(yield func(int, uint64) bool) {
		for i, tile := range v.tiles {
			if !yield(int(tile), v.versions[i]) {
				return
			}
		}
		if v.all.width == 0 {
			return
		}
		for tile := range board.ChunkTiles {
			if version := v.all.at(tile); version != 0 && !yield(tile, version) {
				return
			}
		}
	}
}

func (v *TileVersions) equal(o *TileVersions) bool {
	return slices.Equal(v.tiles, o.tiles) && slices.Equal(v.versions, o.versions) && slices.Equal(v.all.words, o.all.words)
}

// packed is an array of numbers with width bits each. A number may span two words, so a spare word follows the last one.
type packed struct {
	width uint
	words []uint64
}

func (p *packed) at(i int) uint64 {
	word, shift := uint(i)*p.width/64, uint(i)*p.width%64
	return (p.words[word]>>shift | p.words[word+1]<<(64-shift)) & (1<<p.width - 1)
}

func (p *packed) set(i int, n uint64) {
	word, shift := uint(i)*p.width/64, uint(i)*p.width%64
	changed := p.at(i) ^ n
	p.words[word] ^= changed << shift
	p.words[word+1] ^= changed >> (64 - shift)
}
