package replay

import (
	"cmp"
	"context"
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/history"
	"github.com/placed-board/placed/services/history/internal/journal"
)

// recompute replaces the patches of the stale tiles in a list. It reads only the histories of those tiles.
func (b *block) recompute(ctx context.Context, rule *history.Rule, list patches, stale staleTiles) (patches, error) {
	finders := map[blockTile]*patchFinder{}
	earliestMs := history.Never
	for tile, changed := range stale {
		finders[tile] = newPatchFinder(rule, tile.point(b.id), changed.firstMs)
		earliestMs = min(earliestMs, changed.firstMs)
	}
	anchors, err := b.findAnchors(ctx, rule, stale)
	if err != nil {
		return nil, err
	}
	if err := b.readHistories(ctx, finders, anchors, b.versionBefore(earliestMs)); err != nil {
		return nil, err
	}
	if err := b.finishFinders(ctx, finders, list, earliestMs-1); err != nil {
		return nil, err
	}

	var found patches
	for tile, finder := range finders {
		keepFromMs := history.Never
		if start, ok := anchors[tile]; ok {
			keepFromMs = start.atMs
		}
		list.endAt(tile, finder.fromMs, keepFromMs)
		found = append(found, finder.found...)
	}
	list = append(list, found...)
	slices.SortFunc(list, func(a, b patch) int { return cmp.Compare(a.Tile, b.Tile) })
	return list, nil
}

// readHistories gives each finder the placements of its tile, backwards from its anchor or else from the newest one.
// It stops when the finder is done, or has got all placements after a version.
func (b *block) readHistories(
	ctx context.Context, finders map[blockTile]*patchFinder, anchors map[blockTile]anchor, after uint64,
) error {
	var withoutAnchor []blockTile
	for tile := range finders {
		if _, ok := anchors[tile]; !ok {
			withoutAnchor = append(withoutAnchor, tile)
		}
	}
	versions, err := b.newestVersions(ctx, withoutAnchor)
	if err != nil {
		return err
	}
	for tile, start := range anchors {
		versions[tile] = start.version
	}
	starts := map[board.Point]uint64{}
	for tile, version := range versions {
		if version > after {
			starts[tile.point(b.id)] = version
		}
	}
	return journal.WalkTiles(ctx, b.store, b.id, starts, func(p *board.Placement, version uint64) (more bool) {
		finder := finders[blockTileOf(p.Point())]
		if version <= b.tail.Version { // the clips do not have later commits yet, so the patches must not either
			finder.add(p)
		}
		return !finder.done() && p.PreviousVersion > after
	})
}

// finishFinders tells the finders that are not done what their tiles showed at a time before all stale placements.
// The clips and the old patches know that, so the rest of the histories need not be read.
func (b *block) finishFinders(ctx context.Context, finders map[blockTile]*patchFinder, old patches, atMs int64) error {
	var actual *blockChunks // it is drawn when the first finder needs it
	for tile, finder := range finders {
		if finder.done() {
			continue
		}
		if actual == nil {
			var err error
			actual, err = b.actualAt(ctx, atMs)
			if err != nil {
				return err
			}
		}
		if patched := old.find(tile, atMs); patched != nil {
			// A patch means that a hidden placement covered a public one. The finder takes the newer one first.
			finder.addHidden(atMs, tile.colourIn(actual))
			finder.addPublic(atMs, patched.Colour)
		} else {
			finder.addPublic(atMs, tile.colourIn(actual))
		}
	}
	return nil
}

// patchFinder finds the patches of one tile from some time on. It gets the tile's placements backwards.
//
// At any time, a tile shows the last placement in journal order whose timestamp is not later.
// So a placement shows only until the earliest timestamp among those that follow it in the journal.
type patchFinder struct {
	rule   *history.Rule
	at     board.Point
	fromMs int64
	found  patches

	earliestMs       int64 // the earliest timestamp of the placements so far
	earliestPublicMs int64 // the same for the public ones among them
}

func newPatchFinder(rule *history.Rule, at board.Point, fromMs int64) *patchFinder {
	return &patchFinder{rule: rule, at: at, fromMs: fromMs, earliestMs: history.Never, earliestPublicMs: history.Never}
}

// done reports whether older placements make no difference.
func (f *patchFinder) done() bool { return f.earliestPublicMs <= f.fromMs }

// add takes the next older placement of the tile.
func (f *patchFinder) add(p *board.Placement) {
	if f.rule.Public(p) {
		f.addPublic(p.AtMs, p.Colour)
	} else {
		f.addHidden(p.AtMs, p.Colour)
	}
}

// addPublic takes a public placement. The public sees it until the next public one.
// If a hidden placement covers it before that, it needs a patch from then on.
func (f *patchFinder) addPublic(atMs int64, colour board.Colour) {
	coveredMs := max(atMs, f.earliestMs) // when the next placement covered this one
	needed := patch{
		FromMs: max(coveredMs, f.fromMs),
		ToMs:   f.earliestPublicMs,
		Tile:   blockTileOf(f.at),
		Colour: colour,
	}
	if needed.FromMs < needed.ToMs {
		f.found = append(f.found, needed)
	}
	f.earliestMs = min(f.earliestMs, atMs)
	f.earliestPublicMs = min(f.earliestPublicMs, atMs)
}

// addHidden takes a hidden placement.
func (f *patchFinder) addHidden(atMs int64, colour board.Colour) {
	// A clear writes no record for a tile that has colour 0. It must still clear what the public sees there.
	if colour == 0 {
		clearMs := f.rule.NextClearMs(f.at, atMs)
		if clearMs < f.earliestMs {
			f.addPublic(clearMs, 0)
		}
	}
	f.earliestMs = min(f.earliestMs, atMs)
}
