package journal

import (
	"container/heap"
	"context"
	"fmt"
	"math"
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// pageCommitsMax is how many commits ReadBack reads at once, and holds in memory.
const pageCommitsMax = 64

// ErrBrokenLink means that the history of a tile cannot be followed to its end.
var ErrBrokenLink = fmt.Errorf("a commit lacks a placement that a newer one links to: %w", store.ErrCorrupt)

// WalkTiles reads the histories of some tiles of a block, each from its newest placement back.
// It reads each commit once for all tiles.
//
// next has the version of the first commit to read for each tile. WalkTiles changes it, and leaves it empty.
// visit gets each placement with the version of its commit. It reports whether it wants the tile's previous one.
func WalkTiles(
	ctx context.Context, st store.Journals, block board.BlockID, next map[board.Point]uint64,
	visit func(p *board.Placement, version uint64) (more bool),
) error {
	var toRead VersionQueue
	for _, version := range next {
		toRead.Add(version)
	}
	err := toRead.ReadBack(ctx, st, block, func(commit *store.BlockCommit, version uint64) error {
		for i := range slices.Backward(commit.Placements) {
			p := &commit.Placements[i]
			if next[p.Point()] != version {
				continue
			}
			delete(next, p.Point())
			more := visit(p, version)
			if more && p.PreviousVersion != 0 {
				next[p.Point()] = p.PreviousVersion
				toRead.Add(p.PreviousVersion)
			}
		}
		return nil
	})
	if err != nil {
		return err
	}
	if len(next) > 0 {
		return ErrBrokenLink
	}
	return nil
}

// VersionQueue holds the versions of the commits that a backward walk still has to read. The zero value is empty.
type VersionQueue struct {
	versions maxHeap
}

// Add queues a version. Adding it twice does no harm.
func (q *VersionQueue) Add(version uint64) { heap.Push(&q.versions, version) }

// ReadBack visits each queued commit once, the newest first, until the queue is empty. visit may add older versions.
// Where the versions lie close together, ReadBack reads whole pages, and also visits the commits between them.
func (q *VersionQueue) ReadBack(
	ctx context.Context, st store.Journals, block board.BlockID,
	visit func(commit *store.BlockCommit, version uint64) error,
) error {
	var page []store.BlockCommit
	pageSize := uint64(1)
	oldestRead := uint64(math.MaxUint64) // nothing is read yet
	for {
		last, ok := q.newestBefore(oldestRead)
		if !ok {
			return nil
		}
		nearPreviousPage := oldestRead-last <= pageSize
		if nearPreviousPage {
			pageSize = min(2*pageSize, pageCommitsMax)
		} else {
			pageSize = 1
		}
		first := uint64(1)
		if last > pageSize {
			first = last - pageSize + 1
		}
		var err error
		page, err = appendCommits(ctx, page[:0], st, block, first, last)
		if err != nil {
			return err
		}
		for i := range slices.Backward(page) {
			if err := visit(&page[i], first+uint64(i)); err != nil {
				return err
			}
		}
		oldestRead = first
	}
}

// newestBefore drops the versions from limit on, and returns the newest one that is left.
func (q *VersionQueue) newestBefore(limit uint64) (version uint64, ok bool) {
	for len(q.versions) > 0 && q.versions[0] >= limit {
		heap.Pop(&q.versions)
	}
	if len(q.versions) == 0 {
		return 0, false
	}
	return q.versions[0], true
}

// maxHeap implements heap.Interface, with the highest version first.
type maxHeap []uint64

func (h maxHeap) Len() int           { return len(h) }
func (h maxHeap) Less(i, j int) bool { return h[i] > h[j] }
func (h maxHeap) Swap(i, j int)      { h[i], h[j] = h[j], h[i] }
func (h *maxHeap) Push(x any)        { *h = append(*h, x.(uint64)) }

func (h *maxHeap) Pop() any {
	last := len(*h) - 1
	version := (*h)[last]
	*h = (*h)[:last]
	return version
}
