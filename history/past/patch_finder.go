package past

import (
	"cmp"
	"context"
	"math"
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/history"
	"github.com/placed-board/placed/history/internal/journal"
	"github.com/placed-board/placed/store"
)

// patchFinder finds the patches of one tile from some time on. It gets the tile's placements backwards, from the last in the journal
// or from an anchor.
//
// A tile shows its last placement in journal order whose time has come. So going back, a placement matters only
// until the earliest time among those that follow it.
type patchFinder struct {
	rule   *history.Rule
	at     board.Point
	fromMs int64
	found  patches

	actualMs int64 // from this time on, the placements so far decide what the tile really showed
	publicMs int64 // the same for what the public sees; never earlier than actualMs
}

func newPatchFinder(rule *history.Rule, at board.Point, fromMs int64) *patchFinder {
	return &patchFinder{rule: rule, at: at, fromMs: fromMs, actualMs: math.MaxInt64, publicMs: math.MaxInt64}
}

// done reports whether earlier placements make no difference.
func (f *patchFinder) done() bool { return f.publicMs <= f.fromMs }

func (f *patchFinder) add(p *board.Placement) {
	if f.rule.Public(p) {
		f.addPublic(p.AtMs, p.Colour)
	} else {
		f.addHidden(p.AtMs, p.Colour)
	}
}

func (f *patchFinder) addPublic(atMs int64, colour board.Colour) {
	if hiddenMs := max(atMs, f.actualMs, f.fromMs); hiddenMs < f.publicMs {
		f.found = append(f.found, patch{FromMs: hiddenMs, ToMs: f.publicMs, Tile: blockTileOf(f.at), Colour: colour})
	}
	f.actualMs, f.publicMs = min(f.actualMs, atMs), min(f.publicMs, atMs)
}

func (f *patchFinder) addHidden(atMs int64, colour board.Colour) {
	// A clear writes no record for a tile that has colour 0. It must still clear what the public sees there.
	if colour == 0 {
		if clearMs := f.rule.NextClearMs(f.at, atMs); clearMs < f.actualMs {
			f.addPublic(clearMs, 0)
		}
	}
	f.actualMs = min(f.actualMs, atMs)
}

// finish stands in for all earlier placements. It gets the actual block at a time before fromMs, and the tile's patch then, if any.
func (f *patchFinder) finish(actual *blockChunks, patched *patch, atMs int64) {
	var colour board.Colour
	if tile := blockTileOf(f.at); actual[tile.chunk()] != nil {
		colour = actual[tile.chunk()].Tiles[tile.tile()]
	}
	if patched != nil {
		f.addHidden(atMs, colour)
		colour = patched.Colour
	}
	f.addPublic(atMs, colour)
}

// recompute replaces the patches of stale tiles. It reads only the histories of those tiles.
func (b *block) recompute(ctx context.Context, rule *history.Rule, list patches, stale staleTiles) (patches, error) {
	finders, fromMs := map[blockTile]*patchFinder{}, int64(math.MaxInt64)
	for tile, changed := range stale {
		finders[tile] = newPatchFinder(rule, tile.point(b.id), changed.firstMs)
		fromMs = min(fromMs, changed.firstMs)
	}
	anchors, err := b.findAnchors(ctx, rule, stale)
	if err == nil {
		err = b.readHistories(ctx, finders, anchors, b.versionBefore(fromMs))
	}
	if err != nil {
		return nil, err
	}
	var before *blockChunks // the walk has stopped at a checkpoint; this picture and the old patches say what came earlier
	var found patches
	for tile, f := range finders {
		if !f.done() && before == nil {
			if before, err = b.at(ctx, fromMs-1); err != nil {
				return nil, err
			}
		}
		if !f.done() {
			f.finish(before, list.find(tile, fromMs-1), fromMs-1)
		}
		keepFromMs := int64(math.MaxInt64)
		if a, ok := anchors[tile]; ok {
			keepFromMs = a.atMs
		}
		list.end(tile, f.fromMs, keepFromMs)
		found = append(found, f.found...)
	}
	list = append(list, found...)
	slices.SortFunc(list, func(a, b patch) int { return cmp.Compare(a.Tile, b.Tile) })
	return list, nil
}

// readHistories gives each finder the placements of its tile, from its anchor or else from the newest one.
// It goes back until the finder is done, or has got all after a version.
func (b *block) readHistories(ctx context.Context, finders map[blockTile]*patchFinder, anchors map[blockTile]anchor, after uint64) (err error) {
	var state *store.BlockState
	if len(anchors) < len(finders) {
		if state, _, err = store.ReplayBlock(ctx, b.store, b.id); err != nil {
			return err
		}
	}
	newest := map[board.Point]uint64{}
	for tile := range finders {
		version := anchors[tile].version
		if version == 0 {
			version = newestVersion(state, tile)
		}
		if version > after {
			newest[tile.point(b.id)] = version
		}
	}
	return journal.WalkTiles(ctx, b.store, b.id, newest, func(p *board.Placement, version uint64) bool {
		finder := finders[blockTileOf(p.Point())]
		if version <= b.tail.Version { // clips do not have later commits yet
			finder.add(p)
		}
		return !finder.done() && p.PreviousVersion > after
	})
}
