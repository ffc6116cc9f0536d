package jobplan

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/history"
	"github.com/placed-board/placed/history/internal/journal"
	"github.com/placed-board/placed/store"
)

// Bounds of planning a rollback.
const (
	// rollbackUserPage is how many placements of a user's history are read at once. After a failure, the next plan resumes
	// after the last complete page.
	rollbackUserPage = 64
)

// Rollback computes which tiles a rollback or an undo has to write: those that the job affects and that show the wrong
// colour (see Rule). A rollback affects the tiles that have a placement within its rectangle, users and time range.
// An undo affects the tiles of the job that it undoes.
//
// Cost: a rollback of given users reads each of their placements since SinceMs. A rollback of all users reads the
// commits that touched the rectangle since then. Both follow each tile's history back to the placement that it will
// show.
type Rollback struct {
	job       *store.Job                 // the original rollback, clear or stamp, found through any chain of undos; nil if unknown
	undoneJob uint64                     // for an undo, the number of the job whose writes it reverts
	unread    []userWalk                 // users whose placements are not read yet
	tiles     map[board.ChunkID]*tileSet // where the job's users have placed; nil if the job lists no users
	adding    sync.Mutex                 // guards tiles while users are read
}

// tileSet is a set of tiles of a chunk, a bit for each.
type tileSet [(board.ChunkTiles + 63) / 64]uint64

func (s *tileSet) contains(tile int) bool { return s != nil && s[tile/64]&(1<<(tile%64)) != 0 }

// userWalk is a walk through a user's history, from the newest placement back.
type userWalk struct {
	user    board.UserID
	started bool
	done    bool
	next    board.HistoryCursor
}

// NewRollback returns a planner for the job with the given number.
func NewRollback(jobs []store.Job, number uint64) *Rollback {
	r := &Rollback{job: history.OriginalJob(jobs, number)}
	if i := slices.IndexFunc(jobs, func(j store.Job) bool { return j.Number == number }); i >= 0 {
		r.undoneJob = jobs[i].Undoes
		if SharesPlan(jobs, &jobs[i]) {
			r.job = sharedSelection(jobs, jobs[i].Bulk)
		}
	}
	if r.job != nil && len(r.job.Users) > 0 {
		r.tiles = map[board.ChunkID]*tileSet{}
		for _, user := range r.job.Users {
			r.unread = append(r.unread, userWalk{user: user})
		}
	}
	return r
}

// Plan returns the changes that the job still has to write in rect, sorted by chunk and tile. It needs all jobs of the
// board, including later ones. It can be retried after an error.
func (r *Rollback) Plan(ctx context.Context, st history.Reader, jobs []store.Job, rect board.Rect) ([]store.Change, error) {
	if r.job == nil || !r.job.Rect.Overlaps(rect) {
		return nil, nil
	}
	if err := r.readUsers(ctx, st); err != nil {
		return nil, fmt.Errorf("history: plan a rollback: %w", err)
	}
	rect = rect.Intersect(r.job.Rect)
	blocks, err := r.blocks(ctx, st, rect)
	if err != nil {
		return nil, fmt.Errorf("history: plan a rollback: list blocks: %w", err)
	}
	if len(blocks) == 0 {
		return nil, nil
	}
	rule := history.NewRuleWithin(jobs, rect)
	var changes []store.Change
	for _, b := range blocks {
		tiles, err := r.affected(ctx, st, b, rect, rule)
		if err == nil {
			w := tileWalk{tiles: tiles, rule: rule, reverts: r.reverts, changes: changes}
			err = w.read(ctx, st, b)
			changes = w.changes
		}
		if err != nil {
			return nil, fmt.Errorf("history: plan a rollback: %v: %w", store.Block(b), err)
		}
	}
	slices.SortFunc(changes, func(a, b store.Change) int {
		return cmp.Or(cmp.Compare(a.At.Chunk(), b.At.Chunk()), cmp.Compare(a.At.Tile(), b.At.Tile()))
	})
	return changes, nil
}

// readUsers finds the tiles that the job's users placed in its time range. A user's last placement may not be in a
// journal yet, so it also reads the user's row.
func (r *Rollback) readUsers(ctx context.Context, st history.Reader) error {
	err := journal.ForUsers(len(r.unread), func(i int) error { return r.readUser(ctx, st, &r.unread[i]) })
	r.unread = slices.DeleteFunc(r.unread, func(w userWalk) bool { return w.done })
	return err
}

func (r *Rollback) readUser(ctx context.Context, st history.Reader, w *userWalk) error {
	if !w.started {
		row, err := store.ReadUserRow(ctx, st, w.user)
		if err != nil {
			return fmt.Errorf("user %q: %w", w.user, err)
		}
		if row.Turn > 0 {
			r.add(row.At, row.AtMs)
		}
		w.started, w.next = true, board.NewestIn(row.LastApplied)
	}
	for !w.done {
		found, next, err := history.OfUser(ctx, st, w.user, w.next, rollbackUserPage)
		if err != nil {
			return err
		}
		for i := range found {
			r.add(found[i].Point(), found[i].AtMs)
		}
		w.next, w.done = next, next.End() || found[len(found)-1].AtMs < r.job.SinceMs // a user's timestamps never decrease
	}
	return nil
}

func (r *Rollback) add(at board.Point, atMs int64) {
	if !r.job.Covers(at, atMs) {
		return
	}
	r.adding.Lock()
	defer r.adding.Unlock()
	tiles := r.tiles[at.Chunk()]
	if tiles == nil {
		tiles = new(tileSet)
		r.tiles[at.Chunk()] = tiles
	}
	tiles[at.Tile()/64] |= 1 << (at.Tile() % 64)
}

// blocks returns the blocks in which the job may change tiles of a rectangle.
func (r *Rollback) blocks(ctx context.Context, st history.Reader, rect board.Rect) ([]board.BlockID, error) {
	if r.tiles == nil { // a job for all users
		all, err := st.Blocks(ctx)
		return slices.DeleteFunc(all, func(b board.BlockID) bool { return !b.Rect().Overlaps(rect) }), err
	}
	var blocks []board.BlockID
	for chunk := range r.tiles {
		if chunk.Rect().Overlaps(rect) {
			blocks = append(blocks, chunk.Block())
		}
	}
	slices.Sort(blocks)
	return slices.Compact(blocks), nil
}

// affected returns the tiles of a block within a rectangle that the job may have to change.
func (r *Rollback) affected(ctx context.Context, st history.Reader, b board.BlockID, rect board.Rect, rule *history.Rule) (map[board.Point]*tile, error) {
	state, _, err := store.ReplayBlock(ctx, st, b)
	if err != nil {
		return nil, err
	}
	from, includeBlank := uint64(0), false // only a job for all users needs these
	if r.tiles == nil {
		sinceMs := r.job.SinceMs
		if r.job.Paints() {
			sinceMs = r.job.AtMs
		}
		if from, err = journal.SeekTime(ctx, st, b, sinceMs); err != nil {
			return nil, err
		}
		// A clear writes no record for a tile that has colour 0 already. So reverting a clear must check those tiles too.
		includeBlank = r.job.Clears || rule.ClearsWithin(r.job)
	}
	tiles := map[board.Point]*tile{}
	for chunkIndex, chunk := range state.Chunks {
		if chunk == nil {
			continue
		}
		id := b.Chunk(chunkIndex)
		placed := r.tiles[id]
		for i, version := range chunk.Versions.Placed() {
			affected := placed.contains(i)
			if r.tiles == nil {
				affected = version >= from || includeBlank && chunk.Tiles[i] == 0
			}
			if p := id.Point(i); affected && rect.Contains(p) {
				tiles[p] = &tile{shown: chunk.Tiles[i], version: version}
			}
		}
	}
	return tiles, nil
}

// reverts reports whether the job selects a placement, or undoes the job that wrote it.
func (r *Rollback) reverts(p *board.Placement) bool {
	switch {
	case r.undoneJob != 0:
		return p.JobNumber() == r.undoneJob && !history.InUserHistory(p)
	case p.Kind == board.KindRollback || !r.job.Covers(p.Point(), p.AtMs):
		return false
	}
	return len(r.job.Users) == 0 || history.InUserHistory(p) && slices.Contains(r.job.Users, p.User)
}
