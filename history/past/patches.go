package past

import (
	"context"
	"fmt"
	"math"
	"slices"
	"sort"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/history"
	"github.com/placed-board/placed/store"
)

// patch gives a tile's public colour for a period in which the tile really showed a hidden placement.
// Clips show the board as it was, and patches turn that into the public past.
type patch struct {
	FromMs, ToMs int64 // ToMs is not included. It is math.MaxInt64 until a public placement follows
	Tile         blockTile
	Colour       board.Colour
}

func (p *patch) includes(atMs int64) bool { return p.FromMs <= atMs && atMs < p.ToMs }

// patches are sorted by tile. Those of one tile do not overlap.
type patches []patch

func (all patches) of(tile blockTile) patches {
	first := sort.Search(len(all), func(i int) bool { return all[i].Tile >= tile })
	end := sort.Search(len(all), func(i int) bool { return all[i].Tile > tile })
	return all[first:end]
}

// find returns a tile's patch at a time, or nil.
func (all patches) find(tile blockTile, atMs int64) *patch {
	own := all.of(tile)
	for i := range own {
		if own[i].includes(atMs) {
			return &own[i]
		}
	}
	return nil
}

// end ends a tile's patches at a time. Those that began later become empty, unless they began at keepFromMs or later.
func (all patches) end(tile blockTile, atMs, keepFromMs int64) {
	own := all.of(tile)
	for i := range own {
		if own[i].FromMs < keepFromMs {
			own[i].ToMs = min(own[i].ToMs, atMs)
		}
	}
}

// blockPatches are the patches of a block, and what they were derived from.
type blockPatches struct {
	List    patches
	Version uint64         // of the block's last commit that they reflect
	Jobs    int            // how many of the board's jobs they reflect
	Origin  history.Origin // of those jobs
}

// staleTiles are the tiles whose patches must be computed again.
type staleTiles map[blockTile]staleTile

// staleTile has the times of the first and the last placement of a tile that may have become hidden or public.
type staleTile struct {
	firstMs, lastMs int64
	jobMs           int64 // the start of the earliest job that has changed them, if lastMs is known
}

func (s staleTiles) merge(tile blockTile, more staleTile) {
	if known, ok := s[tile]; ok {
		more = staleTile{min(more.firstMs, known.firstMs), max(more.lastMs, known.lastMs), min(more.jobMs, known.jobMs)}
	}
	s[tile] = more
}

// add notes that all placements from some time on may have changed.
func (s staleTiles) add(tile blockTile, fromMs int64) {
	s.merge(tile, staleTile{firstMs: fromMs, lastMs: math.MaxInt64})
}

// publicAt is like at, without what the rule hides. The sequences stay those of the actual board.
func (b *block) publicAt(ctx context.Context, affected *affectedCache, atMs int64) (*blockChunks, error) {
	if err := b.updatePatches(ctx, affected); err != nil {
		return nil, err
	}
	chunks, err := b.at(ctx, atMs)
	if err != nil {
		return nil, err
	}
	for _, p := range b.patches.List {
		if chunk := chunks[p.Tile.chunk()]; chunk != nil && p.includes(atMs) {
			chunk.Tiles[p.Tile.tile()] = p.Colour
		}
	}
	return chunks, nil
}

// updatePatches brings the patches up to date with the jobs, and with the commits that update has read.
// After an error they are as before.
func (b *block) updatePatches(ctx context.Context, affected *affectedCache) error {
	// The rule is read after the commits. So if it lacks a job, what that job affects is found later, and includes them.
	rule, err := affected.rules.Current(ctx)
	if err != nil {
		return err
	}
	if len(rule.Jobs()) == 0 {
		b.patches = blockPatches{} // a store that was set back may have lost all its jobs
		return nil
	}
	old := b.patches
	if old.Jobs == 0 || old.Origin != rule.Origin(old.Jobs) {
		old = blockPatches{Version: b.versionBefore(affected.completeBefore())}
	}
	if old.Jobs == len(rule.Jobs()) && old.Version == b.tail.Version {
		return nil
	}
	list, stale := slices.Clone(old.List), staleTiles{}
	if old.Version > 0 { // otherwise followCommits sees every placement
		if err := b.findStale(ctx, affected, rule, old, stale); err != nil {
			return err
		}
	}
	local := rule.Within(b.id.Rect())
	if err := b.followCommits(ctx, local, old.Version, list, stale); err != nil {
		return err
	}
	if len(stale) > 0 {
		if list, err = b.recompute(ctx, local, list, stale); err != nil {
			return fmt.Errorf("%v: %w", store.Block(b.id), err)
		}
	}
	b.patches = blockPatches{
		List:    slices.DeleteFunc(list, func(p patch) bool { return p.FromMs >= p.ToMs }),
		Version: b.tail.Version, Jobs: len(rule.Jobs()), Origin: rule.Origin(len(rule.Jobs())),
	}
	b.unsaved = b.unsaved || old.Jobs != len(rule.Jobs()) || len(stale) > 0
	return nil
}

// findStale adds the tiles that the rule's new jobs may change.
func (b *block) findStale(ctx context.Context, affected *affectedCache, rule *history.Rule, old blockPatches, stale staleTiles) error {
	var state *store.BlockState
	for i := old.Jobs; i < len(rule.Jobs()); i++ {
		job := &rule.Jobs()[i]
		if job.Undoes == 0 && !job.Rect.Overlaps(b.id.Rect()) {
			continue
		}
		s, err := affected.of(ctx, rule, job)
		if err != nil {
			return err
		}
		for _, covered := range s.Placements[b.id] {
			stale.merge(blockTileOf(covered.At), staleTile{firstMs: covered.AtMs, lastMs: covered.AtMs, jobMs: job.AtMs})
		}
		if !s.Area.Overlaps(b.id.Rect()) {
			continue
		}
		for _, p := range old.List {
			if p.ToMs >= s.FromMs && s.Area.Contains(p.Tile.point(b.id)) {
				stale.add(p.Tile, s.FromMs)
			}
		}
		if job.Undoes == 0 && job.Paints() {
			continue // it hides nothing, but a clear may end a patch
		}
		if state == nil {
			if state, _, err = store.ReplayBlock(ctx, b.store, b.id); err != nil {
				return err
			}
		}
		before := b.versionBefore(s.FromMs)
		for tile := range blockTile(board.BlockChunks * board.ChunkTiles) {
			if newestVersion(state, tile) > before && s.Area.Contains(tile.point(b.id)) {
				stale.add(tile, s.FromMs)
			}
		}
	}
	return nil
}

// newestVersion returns the commit that placed a tile last, or 0.
func newestVersion(state *store.BlockState, tile blockTile) uint64 {
	if chunk := state.Chunks[tile.chunk()]; chunk != nil {
		return chunk.Versions.At(tile.tile())
	}
	return 0
}

// followCommits applies the commits after a version to the patches, and adds the tiles that need a new patch.
func (b *block) followCommits(ctx context.Context, rule *history.Rule, after uint64, list patches, stale staleTiles) error {
	return b.eachPlacement(ctx, after, b.tail.Version, func(p *board.Placement) {
		tile := blockTileOf(p.Point())
		if rule.Public(p) {
			list.end(tile, p.AtMs, math.MaxInt64)
			return
		}
		// Most hidden placements are the writes of a rollback, on a tile whose patch already lasts.
		lasting := list.find(tile, p.AtMs)
		if lasting == nil || lasting.ToMs != math.MaxInt64 || rule.Cleared(p.Point(), p.AtMs) {
			stale.add(tile, p.AtMs)
		}
	})
}
