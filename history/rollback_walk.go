package history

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

// tileWalk reads the histories of a block's tiles, each from its newest placement back to the first public one (see Rule). It reads
// each commit once for all tiles.
type tileWalk struct {
	tiles   map[board.Point]*tile
	rule    *Rule
	reverts func(*board.Placement) bool // reports whether the job reverts a placement
	changes []store.Change              // found so far
}

// tile is a tile whose history is being read.
type tile struct {
	shown       board.Colour
	version     uint64 // of the commit with its newest placement
	overwritten bool   // a newer placement has been read, which is not public
	reverted    int    // reverted placements found so far
}

// versionHeap is a heap of versions, the highest first.
type versionHeap []uint64

func (v versionHeap) Len() int           { return len(v) }
func (v versionHeap) Less(i, j int) bool { return v[i] > v[j] }
func (v versionHeap) Swap(i, j int)      { v[i], v[j] = v[j], v[i] }
func (v *versionHeap) Push(x any)        { *v = append(*v, x.(uint64)) }
func (v *versionHeap) Pop() any {
	last := len(*v) - 1
	x := (*v)[last]
	*v = (*v)[:last]
	return x
}

// errBrokenLink means that the history of a tile cannot be followed to its end.
var errBrokenLink = fmt.Errorf("a commit lacks a placement that a newer one links to: %w", store.ErrCorrupt)

// readBack visits the commits with these versions, the newest first, and each once. visit may push older ones.
// Where the versions are dense, it also visits commits between them.
func (v *versionHeap) readBack(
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
	toRead := versionHeap(slices.Collect(maps.Values(newest)))
	err := toRead.readBack(ctx, st, b, func(commit *store.BlockCommit, version uint64) error {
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
		return errBrokenLink
	}
	return err
}

// read reads the block's journal until the colours of all tiles are known.
func (w *tileWalk) read(ctx context.Context, st store.Journals, b board.BlockID) error {
	newest := make(map[board.Point]uint64, len(w.tiles))
	for at, t := range w.tiles {
		newest[at] = t.version
	}
	return WalkTiles(ctx, st, b, newest, w.visit)
}

// visit takes the next older placement of a tile, and reports whether the tile's colour is still unknown.
func (w *tileWalk) visit(p *board.Placement, _ uint64) (more bool) {
	at, colour := p.Point(), p.Colour
	t := w.tiles[at]
	if !w.rule.Public(p) {
		if w.reverts(p) {
			t.reverted++
		}
		t.overwritten = true
		if p.PreviousVersion != 0 {
			return true
		}
		colour = 0
	} else if t.overwritten && w.rule.Cleared(at, p.AtMs) {
		colour = 0
	}
	if colour != t.shown {
		w.changes = append(w.changes, store.Change{At: at, Colour: colour, Placements: t.reverted})
	}
	return false
}
