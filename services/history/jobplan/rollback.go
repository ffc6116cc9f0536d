package jobplan

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/services/history"
	"github.com/placed-board/placed/services/history/internal/journal"
	"github.com/placed-board/placed/store"
)

// Rollback plans a rollback or an undo. It finds the tiles that the job affects, and keeps those with the wrong colour.
// A rollback affects the tiles that have a placement within its rectangle, users and period.
// An undo affects the tiles of the job that it undoes.
//
// Cost: a rollback of some users reads each of their placements since the job's SinceMs.
// A rollback of all users reads the commits that have touched the rectangle since then.
// Both follow each tile's history back to the placement that it will show.
type Rollback struct {
	job       *store.Job // selects the tiles: the history.OriginalJob, or nil if that is missing
	undoneJob uint64     // for an undo: the number of the job that it undoes
	users     *userTiles // nil if the job names no users
}

// NewRollback returns the planner of the rollback or undo with a number.
func NewRollback(jobs []store.Job, number uint64) *Rollback {
	r := &Rollback{job: history.OriginalJob(jobs, number)}
	if job := findJob(jobs, number); job != nil {
		r.undoneJob = job.Undoes
		if SharesPlan(jobs, job) { // plan for the whole bulk action
			r.job = mergeBulk(jobs, job.Bulk)
		}
	}
	if r.job != nil && r.namesUsers() {
		r.users = newUserTiles(r.job)
	}
	return r
}

// namesUsers reports whether the job selects the placements of some users, and not everybody's.
func (r *Rollback) namesUsers() bool { return len(r.job.Users) > 0 }

// Plan returns the changes that the job still has to write in a rectangle, sorted by chunk and tile.
// It needs all jobs of the board, including later ones. It can be called again after an error.
func (r *Rollback) Plan(
	ctx context.Context, st history.Reader, jobs []store.Job, rect board.Rect,
) ([]store.Change, error) {
	if r.job == nil || !r.job.Rect.Overlaps(rect) {
		return nil, nil
	}
	if r.namesUsers() {
		if err := r.users.read(ctx, st); err != nil {
			return nil, fmt.Errorf("history: plan a rollback: %w", err)
		}
	}
	rect = rect.Intersect(r.job.Rect)
	blocks, err := r.affectedBlocks(ctx, st, rect)
	if err != nil {
		return nil, fmt.Errorf("history: plan a rollback: list blocks: %w", err)
	}
	if len(blocks) == 0 {
		return nil, nil
	}
	rule := history.NewRuleWithin(jobs, rect)
	var changes []store.Change
	for _, block := range blocks {
		worker.Yield()
		inBlock, err := r.planBlock(ctx, st, block, rect, rule)
		if err != nil {
			return nil, fmt.Errorf("history: plan a rollback: %v: %w", store.Block(block), err)
		}
		changes = append(changes, inBlock...)
	}
	slices.SortFunc(changes, func(a, b store.Change) int {
		return cmp.Or(cmp.Compare(a.At.Chunk(), b.At.Chunk()), cmp.Compare(a.At.Tile(), b.At.Tile()))
	})
	return changes, nil
}

// affectedBlocks returns the blocks in which the job may change tiles of a rectangle.
func (r *Rollback) affectedBlocks(ctx context.Context, st history.Reader, rect board.Rect) ([]board.BlockID, error) {
	if r.namesUsers() {
		return r.users.blocks(rect), nil
	}
	blocks, err := st.Blocks(ctx)
	outside := func(block board.BlockID) bool { return !block.Rect().Overlaps(rect) }
	return slices.DeleteFunc(blocks, outside), err
}

// planBlock returns the changes that lie in a block and a rectangle.
func (r *Rollback) planBlock(
	ctx context.Context, st history.Reader, block board.BlockID, rect board.Rect, rule *history.Rule,
) ([]store.Change, error) {
	state, _, err := store.ReplayBlock(ctx, st, block)
	if err != nil {
		return nil, err
	}
	affects, err := r.newTileFilter(ctx, st, block, rule)
	if err != nil {
		return nil, err
	}
	search := colourSearch{rule: rule, reverts: r.reverts, tiles: map[board.Point]*tile{}}
	for i, chunk := range state.Chunks {
		if chunk == nil {
			continue
		}
		for index, version := range chunk.Versions.Placed() {
			at := block.Chunk(i).Point(index)
			shown := chunk.Tiles[index]
			if rect.Contains(at) && affects(at, shown, version) {
				search.tiles[at] = &tile{shown: shown, version: version}
			}
		}
	}
	return search.run(ctx, st, block)
}

// tileFilter reports whether a job affects a tile. version is that of the commit with the tile's newest placement.
type tileFilter func(at board.Point, shown board.Colour, version uint64) bool

// newTileFilter returns the job's filter for the tiles of a block.
func (r *Rollback) newTileFilter(
	ctx context.Context, st history.Reader, block board.BlockID, rule *history.Rule,
) (tileFilter, error) {
	if r.namesUsers() {
		return func(at board.Point, _ board.Colour, _ uint64) bool { return r.users.contains(at) }, nil
	}
	sinceMs := r.job.SinceMs
	if r.job.Paints() {
		sinceMs = r.job.AtMs
	}
	firstVersion, err := journal.SeekTime(ctx, st, block, sinceMs)
	if err != nil {
		return nil, err
	}
	// A clear writes no record for a tile that has colour 0 already. So reverting a clear must check those tiles too.
	revertsClear := r.job.Clears || rule.HasClearBetween(r.job.SinceMs, r.job.EndMs())
	return func(_ board.Point, shown board.Colour, version uint64) bool {
		return version >= firstVersion || (revertsClear && shown == 0)
	}, nil
}

// reverts reports whether the job selects a placement, or undoes the job that wrote it.
func (r *Rollback) reverts(p *board.Placement) bool {
	if r.undoneJob != 0 {
		return !history.InUserHistory(p) && p.JobNumber() == r.undoneJob
	}
	if p.Kind == board.KindRollback || !r.job.Covers(p.Point(), p.AtMs) {
		return false
	}
	if !r.namesUsers() {
		return true
	}
	return history.InUserHistory(p) && slices.Contains(r.job.Users, p.User)
}
