package feed

import (
	"cmp"
	"maps"
	"slices"

	"github.com/placed-board/placed/actors/internal/partition"
	"github.com/placed-board/placed/board"
)

// This file notices missing placements, and requests the images that contain them.

// countReceived returns how many placements of a block the feed has received.
func (f *Feed) countReceived(b board.BlockID) uint64 {
	sum := uint64(0)
	for _, id := range b.Chunks() {
		if c := f.chunks[id]; c != nil {
			sum += c.received
		}
	}
	return sum
}

// compareCounts requests the images of blocks for which another node reports more placements. This finds the loss of a
// chunk's last placement, which leaves no gap.
func (f *Feed) compareCounts(wallMs int64, blocks []BlockCount) {
	for _, b := range blocks {
		if f.countReceived(b.Block) < b.Placements {
			f.requestImages(wallMs, b.Block)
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

// requestImages asks for the images of a block with missing placements, unless f.gaps has a request that is younger
// than imagesRetryMs.
func (f *Feed) requestImages(wallMs int64, b board.BlockID) {
	if requestedMs, ok := f.gaps[b]; !ok || partition.Elapsed(wallMs, requestedMs, imagesRetryMs) {
		f.gaps[b] = wallMs
		f.emit(RequestImages{Block: b})
	}
}

// retryGaps repeats the request for blocks that still lack placements.
func (f *Feed) retryGaps(wallMs int64) {
	for _, b := range slices.Sorted(maps.Keys(f.gaps)) {
		if f.hasGap(b) {
			f.requestImages(wallMs, b)
		} else {
			delete(f.gaps, b)
		}
	}
}

// hasGap reports whether the feed has seen a placement of the block, and still lacks an earlier placement.
func (f *Feed) hasGap(b board.BlockID) bool {
	for _, id := range b.Chunks() {
		if c := f.chunks[id]; c != nil && c.highestSeen > c.received {
			return true
		}
	}
	return false
}
