package past

import (
	"context"
	"fmt"
	"maps"
	"sort"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/history"
	"github.com/placed-board/placed/history/internal/journal"
	"github.com/placed-board/placed/store"
)

// A tile's history links each placement to the one before. So to reach a hidden placement of last week, a walk from the newest one
// would read all that came since. The clips show where the tile was painted over, and the walk begins there instead.

// anchorSegmentsMax is how many clips are searched for a tile's anchor. A tile that nobody paints in these has a short history anyway.
const anchorSegmentsMax = 32

// anchor is a placement from whose time on a tile's patches are still right. These conditions ensure that:
//   - It is public, and comes after all placements of the tile that new jobs hide or show again.
//   - It was in the journal before those jobs began, so they have not written the tile.
//   - No later placement in the journal has an earlier time.
type anchor struct {
	version uint64
	atMs    int64
}

// findAnchors returns the anchors of stale tiles. A tile has none if it changed recently, or if a clip has no file.
func (b *block) findAnchors(ctx context.Context, rule *history.Rule, stale staleTiles) (map[blockTile]anchor, error) {
	earliestMs := b.earliestFromEachSegment()
	beginAt := map[int][]blockTile{} // by the first segment that lies wholly after the tile's changes
	for tile, changed := range stale {
		n := sort.Search(len(b.segments), func(n int) bool { return earliestMs[n] > changed.lastMs })
		beginAt[n] = append(beginAt[n], tile)
	}
	anchors := map[blockTile]anchor{}
	searching := map[blockTile]int{} // the segment at which the search gives up
	for n := range b.segments {
		for _, tile := range beginAt[n] {
			searching[tile] = n + anchorSegmentsMax
		}
		maps.DeleteFunc(searching, func(_ blockTile, end int) bool { return end <= n })
		if len(searching) == 0 {
			continue
		}
		last, err := b.lastPlacements(ctx, n, searching)
		if err != nil {
			return nil, err
		}
		for tile, p := range last {
			beforeJobs := p.AtMs < stale[tile].jobMs-journal.LateMsMax
			if rule.Public(&p.Placement) && beforeJobs && p.AtMs <= earliestMs[n+1] {
				anchors[tile] = anchor{p.version, p.AtMs}
				delete(searching, tile)
			}
		}
	}
	return anchors, nil
}

// earliestFromEachSegment returns the earliest time in each segment and all that follow it. The last element is that of the tail.
func (b *block) earliestFromEachSegment() []int64 {
	earliestMs := make([]int64, len(b.segments)+1)
	earliestMs[len(b.segments)] = b.tail.EarliestMs
	for n := len(b.segments) - 1; n >= 0; n-- {
		earliestMs[n] = min(b.segments[n].EarliestMs, earliestMs[n+1])
	}
	return earliestMs
}

// committedPlacement is a placement with the version of its commit.
type committedPlacement struct {
	board.Placement
	version uint64
}

// lastPlacements returns the last placement in segment n on each tile that is a key of wanted, if it has one.
// It reads only the commits that the clip points to, and returns nothing if the clip has no file.
func (b *block) lastPlacements(ctx context.Context, n int, wanted map[blockTile]int) (map[blockTile]committedPlacement, error) {
	content, ok := b.files.read(b.clipFile(n, b.segments[n]))
	if !ok {
		return nil, nil
	}
	first, last, count := -1, -1, 0 // the range of the placements on wanted tiles, and the number of all
	for tile := range (&clip{bytes: content}).tiles {
		if _, ok := wanted[tile]; ok {
			if first < 0 {
				first = count
			}
			last = count
		}
		count++
	}
	if first < 0 {
		return nil, nil
	}

	// Each commit has at least one placement. That limits the versions, counted from either end of the segment.
	begin, end := int64(1), int64(b.segments[n].Version)
	if n > 0 {
		begin += int64(b.segments[n-1].Version)
	}
	low := uint64(max(begin, end-int64(count-1-first)))
	high := uint64(min(end, begin+int64(last)))

	found := map[blockTile]committedPlacement{}
	for commit, err := range store.ScanCommits(ctx, store.UpTo(b.store, high), b.id, low) {
		if err != nil {
			return nil, fmt.Errorf("search for placements that paint over hidden ones: %w", err)
		}
		for _, p := range commit.Placements {
			if _, ok := wanted[blockTileOf(p.Point())]; ok {
				found[blockTileOf(p.Point())] = committedPlacement{p, commit.Version}
			}
		}
		if commit.Version == high {
			break
		}
	}
	return found, nil
}
