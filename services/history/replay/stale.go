package replay

import (
	"context"

	"github.com/placed-board/placed/services/history"
	"github.com/placed-board/placed/store"
)

// staleTiles are the tiles whose patches must be computed again.
type staleTiles map[blockTile]staleTile

// staleTile says which placements of a tile may have become hidden or public.
type staleTile struct {
	firstMs int64 // the time of the first one
	lastMs  int64 // the time of the last one; history.Never if all from firstMs on may have changed
	jobMs   int64 // the start of the earliest job that has changed them. It is unused if lastMs is history.Never
}

// markPlacement notes that a job has changed one placement of a tile.
func (s staleTiles) markPlacement(tile blockTile, atMs int64, job *store.Job) {
	s.merge(tile, staleTile{firstMs: atMs, lastMs: atMs, jobMs: job.AtMs})
}

// markFrom notes that all placements of a tile from some time on may have changed.
func (s staleTiles) markFrom(tile blockTile, fromMs int64) {
	s.merge(tile, staleTile{firstMs: fromMs, lastMs: history.Never})
}

func (s staleTiles) merge(tile blockTile, added staleTile) {
	known, ok := s[tile]
	if !ok {
		s[tile] = added
		return
	}
	s[tile] = staleTile{
		firstMs: min(known.firstMs, added.firstMs),
		lastMs:  max(known.lastMs, added.lastMs),
		jobMs:   min(known.jobMs, added.jobMs),
	}
}

// markNewJobs adds to stale the tiles that a rule's jobs may change, if the old patches do not reflect those jobs yet.
func (b *block) markNewJobs(
	ctx context.Context, cache *affectedCache, rule *history.Rule, old blockPatches, stale staleTiles,
) error {
	var state *store.BlockState // it is read when the first job needs it
	for i := old.Jobs; i < len(rule.Jobs()); i++ {
		job := &rule.Jobs()[i]
		isUndo := job.Undoes != 0 // it affects what its original job did, which affectedBy looks up
		if !isUndo && !job.Rect.Overlaps(b.id.Rect()) {
			continue
		}
		affected, err := cache.affectedBy(ctx, rule, job)
		if err != nil {
			return err
		}
		for _, p := range affected.Placements[b.id] {
			stale.markPlacement(blockTileOf(p.At), p.AtMs, job)
		}
		if !affected.Area.Overlaps(b.id.Rect()) {
			continue
		}
		for _, p := range old.List {
			if p.ToMs >= affected.FromMs && affected.Area.Contains(p.Tile.point(b.id)) {
				stale.markFrom(p.Tile, affected.FromMs)
			}
		}
		if !isUndo && job.Paints() {
			continue // a clear or a stamp hides nothing, so it can change only the tiles that have patches
		}

		// The job may hide placements on any tile of the area that was painted since FromMs.
		if state == nil {
			state, err = b.replay(ctx)
			if err != nil {
				return err
			}
		}
		lastUnaffected := b.versionBefore(affected.FromMs)
		for tile := range tilesInBlock {
			if tile.newestVersionIn(state) > lastUnaffected && affected.Area.Contains(tile.point(b.id)) {
				stale.markFrom(tile, affected.FromMs)
			}
		}
	}
	return nil
}
