package history

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"sync"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// Rule says which placements are public after some jobs. Rollbacks and all public readers use it, so they agree.
// A Rule is immutable.
//
// A tile shows its newest public placement, or colour 0 if it has none.
//   - A job is active unless an active undo names it. So an undo can be undone.
//   - A user's placement is public unless an active rollback selects it by rectangle, users and time.
//     The same holds for an imported placement.
//   - An active clear is a public placement of colour 0 on every tile of its rectangle, unless an active rollback
//     of everybody's placements selects it. On each tile, the clear takes effect at its journal record.
//     A tile that already had colour 0 has no such record, so there it takes effect at the job's start.
//     That only orders it among the tile's placements. A rollback always selects it by the job's start.
//   - A stamp is like a clear, with colours. It has a record on every tile that it covers, once that tile has opened.
//   - What rollbacks and undos write is not public. These writes only make the board show what this rule says.
//   - The rule may lack a job, such as one that is newer than the rule. What that job has written is public,
//     unless an active rollback of everybody's placements selects it.
//
// So the order of rollbacks makes no difference. A placement that two rollbacks select returns when both are undone.
type Rule struct {
	jobs    []store.Job     // all, oldest first
	known   map[uint64]bool // the numbers of the jobs that overlap the rule's rectangle
	lastEnd *store.Job      // the job that ended the previous event; nil during the first event
	origins func() []Origin // returns originsOf(jobs), which it computes once

	// The active jobs.
	clears          map[uint64]*store.Job         // by number
	stamps          map[uint64]*store.Job         // by number
	rollbacksOfAll  []*store.Job                  // those that select everybody's placements
	rollbacksOfUser map[board.UserID][]*store.Job // those that name users, by user
}

const (
	// Never is later than all times. It stands for the time of something that has not happened.
	Never int64 = math.MaxInt64

	// noUser is the author of what a job writes. Only a rollback of everybody's placements selects that.
	noUser board.UserID = ""
)

// NewRule returns the rule after these jobs, which are given oldest first.
func NewRule(jobs []store.Job) *Rule { return NewRuleWithin(jobs, board.Everywhere()) }

// NewRuleWithin is like NewRule, but the rule is valid only for the tiles of a rectangle.
func NewRuleWithin(jobs []store.Job, rect board.Rect) *Rule {
	r := &Rule{
		jobs:            jobs,
		known:           map[uint64]bool{},
		origins:         sync.OnceValue(func() []Origin { return originsOf(jobs) }),
		clears:          map[uint64]*store.Job{},
		stamps:          map[uint64]*store.Job{},
		rollbacksOfUser: map[board.UserID][]*store.Job{},
	}
	undos := indexUndos(jobs)
	for i := range jobs {
		job := &jobs[i]
		if job.EndsEvent != 0 {
			r.lastEnd = job
		}
		if !job.Rect.Overlaps(rect) {
			continue
		}
		r.known[job.Number] = true
		if job.Undoes == 0 && undos.isActive(job) {
			r.addActive(job)
		}
	}
	return r
}

// addActive adds an active clear, stamp or rollback.
func (r *Rule) addActive(job *store.Job) {
	switch {
	case job.Clears:
		r.clears[job.Number] = job
	case job.Stamp != "":
		r.stamps[job.Number] = job
	case len(job.Users) == 0:
		r.rollbacksOfAll = append(r.rollbacksOfAll, job)
	default:
		for _, user := range job.Users {
			r.rollbacksOfUser[user] = append(r.rollbacksOfUser[user], job)
		}
	}
}

// Within returns a copy that is valid only for the tiles of a rectangle, and faster there.
func (r *Rule) Within(rect board.Rect) *Rule {
	outside := func(job *store.Job) bool { return !job.Rect.Overlaps(rect) }
	part := *r
	part.rollbacksOfAll = slices.DeleteFunc(slices.Clone(r.rollbacksOfAll), outside)
	part.clears = maps.Clone(r.clears)
	maps.DeleteFunc(part.clears, func(_ uint64, job *store.Job) bool { return outside(job) })
	return &part
}

// Jobs returns all jobs, oldest first. The caller must not change them.
func (r *Rule) Jobs() []store.Job { return r.jobs }

// Knows reports whether the rule includes the job with a number.
func (r *Rule) Knows(number uint64) bool { return r.known[number] }

// ChangedSince returns the rollbacks, clears and stamps that were started or undone after an older rule.
func (r *Rule) ChangedSince(older *Rule) []*store.Job {
	var changed []*store.Job
	for i := range r.jobs {
		number := r.jobs[i].Number
		if older.Knows(number) {
			continue
		}
		if original := OriginalJob(r.jobs, number); original != nil {
			changed = append(changed, original)
		}
	}
	return changed
}

// Version returns a number that grows with each change of the rule.
// It is the same on all nodes, because jobs are never deleted.
func (r *Rule) Version() int { return len(r.jobs) }

// Public reports whether everybody may see a placement.
func (r *Rule) Public(p *board.Placement) bool {
	if InUserHistory(p) {
		return !r.RolledBack(p.User, p.Point(), p.AtMs)
	}
	if !r.Knows(p.JobNumber()) {
		return !r.RolledBack(noUser, p.Point(), p.AtMs)
	}
	job := r.activeClearOrStamp(p.JobNumber())
	return job != nil && !r.RolledBack(noUser, p.Point(), job.AtMs)
}

// activeClearOrStamp returns the job with a number if it is an active clear or stamp. Otherwise it returns nil.
func (r *Rule) activeClearOrStamp(number uint64) *store.Job {
	return cmp.Or(r.clears[number], r.stamps[number])
}

// RolledBack reports whether an active rollback selects what a user placed on a tile at a time.
func (r *Rule) RolledBack(user board.UserID, at board.Point, atMs int64) bool {
	covers := func(job *store.Job) bool { return job.Covers(at, atMs) }
	return slices.ContainsFunc(r.rollbacksOfAll, covers) || slices.ContainsFunc(r.rollbacksOfUser[user], covers)
}

// Cleared reports whether a tile was cleared at or after atMs, by a clear that was neither undone nor rolled back.
func (r *Rule) Cleared(at board.Point, atMs int64) bool {
	return r.NextClearMs(at, atMs) != Never
}

// Removed reports whether a tile of a stamp was rolled back, or cleared after the stamp.
func (r *Rule) Removed(stamp *store.Job, at board.Point) bool {
	return r.RolledBack(noUser, at, stamp.AtMs) || r.Cleared(at, stamp.AtMs)
}

// NextClearMs returns when a tile was first cleared at or after atMs, or Never.
// It ignores the clears that were undone or rolled back.
func (r *Rule) NextClearMs(at board.Point, atMs int64) int64 {
	firstMs := Never
	for _, job := range r.clears {
		if job.AtMs >= atMs && r.clearsTile(job, at) {
			firstMs = min(firstMs, job.AtMs)
		}
	}
	return firstMs
}

// LastClear returns when a tile was last cleared. It ignores the clears that were undone or rolled back.
// ok is false if that leaves none.
func (r *Rule) LastClear(at board.Point) (atMs int64, ok bool) {
	for _, job := range r.clears {
		if r.clearsTile(job, at) {
			atMs = max(atMs, job.AtMs)
			ok = true
		}
	}
	return atMs, ok
}

// clearsTile reports whether a clear covers a tile, and was not rolled back there.
func (r *Rule) clearsTile(job *store.Job, at board.Point) bool {
	return job.Rect.Contains(at) && !r.RolledBack(noUser, at, job.AtMs)
}

// HasClearBetween reports whether an active clear began in a period. Both ends are included.
func (r *Rule) HasClearBetween(firstMs, lastMs int64) bool {
	for _, job := range r.clears {
		if firstMs <= job.AtMs && job.AtMs <= lastMs {
			return true
		}
	}
	return false
}
