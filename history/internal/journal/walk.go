package journal

import (
	"container/heap"
	"context"
	"fmt"
	"maps"
	"math"
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// rollbackPageMax is how many commits of a journal are read and held in memory together.
const rollbackPageMax = 64

// VersionHeap is a heap of versions, the highest first.
type VersionHeap []uint64

func (v VersionHeap) Len() int           { return len(v) }
func (v VersionHeap) Less(i, j int) bool { return v[i] > v[j] }
func (v VersionHeap) Swap(i, j int)      { v[i], v[j] = v[j], v[i] }
func (v *VersionHeap) Push(x any)        { *v = append(*v, x.(uint64)) }
func (v *VersionHeap) Pop() any {
	last := len(*v) - 1
	x := (*v)[last]
	*v = (*v)[:last]
	return x
}

// ErrBrokenLink means that the history of a tile cannot be followed to its end.
var ErrBrokenLink = fmt.Errorf("a commit lacks a placement that a newer one links to: %w", store.ErrCorrupt)

// ReadBack visits the commits with these versions, the newest first, and each once. visit may push older ones.
// Where the versions are dense, it also visits commits between them.
func (v *VersionHeap) ReadBack(
	ctx context.Context, st store.Journals, b board.BlockID, visit func(commit *store.BlockCommit, version uint64) error,
) error {
	heap.Init(v)
	var page []store.BlockCommit
	for low, size := uint64(math.MaxUint64), uint64(1); ; {
		for len(*v) > 0 && (*v)[0] >= low {
			heap.Pop(v)
		}
		if len(*v) == 0 {
			return nil
		}
		high := (*v)[0]
		if low-high <= size { // histories are dense here: read more commits at once
			size = min(2*size, rollbackPageMax)
		} else {
			size = 1
		}
		low = max(high, size) - size + 1
		var err error
		if page, err = readCommits(ctx, st, b, low, high, page[:0]); err != nil {
			return err
		}
		for i := range slices.Backward(page) {
			if err := visit(&page[i], low+uint64(i)); err != nil {
				return err
			}
		}
	}
}

// WalkTiles reads the histories of some tiles of a block together, each from its newest placement back. newest has the commit of that
// placement for each tile, and WalkTiles empties it. visit gets each placement with its commit, and reports whether the tile's previous one is needed.
func WalkTiles(ctx context.Context, st store.Journals, b board.BlockID, newest map[board.Point]uint64, visit func(*board.Placement, uint64) bool) error {
	toRead := VersionHeap(slices.Collect(maps.Values(newest)))
	err := toRead.ReadBack(ctx, st, b, func(commit *store.BlockCommit, version uint64) error {
		for i := range slices.Backward(commit.Placements) {
			p := &commit.Placements[i]
			if newest[p.Point()] != version {
				continue
			}
			delete(newest, p.Point())
			if visit(p, version) && p.PreviousVersion != 0 {
				newest[p.Point()] = p.PreviousVersion
				heap.Push(&toRead, p.PreviousVersion)
			}
		}
		return nil
	})
	if err == nil && len(newest) > 0 {
		return ErrBrokenLink
	}
	return err
}
