package replay

import (
	"context"
	"fmt"
	"slices"
	"sort"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/services/history"
	"github.com/placed-board/placed/store"
)

// patch gives a tile's public colour for a period in which the tile really showed a hidden placement.
// Its fields are exported for the index file.
type patch struct {
	FromMs int64
	ToMs   int64 // not included. It is history.Never until a public placement follows
	Tile   blockTile
	Colour board.Colour
}

func (p *patch) includes(atMs int64) bool { return p.FromMs <= atMs && atMs < p.ToMs }

// patches are sorted by tile. Those of one tile do not overlap.
type patches []patch

// of returns the patches of one tile. It does not copy them.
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

// endAt ends a tile's patches at a time. Those that begin later become empty.
// It leaves those alone that begin at keepFromMs or later.
func (all patches) endAt(tile blockTile, atMs, keepFromMs int64) {
	own := all.of(tile)
	for i := range own {
		if own[i].FromMs < keepFromMs {
			own[i].ToMs = min(own[i].ToMs, atMs)
		}
	}
}

// blockPatches are the patches of a block, and what they were derived from. The index file has them too.
type blockPatches struct {
	List    patches
	Version uint64         // of the block's last commit that they reflect
	Jobs    int            // how many of the board's jobs they reflect
	Origin  history.Origin // of those jobs
}

// updatePatches brings the patches up to date with the jobs, and with the commits that the block has read.
// After an error they are as before.
func (b *block) updatePatches(ctx context.Context, affected *affectedCache) error {
	// The rule is read after the commits. If it lacks a job, a later call finds all that this job affects in them.
	rule, err := affected.rules.Current(ctx)
	if err != nil {
		return err
	}
	jobs := len(rule.Jobs())
	if jobs == 0 {
		b.patches = blockPatches{} // there may be some, if an operator has put back an older copy of the store
		return nil
	}
	old := b.patches
	if old.Jobs == 0 || old.Origin != rule.Origin(old.Jobs) {
		// Start without patches. The search for what the jobs affect covers the old commits, but may miss recent ones.
		old = blockPatches{Version: b.versionBefore(affected.completeBeforeMs())}
	}
	if old.Jobs == jobs && old.Version == b.tail.Version {
		return nil
	}

	list := slices.Clone(old.List)
	stale := staleTiles{}
	if old.Version > 0 { // otherwise followCommits sees every placement anyway
		if err := b.markNewJobs(ctx, affected, rule, old, stale); err != nil {
			return err
		}
	}
	blockRule := rule.Within(b.id.Rect())
	if err := b.followCommits(ctx, blockRule, old.Version, list, stale); err != nil {
		return err
	}
	if len(stale) > 0 {
		worker.Yield()
		list, err = b.recompute(ctx, blockRule, list, stale)
		if err != nil {
			return fmt.Errorf("%v: %w", store.Block(b.id), err)
		}
	}

	isEmpty := func(p patch) bool { return p.FromMs >= p.ToMs }
	b.patches = blockPatches{
		List:    slices.DeleteFunc(list, isEmpty),
		Version: b.tail.Version,
		Jobs:    jobs,
		Origin:  rule.Origin(jobs),
	}
	if old.Jobs != jobs || len(stale) > 0 {
		b.indexOutdated = true
	}
	return nil
}

// followCommits applies the commits after a version to a list of patches.
// A public placement ends the patches of its tile. A hidden one makes its tile stale.
func (b *block) followCommits(
	ctx context.Context, rule *history.Rule, after uint64, list patches, stale staleTiles,
) error {
	return b.eachPlacement(ctx, after, b.tail.Version, func(p *board.Placement) {
		tile := blockTileOf(p.Point())
		if rule.Public(p) {
			list.endAt(tile, p.AtMs, history.Never)
			return
		}
		// Most hidden placements are the writes of a rollback. Their tiles already have a patch without an end.
		current := list.find(tile, p.AtMs)
		alreadyPatched := current != nil && current.ToMs == history.Never
		if !alreadyPatched || rule.Cleared(p.Point(), p.AtMs) {
			stale.markFrom(tile, p.AtMs)
		}
	})
}
