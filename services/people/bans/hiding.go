package bans

import (
	"math"
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/people/internal/event"
)

// A removal also hides the groups, templates and reports that its users have made. Nothing stores that: readers ask
// Hiding. So an undo brings them back, and neither a crash nor a restore can leave a removal half applied.

// Hiding says what the bulk actions hide. It reads only memory, and is safe for concurrent use.
type Hiding struct {
	journal *event.Journal
	index   *hidingIndex // guarded by the journal's lock
}

// NewHiding returns the service. The caller applies the journal's events to the state.
func NewHiding(journal *event.Journal, state *State) *Hiding {
	return &Hiding{journal: journal, index: &state.hiding}
}

// Removed reports whether a removal in effect hides what a user made at a Unix time in milliseconds.
// A removal covers the time from the start of its period until it is finished, whatever its area.
// So a user whose ban is over starts afresh.
func (h *Hiding) Removed(user board.UserID, madeAtMs int64) bool {
	return h.anyAction(user, func(a *hidingAction) bool { return a.removes(madeAtMs) })
}

// Removed is Hiding.Removed for a caller that has the journal's lock, or runs on the journal's goroutine.
func (st *State) Removed(user board.UserID, madeAtMs int64) bool {
	return slices.ContainsFunc(st.hiding.byUser[user], func(a *hidingAction) bool { return a.removes(madeAtMs) })
}

// RemovedAfterUndo returns what Removed would return if a removal were undone.
func (h *Hiding) RemovedAfterUndo(removal string, user board.UserID, madeAtMs int64) bool {
	return h.anyAction(user, func(a *hidingAction) bool { return a.ID != removal && a.removes(madeAtMs) })
}

// RemovedSince reports whether a user is in a removal in effect that is unfinished, or has ended at or after sinceMs.
// The removal's period does not matter.
func (h *Hiding) RemovedSince(user board.UserID, sinceMs int64) bool {
	return h.anyAction(user, func(a *hidingAction) bool {
		return a.Kind == board.BulkRemoval && !a.undone && sinceMs <= a.endMs
	})
}

// Reversed reports whether the undo of a moderator reverses their decision about a group.
func (h *Hiding) Reversed(by string, decidedAtMs int64) bool {
	d := decision{by: by, atMs: decidedAtMs}
	return h.anyAction(board.UserID(by), func(a *hidingAction) bool {
		return !a.undone && d.isReversedBy(a.BulkAction)
	})
}

// anyAction reports whether one of the actions about a user matches.
func (h *Hiding) anyAction(user board.UserID, matches func(*hidingAction) bool) bool {
	h.journal.RLock()
	defer h.journal.RUnlock()
	return slices.ContainsFunc(h.index.byUser[user], matches)
}

// Changes returns a number that grows whenever the methods above may answer differently for one of the authors.
// It depends only on the journal, so all nodes agree on it.
func (h *Hiding) Changes(authors []board.UserID) uint64 {
	h.journal.RLock()
	defer h.journal.RUnlock()
	var sum uint64
	for _, user := range authors {
		for _, a := range h.index.byUser[user] {
			sum += a.changes
		}
	}
	return sum
}

// Revision is like Changes, but covers all users.
func (h *Hiding) Revision() uint64 {
	h.journal.RLock()
	defer h.journal.RUnlock()
	return h.index.revision
}

// hidingIndex finds the bulk actions that hide something of a user.
type hidingIndex struct {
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

// removes reports whether the action hides what one of its users made at a time.
func (a *hidingAction) removes(madeAtMs int64) bool {
	inPeriod := a.Scope.SinceMs <= madeAtMs && madeAtMs <= a.endMs
	return a.Kind == board.BulkRemoval && !a.undone && inPeriod
}

// add adds a new action that hides something of these users.
func (index *hidingIndex) add(action *board.BulkAction, users []board.UserID) {
	a := &hidingAction{BulkAction: action, endMs: unfinishedMs}
	index.all = append(index.all, a)
	for _, user := range users {
		index.byUser[user] = append(index.byUser[user], a)
	}
	index.countChange(a)
}

// finish sets atMs as the end of the actions that began at or before throughMs.
// If an action ends twice, the earlier time counts. Bulk.CarryEnds relies on that.
func (index *hidingIndex) finish(throughMs, atMs int64) {
	for _, a := range index.all {
		endMs := max(a.AtMs, atMs)
		if a.AtMs <= throughMs && endMs < a.endMs {
			a.endMs = endMs
			index.countChange(a)
		}
	}
}

// markUndone marks exactly those actions as undone that the undos reverse.
func (index *hidingIndex) markUndone(undos undoList) {
	for _, a := range index.all {
		undone := undos.anyReverses(decisionOf(a.BulkAction))
		if undone != a.undone {
			a.undone = undone
			index.countChange(a)
		}
	}
}

func (index *hidingIndex) countChange(a *hidingAction) {
	a.changes++
	index.revision++
}
