package feed

import (
	"cmp"
	"slices"

	"github.com/placed-board/placed/board"
)

// placements returns how many placements of a block the feed has received. If the block's owner has more, some are missing here.
func (f *Feed) placements(b board.BlockID) uint64 {
	sum := uint64(0)
	for _, id := range b.Chunks() {
		if c := f.chunks[id]; c != nil {
			sum += c.received
		}
	}
	return sum
}

// compare requests the images of blocks for which another node reports more placements.
func (f *Feed) compare(wallMs int64, blocks []BlockCount) {
	for _, b := range blocks {
		if f.placements(b.Block) < b.Placements {
			f.gap(wallMs, b.Block)
		}
	}
}

// Counts returns the placement count of each block that has any, in order of block ID.
func (f *Feed) Counts() []BlockCount {
	sums := map[board.BlockID]uint64{}
	for id, c := range f.chunks {
		if c.received > 0 {
			sums[id.Block()] += c.received
		}
	}
	list := make([]BlockCount, 0, len(sums))
	for b, sum := range sums {
		list = append(list, BlockCount{Block: b, Placements: sum})
	}
	slices.SortFunc(list, func(a, b BlockCount) int { return cmp.Compare(a.Block, b.Block) })
	return list
}
