package people

import (
	"context"
	"maps"
	"slices"

	"github.com/placed-board/placed/board"
)

// This file keeps the bulk actions (board.BulkAction). removals.go and undos.go decide on new ones. Package moderation carries them out.

// bulkActions is the part of the registry that holds them.
type bulkActions struct {
	actions []*board.BulkAction // oldest first
	byTime  map[int64]*board.BulkAction
	removed removedIndex
	// The actions up to earlierEpochMs happened before a reset or a restore. A new request never counts as a repeat of one of them,
	// because their jobs may be gone: a reset deletes those, and so did a restore up to 0.3.0.
	earlierEpochMs int64
	finishedMs     int64 // the actions up to this time are finished
	latestMs       int64 // the time of the latest moderation event; the next action is later
}

// applyModeration applies an event about bans, reports or bulk actions. Such an event changes no entry.
func (reg *Registry) applyModeration(e *event) {
	b := &reg.bulk
	b.latestMs = max(b.latestMs, e.AtMs)
	reg.applyBans(e)
	switch {
	case e.Report != nil && !reg.precedesReset(e):
		reg.reports.apply(e)
	case e.Bulk != nil:
		reg.applyBulk(e)
	case e.Kind == kindBulkFinished:
		b.finishedMs = max(b.finishedMs, e.ThroughMs)
	}
	reg.indexRemoved(e)
}

// precedesReset reports whether a report or a bulk action is about tiles that a reset has deleted. The journal survives a reset.
func (reg *Registry) precedesReset(e *event) bool {
	return e.Epoch != reg.reports.epoch && e.AtMs <= reg.createdMs
}

func (reg *Registry) applyBulk(e *event) {
	a, b := e.Bulk, &reg.bulk
	b.actions, b.byTime[a.AtMs] = append(b.actions, a), a
	if e.Epoch != reg.reports.epoch {
		b.earlierEpochMs = max(b.earlierEpochMs, a.AtMs)
	}
	if reg.precedesReset(e) {
		b.finishedMs = max(b.finishedMs, a.AtMs)
	}
	if a.Reversed.Groups > 0 { // other undos were made by releases or at times that left groups alone
		b.removed.add(a, []board.UserID{a.Moderator})
	}
	if a.Scope.BanUntilMs != 0 {
		for _, user := range a.Users {
			ban := board.Ban{User: user, UntilMs: a.Scope.BanUntilMs, By: board.UserID(a.By), Why: a.Why, Reason: a.Scope.Reason, AtMs: a.AtMs}
			reg.bans.add(banRecord{ban, a.ID})
		}
	}
	for _, report := range reg.reports.reversedBy(a) {
		if report.Job == "" { // a report that a job closed reopens when that job is undone
			reg.reports.reopen(report.ID)
		}
	}
}

// nextMs returns the time of a new action. It is later than notBeforeMs and than every moderation event, even if clocks differ.
func (b *bulkActions) nextMs(nowMs, notBeforeMs int64) int64 {
	return max(nowMs, notBeforeMs+1, b.latestMs+1)
}

func (reg *Registry) bulkEvent(a board.BulkAction) *event {
	return &event{Kind: kindBulk, AtMs: a.AtMs, Epoch: reg.reports.epoch, Bulk: &a}
}

// undoList holds bulk actions that reverse something, newest first.
type undoList []*board.BulkAction

// undosInEffect returns the undos that are not undone themselves.
func undosInEffect(actions []*board.BulkAction) (undos undoList) {
	for _, a := range slices.Backward(actions) {
		if a.Kind != board.BulkRemoval && undos.reversing(a.ID, a.By, a.AtMs) == nil {
			undos = append(undos, a)
		}
	}
	return undos
}

// reversing returns the newest undo that reverses a decision, or nil. See board.BulkAction.Reverses.
func (undos undoList) reversing(id, by string, atMs int64) *board.BulkAction {
	for _, undo := range undos {
		if undo.Reverses(id, by, atMs) {
			return undo
		}
	}
	return nil
}

// Refresh reads the events of other nodes now.
func (s *Service) Refresh(ctx context.Context) error { return s.refresh(ctx, s.submit) }

// BulkActions returns all bulk actions, oldest first. The caller must not change their lists of users.
func (s *Service) BulkActions() []board.BulkAction {
	return read(s, func(reg *Registry) (list []board.BulkAction) {
		undos := undosInEffect(reg.bulk.actions)
		for _, stored := range reg.bulk.actions {
			a := *stored
			a.Finished = a.AtMs <= reg.bulk.finishedMs
			if undo := undos.reversing(a.ID, a.By, a.AtMs); undo != nil {
				a.UndoneMs = undo.AtMs
			}
			list = append(list, a)
		}
		return list
	})
}

// Affected returns the users whose bans these actions may change, and the networks that they may close or open.
func (s *Service) Affected(actions []board.BulkAction) ([]board.UserID, []string) {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.registry.affected(actions)
}

func (reg *Registry) affected(actions []board.BulkAction) ([]board.UserID, []string) {
	var involved undoList // the actions, those that they reverse, and so on
	for i := range actions {
		involved = append(involved, &actions[i])
	}
	for _, a := range slices.Backward(reg.bulk.actions) {
		if involved.reversing(a.ID, a.By, a.AtMs) != nil {
			involved = append(involved, a)
		}
	}
	users, networks := map[board.UserID]bool{}, map[string]bool{}
	for _, a := range involved {
		if a.Scope.Network != "" {
			networks[a.Scope.Network] = true
		}
		if a.Scope.BanUntilMs != 0 {
			for _, user := range a.Users {
				users[user] = true
			}
		}
	}
	for _, ban := range reg.bans.single {
		if involved.reversing("", string(ban.By), ban.AtMs) != nil {
			users[ban.User] = true
		}
	}
	return slices.Sorted(maps.Keys(users)), slices.Sorted(maps.Keys(networks))
}

// FinishBulk records that all bulk actions up to a time are finished.
func (s *Service) FinishBulk(ctx context.Context, throughMs int64) error {
	return s.submit(ctx, func(reg *Registry, nowMs int64) (*event, error) {
		if reg.bulk.finishedMs >= throughMs {
			return nil, nil
		}
		return &event{Kind: kindBulkFinished, AtMs: nowMs, ThroughMs: throughMs}, nil
	})
}
