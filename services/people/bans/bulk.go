package bans

import (
	"context"
	"maps"
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/people/internal/event"
)

// ClosedReports knows the reports that the staff has closed. It is called under the journal's lock.
type ClosedReports interface {
	// ReversedBy returns the closed reports whose closing an undo reverses.
	ReversedBy(undo *board.BulkAction) []board.Report
}

// Bulk stores bulk actions, and knows which of them are finished. It is safe for concurrent use.
// removals.go and undos.go decide on new actions.
type Bulk struct {
	journal *event.Journal
	state   *State // guarded by the journal's lock
	history *History
	reports ClosedReports
}

// NewBulk returns the service. The caller applies the journal's events to the state.
func NewBulk(journal *event.Journal, state *State, reports ClosedReports) *Bulk {
	return &Bulk{journal: journal, state: state, history: NewHistory(journal, state), reports: reports}
}

// Actions returns all bulk actions, oldest first. The caller must not change their lists of users.
func (b *Bulk) Actions() []board.BulkAction {
	b.journal.RLock()
	defer b.journal.RUnlock()
	undos := undosInEffect(b.state.actions)
	var list []board.BulkAction
	for _, stored := range b.state.actions {
		action := *stored
		action.Finished = action.AtMs <= b.state.finishedMs
		if undo := undos.newestReversing(decisionOf(stored)); undo != nil {
			action.UndoneMs = undo.AtMs
		}
		list = append(list, action)
	}
	return list
}

// Affected returns the users whose bans these actions may change, and the networks that they may close or open.
func (b *Bulk) Affected(actions []board.BulkAction) ([]board.UserID, []string) {
	b.journal.RLock()
	defer b.journal.RUnlock()
	var involved undoList // the actions, those that they reverse, and so on
	for i := range actions {
		involved = append(involved, &actions[i])
	}
	for _, action := range slices.Backward(b.state.actions) {
		if involved.anyReverses(decisionOf(action)) {
			involved = append(involved, action)
		}
	}
	users := map[board.UserID]bool{}
	networks := map[string]bool{}
	for _, action := range involved {
		if action.Scope.Network != "" {
			networks[action.Scope.Network] = true
		}
		if action.Scope.BanUntilMs != 0 {
			for _, user := range action.Users {
				users[user] = true
			}
		}
	}
	for _, ban := range b.state.singleBans {
		if involved.anyReverses(decision{by: string(ban.By), atMs: ban.AtMs}) {
			users[ban.User] = true
		}
	}
	return slices.Sorted(maps.Keys(users)), slices.Sorted(maps.Keys(networks))
}

// Finish records that all bulk actions up to a time are finished.
func (b *Bulk) Finish(ctx context.Context, throughMs int64) error {
	return b.journal.Submit(ctx, event.StaffQueue, func(nowMs int64) (*event.Event, error) {
		if b.state.finishedMs >= throughMs {
			return nil, nil
		}
		return event.New(nowMs, event.BulkFinished{ThroughMs: throughMs}), nil
	})
}

// CarryEnds copies the times at which removals ended from the board that a restore replaces.
// A restore carries out the newer removals again, so they end later than they first did.
// They would then also hide the groups and reports that their users have made in between.
// Nothing may change the replaced board's state meanwhile.
func (b *Bulk) CarryEnds(ctx context.Context, replaced *Bulk) error {
	for _, original := range replaced.state.hiding.all {
		endedLater := func(own *hidingAction) bool {
			return own.AtMs == original.AtMs && own.endMs != unfinishedMs && own.endMs > original.endMs
		}
		err := b.journal.Submit(ctx, event.StaffQueue, func(int64) (*event.Event, error) {
			if !slices.ContainsFunc(b.state.hiding.all, endedLater) {
				return nil, nil
			}
			return event.New(original.endMs, event.BulkFinished{ThroughMs: original.AtMs}), nil
		})
		if err != nil {
			return err
		}
	}
	return nil
}
