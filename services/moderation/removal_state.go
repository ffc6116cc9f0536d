package moderation

import (
	"cmp"
	"context"
	"slices"

	"github.com/placed-board/placed/board"
)

// sampleMax is how many of a removal's users an answer names.
const sampleMax = 5

// bulkState holds the bulk actions and the jobs. Together, they give each removal's progress.
type bulkState struct {
	actions []board.BulkAction            // oldest first
	parts   map[string][]board.BulkAction // by the ID of their removal
	jobs    *jobIndex
}

// readBulk reads the actions before the jobs, so that the jobs of every finished action are there.
func (s *Service) readBulk(ctx context.Context) (*bulkState, error) {
	bulk := &bulkState{actions: s.cfg.People.Bulk.Actions(), parts: map[string][]board.BulkAction{}}
	for _, action := range bulk.actions {
		if action.Kind == board.BulkRemoval {
			bulk.parts[action.ID] = append(bulk.parts[action.ID], action)
		}
	}
	jobs, err := s.cfg.Operator.AllJobs(ctx)
	bulk.jobs = indexJobs(jobs)
	return bulk, err
}

// removal describes a removal and its progress. The ID must exist in s.parts.
func (s *bulkState) removal(id string) board.Removal {
	parts, jobs := s.parts[id], s.jobs.byBulk[id]
	removal := describeParts(parts)
	finished, after, during := parts[len(parts)-1].Finished, board.RemovalDone, board.RemovalRunning
	// A restore by 0.3.0 may have brought back the jobs of an undone removal without those of its undo. It can then be undone again.
	jobsUndone := !slices.ContainsFunc(jobs, func(job *board.Job) bool { return !s.jobs.undone[job.ID] })
	if undo := s.undoOf(parts); undo != nil && (jobsUndone || !undo.Finished) {
		finished, after, during, removal.UndoneBy = undo.Finished, board.RemovalUndone, board.RemovalUndoing, undo.By
		jobs = slices.DeleteFunc(slices.Clone(s.jobs.byBulk[undo.ID]), func(job *board.Job) bool { return s.jobs.original(job).Removal != id })
	}
	for _, job := range jobs {
		removal.Placed += job.Placed
		finished = finished && job.Done
	}
	removal.State = during
	if finished {
		removal.State = after
	}
	return removal
}

// undoOf returns the newest action that reverses one of the parts, or nil if some part is in effect.
func (s *bulkState) undoOf(parts []board.BulkAction) *board.BulkAction {
	var atMs int64
	for _, part := range parts {
		if part.UndoneMs == 0 {
			return nil
		}
		atMs = max(atMs, part.UndoneMs)
	}
	return &s.actions[slices.IndexFunc(s.actions, func(action board.BulkAction) bool { return action.AtMs == atMs })]
}

// describeParts describes a removal without its progress. If the parts differ, it gives the widest area, period and ban.
func describeParts(parts []board.BulkAction) board.Removal {
	first, users := &parts[0], usersOf(parts)
	removal := board.Removal{
		ID: first.ID, By: first.By, Why: first.Why, AtMs: first.AtMs, Names: len(users), Sample: append([]board.UserID{}, users[:min(len(users), sampleMax)]...),
		RemovalScope: first.Scope, State: board.RemovalRunning,
	}
	for _, part := range parts[1:] {
		all, scope := &removal.RemovalScope, part.Scope
		all.Rect, all.SinceMs, all.BanUntilMs = all.Rect.Union(scope.Rect), min(all.SinceMs, scope.SinceMs), max(all.BanUntilMs, scope.BanUntilMs)
		all.Network, all.ClosedUntilMs = cmp.Or(all.Network, scope.Network), max(all.ClosedUntilMs, scope.ClosedUntilMs)
		if all.UntilMs != 0 && (scope.UntilMs == 0 || scope.UntilMs > all.UntilMs) {
			all.UntilMs = scope.UntilMs
		}
	}
	return removal
}

func usersOf(parts []board.BulkAction) (users []board.UserID) {
	for _, part := range parts {
		users = append(users, part.Users...)
	}
	return Distinct(users)
}
