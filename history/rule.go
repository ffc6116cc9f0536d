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

// Rule says which placements are public after operators' jobs. Rollbacks and all public readers use it, so they agree.
//
// A tile shows its newest public placement, or colour 0 if it has none.
//   - A user's placement and an imported one are public unless an active rollback selects them by rectangle, users and time.
//   - A clear is a public placement of colour 0 on every tile of its rectangle, unless an active rollback of everybody's
//     placements selects it. On each tile, the clear takes effect at its journal record. A tile that already had
//     colour 0 has no such record, so the job's start time is used.
//   - A stamp is like a clear, with colours. It has a record on every tile that it covers.
//   - What rollbacks and undos write is not public. These writes only make the board show what this rule says.
//   - A job is active unless an active undo names it. So an undo can be undone.
//
// The order of rollbacks therefore makes no difference. A placement that two rollbacks select comes back when both are
// undone. An operator's write whose job is not known is treated like a placement. A Rule never changes.
type Rule struct {
	jobs    []store.Job                   // all, oldest first
	lastEnd *store.Job                    // the one that ended the previous event; nil during the first
	known   map[uint64]bool               // numbers of the jobs that overlap the rectangle
	clears  map[uint64]*store.Job         // the active ones, by number
	stamps  map[uint64]*store.Job         // the same for stamps
	ofAll   []*store.Job                  // the active rollbacks of everybody's placements
	ofUser  map[board.UserID][]*store.Job // the other active rollbacks, by the user they revert
	origins func() []Origin               // see originsOf
}

// everywhere contains every board.
var everywhere = board.Everywhere()

// NewRule returns the rule after these jobs, which are given oldest first.
func NewRule(jobs []store.Job) *Rule { return NewRuleWithin(jobs, everywhere) }

// NewRuleWithin returns a rule that is valid only for the tiles of a rectangle.
func NewRuleWithin(jobs []store.Job, rect board.Rect) *Rule {
	r := &Rule{jobs: jobs, known: map[uint64]bool{}, clears: map[uint64]*store.Job{}, stamps: map[uint64]*store.Job{}, ofUser: map[board.UserID][]*store.Job{}}
	r.origins = sync.OnceValue(func() []Origin { return originsOf(jobs) })
	undos := map[uint64][]*store.Job{} // by the number of the job that they name
	for i := range jobs {
		if j := &jobs[i]; j.Undoes != 0 {
			undos[j.Undoes] = append(undos[j.Undoes], j)
		}
	}
	var active func(j *store.Job) bool
	active = func(j *store.Job) bool { return !slices.ContainsFunc(undos[j.Number], active) }
	for i := range jobs {
		j := &jobs[i]
		if j.EndsEvent != 0 {
			r.lastEnd = j
		}
		if !j.Rect.Overlaps(rect) {
			continue
		}
		r.known[j.Number] = true
		switch {
		case j.Undoes != 0 || !active(j):
		case j.Clears:
			r.clears[j.Number] = j
		case j.Stamp != "":
			r.stamps[j.Number] = j
		case len(j.Users) == 0:
			r.ofAll = append(r.ofAll, j)
		default:
			for _, user := range j.Users {
				r.ofUser[user] = append(r.ofUser[user], j)
			}
		}
	}
	return r
}

// Within returns a copy that is valid only for the tiles of a rectangle, and faster there.
func (r *Rule) Within(rect board.Rect) *Rule {
	outside := func(j *store.Job) bool { return !j.Rect.Overlaps(rect) }
	part := *r
	part.ofAll = slices.DeleteFunc(slices.Clone(r.ofAll), outside)
	part.clears = maps.Clone(r.clears)
	maps.DeleteFunc(part.clears, func(_ uint64, j *store.Job) bool { return outside(j) })
	return &part
}

// Jobs returns all jobs, oldest first. The caller must not change them.
func (r *Rule) Jobs() []store.Job { return r.jobs }

// Knows reports whether the rule includes the job with a number.
func (r *Rule) Knows(number uint64) bool { return r.known[number] }

// Version returns a number that grows with each change of the rule. It is the same on all nodes, because jobs are never deleted.
func (r *Rule) Version() int { return len(r.jobs) }

// Public reports whether everybody may see a placement.
func (r *Rule) Public(p *board.Placement) bool {
	switch {
	case InUserHistory(p):
		return !r.RolledBack(p.User, p.Point(), p.AtMs)
	case !r.known[p.JobNumber()]:
		return !r.RolledBack("", p.Point(), p.AtMs)
	}
	job := r.painting(p.JobNumber())
	return job != nil && !r.RolledBack("", p.Point(), job.AtMs)
}

// painting returns the active clear or stamp with a number, or nil.
func (r *Rule) painting(number uint64) *store.Job { return cmp.Or(r.clears[number], r.stamps[number]) }

// RolledBack reports whether an active rollback selects what a user placed on a tile; the user is "" for operators'
// writes.
func (r *Rule) RolledBack(user board.UserID, at board.Point, atMs int64) bool {
	covers := func(j *store.Job) bool { return j.Covers(at, atMs) }
	return slices.ContainsFunc(r.ofAll, covers) || slices.ContainsFunc(r.ofUser[user], covers)
}

// Cleared reports whether the tile was cleared at or after atMs, by a clear that was neither undone nor rolled back.
func (r *Rule) Cleared(at board.Point, atMs int64) bool {
	return r.NextClearMs(at, atMs) != math.MaxInt64
}

// NextClearMs returns the time of the first such clear, or math.MaxInt64.
func (r *Rule) NextClearMs(at board.Point, atMs int64) int64 {
	first := int64(math.MaxInt64)
	for _, c := range r.clears {
		if c.AtMs >= atMs && c.Rect.Contains(at) && !r.RolledBack("", at, c.AtMs) {
			first = min(first, c.AtMs)
		}
	}
	return first
}

// LastClear returns when the newest clear of a tile began that was neither undone nor rolled back.
// ok is false if there is none.
func (r *Rule) LastClear(at board.Point) (atMs int64, ok bool) {
	for _, c := range r.clears {
		if c.Rect.Contains(at) && !r.RolledBack("", at, c.AtMs) {
			atMs, ok = max(atMs, c.AtMs), true
		}
	}
	return atMs, ok
}

// ClearsWithin reports whether an active clear began within j's time range.
func (r *Rule) ClearsWithin(j *store.Job) bool {
	for _, c := range r.clears {
		if c.AtMs >= j.SinceMs && c.AtMs <= j.EndMs() {
			return true
		}
	}
	return false
}

// OriginalJob returns the rollback, clear or stamp at the start of a chain of undos, or nil if a job of the chain is missing.
func OriginalJob(jobs []store.Job, number uint64) *store.Job {
	for {
		i := slices.IndexFunc(jobs, func(j store.Job) bool { return j.Number == number })
		if i < 0 {
			return nil
		}
		if number = jobs[i].Undoes; number == 0 {
			return &jobs[i]
		}
	}
}
