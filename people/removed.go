package people

import (
	"math"
	"slices"

	"github.com/placed-board/placed/board"
)

// A removal also hides the groups, templates and reports that its users have made. Nothing stores that: readers ask
// Removed. So an undo brings them back, and neither a crash nor a restore can leave a removal half applied.

// removedIndex finds the bulk actions that hide something of a user.
type removedIndex struct {
	all      []*hidingAction // oldest first
	byUser   map[board.UserID][]*hidingAction
	revision uint64 // the sum of all actions' changes
}

// hidingAction is a part of a removal, or the undo of a moderator who has decided about groups.
type hidingAction struct {
	*board.BulkAction
	// endMs is when the removal was finished. Its bans are written by then, so it covers nothing that is made later.
	endMs   int64
	undone  bool
	changes uint64 // how often it has been stored, finished, undone or redone
}

// unfinishedMs is the endMs of an action that is not finished.
const unfinishedMs = math.MaxInt64

// indexRemoved updates the index after a moderation event.
func (reg *Registry) indexRemoved(e *event) {
	index := &reg.bulk.removed
	switch {
	case e.Kind == kindBulkFinished:
		for _, a := range index.all {
			endMs := max(a.AtMs, e.AtMs)
			if a.AtMs <= e.ThroughMs && endMs < a.endMs { // the earliest end counts; see CarryRemovalEnds
				a.endMs = endMs
				index.count(a)
			}
		}
	case e.Bulk == nil:
	case e.Bulk.Kind == board.BulkRemoval:
		index.add(e.Bulk, e.Bulk.Users)
	default:
		undos := undosInEffect(reg.bulk.actions)
		for _, a := range index.all {
			if undone := undos.reversing(a.ID, a.By, a.AtMs) != nil; undone != a.undone {
				a.undone = undone
				index.count(a)
			}
		}
	}
}

func (index *removedIndex) add(action *board.BulkAction, users []board.UserID) {
	a := &hidingAction{BulkAction: action, endMs: unfinishedMs}
	index.all = append(index.all, a)
	index.count(a)
	if index.byUser == nil {
		index.byUser = map[board.UserID][]*hidingAction{}
	}
	for _, user := range users {
		index.byUser[user] = append(index.byUser[user], a)
	}
}

func (index *removedIndex) count(a *hidingAction) {
	a.changes++
	index.revision++
}

// removes reports whether the action hides what one of its users made at a time.
func (a *hidingAction) removes(madeAtMs int64) bool {
	return a.Kind == board.BulkRemoval && !a.undone && a.Scope.SinceMs <= madeAtMs && madeAtMs <= a.endMs
}

// removed is Service.Removed.
func (reg *Registry) removed(user board.UserID, madeAtMs int64) bool {
	return slices.ContainsFunc(reg.bulk.removed.byUser[user], func(a *hidingAction) bool { return a.removes(madeAtMs) })
}

// Removed reports whether a removal in effect hides what a user made at a Unix time in milliseconds. A removal covers
// the time from the start of its period until it is finished, whatever its area. So a user whose ban is over starts afresh.
func (s *Service) Removed(user board.UserID, madeAtMs int64) bool {
	return read(s, func(reg *Registry) bool { return reg.removed(user, madeAtMs) })
}
