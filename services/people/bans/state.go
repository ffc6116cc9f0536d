package bans

import (
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/people/internal/event"
)

// State holds the bans and bulk actions after the journal's events so far.
// It does no I/O, reads no clock and takes no lock.
type State struct {
	board event.Board

	singleBans []board.Ban                  // single bans and unbans, in the order of the journal
	records    map[board.UserID][]banRecord // each user's history, oldest first

	actions  []*board.BulkAction // oldest first
	actionAt map[int64]bool      // the set of the actions' AtMs
	hiding   hidingIndex

	// The actions up to earlierEpochMs happened before a reset or a restore. A new request never counts as a repeat of
	// one of them, because their jobs may be gone: a reset deletes those, and so did a restore up to 0.3.0.
	earlierEpochMs int64
	finishedMs     int64 // the actions up to this time are finished
	latestMs       int64 // the time of the latest event about a report, a ban or an action
}

// NewState returns the state before the first event.
func NewState(b event.Board) *State {
	return &State{
		board:    b,
		records:  map[board.UserID][]banRecord{},
		actionAt: map[int64]bool{},
		hiding:   hidingIndex{byUser: map[board.UserID][]*hidingAction{}},
	}
}

// Apply applies the next event.
func (st *State) Apply(e *event.Event) {
	switch body := e.Body.(type) {
	case event.Banned:
		st.addSingle(body.Found...)
		st.addSingle(body.Ban)
	case event.BansFound:
		st.addSingle(body.Bans...)
	case event.BulkBegun:
		st.applyBulk(body, e.AtMs)
	case event.BulkFinished:
		st.finishedMs = max(st.finishedMs, body.ThroughMs)
		st.hiding.finish(body.ThroughMs, e.AtMs)
	case event.Reported, event.ReportHandled:
		// Only their time matters here: an undo has to be later than the closings that it reverses.
	default:
		return
	}
	st.latestMs = max(st.latestMs, e.AtMs)
}

func (st *State) addSingle(bans ...board.Ban) {
	for _, ban := range bans {
		st.singleBans = append(st.singleBans, ban)
		st.records[ban.User] = withRecord(st.records[ban.User], banRecord{Ban: ban})
	}
}

func (st *State) applyBulk(begun event.BulkBegun, atMs int64) {
	action := &begun.Action
	st.actions = append(st.actions, action)
	st.actionAt[action.AtMs] = true
	if begun.Epoch != st.board.Epoch {
		st.earlierEpochMs = max(st.earlierEpochMs, action.AtMs)
	}
	if st.board.WasResetAfter(begun.Epoch, atMs) {
		st.finishedMs = max(st.finishedMs, action.AtMs)
	}
	if action.Scope.BanUntilMs != 0 {
		st.addBansOf(action)
	}
	// The undo of a moderator hides their decisions about groups, but only if it counted any when it was stored.
	if action.Reversed.Groups > 0 {
		st.hiding.add(action, []board.UserID{action.Moderator})
	}
	if action.Kind == board.BulkRemoval {
		st.hiding.add(action, action.Users)
	} else {
		st.hiding.markUndone(undosInEffect(st.actions))
	}
}

// addBansOf adds a removal's ban to the history of each of its users.
func (st *State) addBansOf(removal *board.BulkAction) {
	for _, user := range removal.Users {
		ban := board.Ban{
			User:    user,
			UntilMs: removal.Scope.BanUntilMs,
			By:      board.UserID(removal.By),
			Why:     removal.Why,
			Reason:  removal.Scope.Reason,
			AtMs:    removal.AtMs,
		}
		st.records[user] = withRecord(st.records[user], banRecord{Ban: ban, removal: removal.ID})
	}
}

// nextActionMs returns the time of a new action. It is later than all that it could reverse, even if clocks differ.
func (st *State) nextActionMs(nowMs int64) int64 { return max(nowMs, st.latestMs+1) }

// begunEvent returns the event that stores an action.
func (st *State) begunEvent(action board.BulkAction) *event.Event {
	return event.New(action.AtMs, event.BulkBegun{Epoch: st.board.Epoch, Action: action})
}

// decision is something that an undo can reverse: a ban, a job, the closing of a report, or a bulk action.
type decision struct {
	actionID string // of the bulk action that it is or belongs to, if any
	by       string
	atMs     int64
}

func decisionOf(action *board.BulkAction) decision {
	return decision{actionID: action.ID, by: action.By, atMs: action.AtMs}
}

func (d decision) isReversedBy(undo *board.BulkAction) bool {
	return undo.Reverses(d.actionID, d.by, d.atMs)
}

// undoList holds bulk actions that reverse something, newest first.
type undoList []*board.BulkAction

// undosInEffect returns the undos that are not undone themselves.
func undosInEffect(actions []*board.BulkAction) undoList {
	var undos undoList
	for _, action := range slices.Backward(actions) {
		if action.Kind != board.BulkRemoval && !undos.anyReverses(decisionOf(action)) {
			undos = append(undos, action)
		}
	}
	return undos
}

// newestReversing returns the newest undo that reverses a decision, or nil.
func (undos undoList) newestReversing(d decision) *board.BulkAction {
	for _, undo := range undos {
		if d.isReversedBy(undo) {
			return undo
		}
	}
	return nil
}

// anyReverses reports whether one of the undos reverses a decision.
func (undos undoList) anyReverses(d decision) bool { return undos.newestReversing(d) != nil }
