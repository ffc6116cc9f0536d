package replay

import (
	"context"
	"fmt"
	"maps"
	"sort"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/history"
	"github.com/placed-board/placed/services/history/internal/journal"
	"github.com/placed-board/placed/store"
)

// A tile's history links each placement to the one before. So a walk from the newest placement to a hidden one
// of last week would read all that came since. The clips show where the tile was painted over soon after.
// The walk begins there instead, at an anchor.

// anchorSegmentsMax is how many clips are searched for a tile's anchor.
// A tile that nobody has painted in so many segments has a short history anyway.
const anchorSegmentsMax = 32

// anchor is a placement that new jobs have not affected: its tile's patches are still right from its time on.
// A placement is an anchor if it meets these conditions:
//   - It is public, and comes after all placements of the tile that new jobs hide or show again.
//   - It was in the journal before those jobs began. So they found the tile painted over, and left it alone.
//   - No later placement in the journal has an earlier time.
type anchor struct {
	version uint64 // of its commit
	atMs    int64
}

// findAnchors returns the anchors of stale tiles. A tile has none if it changed recently, or if a clip has no file.
func (b *block) findAnchors(ctx context.Context, rule *history.Rule, stale staleTiles) (map[blockTile]anchor, error) {
	earliestMs := b.earliestFromEachSegment()
	// The search for a tile begins in the first segment that lies wholly after the tile's changed placements.
	beginIn := map[int][]blockTile{}
	for tile, changed := range stale {
		first := sort.Search(len(b.segments), func(n int) bool { return earliestMs[n] > changed.lastMs })
		beginIn[first] = append(beginIn[first], tile)
	}

	anchors := map[blockTile]anchor{}
	searching := map[blockTile]int{} // for each tile: the segment at which its search gives up
	for n := range b.segments {
		for _, tile := range beginIn[n] {
			searching[tile] = n + anchorSegmentsMax
		}
		maps.DeleteFunc(searching, func(_ blockTile, giveUpAt int) bool { return giveUpAt <= n })
		if len(searching) == 0 {
			continue
		}
		candidates, err := b.lastPlacements(ctx, n, searching)
		if err != nil {
			return nil, err
		}
		for tile, p := range candidates {
			committedBeforeJobs := p.AtMs+journal.LateMsMax < stale[tile].jobMs
			noEarlierOneFollows := p.AtMs <= earliestMs[n+1]
			if rule.Public(&p.Placement) && committedBeforeJobs && noEarlierOneFollows {
				anchors[tile] = anchor{version: p.version, atMs: p.AtMs}
				delete(searching, tile)
			}
		}
	}
	return anchors, nil
}

// earliestFromEachSegment returns, for each segment, the earliest time in it and in all that follow.
// The last element is the earliest time of the tail.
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

// lastPlacements returns the last placement in segment n of each tile that is a key of wanted, if the tile has one.
// It reads only the commits that the segment's clip points to. It returns nothing if that clip has no file.
func (b *block) lastPlacements(
	ctx context.Context, n int, wanted map[blockTile]int,
) (map[blockTile]committedPlacement, error) {
	low, high, ok := b.versionsWithTiles(n, wanted)
	if !ok {
		return nil, nil
	}
	found := map[blockTile]committedPlacement{}
	for commit, err := range store.ScanCommits(ctx, store.UpTo(b.store, high), b.id, low) {
		if err != nil {
			return nil, fmt.Errorf("search for placements that paint over hidden ones: %w", err)
		}
		for _, p := range commit.Placements {
			tile := blockTileOf(p.Point())
			if _, isWanted := wanted[tile]; isWanted {
				found[tile] = committedPlacement{Placement: p, version: commit.Version}
			}
		}
		if commit.Version == high {
			break
		}
	}
	return found, nil
}

// versionsWithTiles returns a range of commits that has all placements of the wanted tiles in segment n.
// Both ends are included. ok is false if there are no such placements, or if the segment's clip has no file.
func (b *block) versionsWithTiles(n int, wanted map[blockTile]int) (low, high uint64, ok bool) {
	content, ok := b.files.read(b.clipFile(n, b.segments[n]))
	if !ok {
		return 0, 0, false
	}
	saved := clip{bytes: content}
	var positions []int64 // of the wanted placements among all
	var count int64
	for tile := range saved.tiles {
		if _, isWanted := wanted[tile]; isWanted {
			positions = append(positions, count)
		}
		count++
	}
	if len(positions) == 0 {
		return 0, 0, false
	}

	// A clip has no versions. But each commit has at least one placement. So a placement that is k positions
	// from an end of the segment is at most k commits from that end.
	firstVersion := int64(b.checkpointVersion(n)) + 1
	lastVersion := int64(b.segments[n].Version)
	afterFirstWanted := count - 1 - positions[0]
	beforeLastWanted := positions[len(positions)-1]
	low = uint64(max(firstVersion, lastVersion-afterFirstWanted))
	high = uint64(min(lastVersion, firstVersion+beforeLastWanted))
	return low, high, true
}
