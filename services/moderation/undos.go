package moderation

import (
	"context"

	"github.com/placed-board/placed/board"
)

// PlanRemovalUndo returns what UndoRemoval would do now.
func (s *Service) PlanRemovalUndo(ctx context.Context, id string) (RemovalPlan, error) {
	removal, all, err := s.findRemoval(ctx, id)
	if err != nil {
		return RemovalPlan{}, err
	}
	const afterAllActionsMs = 1<<53 - 1 // whatever the clocks say
	undo := board.BulkAction{Kind: board.BulkUndoRemoval, Removal: id, AtMs: afterAllActionsMs}
	plan, err := s.planJobs(ctx, jobsOf(&undo, all))
	if err != nil {
		return RemovalPlan{}, err
	}
	groups, err := s.cfg.Groups.PlanRemoval(ctx, func(user board.UserID, madeAtMs int64) bool {
		return s.cfg.People.Hiding.RemovedAfterUndo(id, user, madeAtMs)
	})
	return RemovalPlan{Removal: removal, Jobs: plan, Groups: groups}, err
}

// UndoRemoval stores the undo of a removal, and returns that removal. It stores nothing if the removal is undone already.
func (s *Service) UndoRemoval(ctx context.Context, id, by, why string) (board.Removal, error) {
	_, err := s.Removal(ctx, id)
	if err == nil {
		undo := board.BulkAction{Removal: id, By: by, Why: why}
		err = s.storeBulk(ctx, func(ctx context.Context) error { return s.cfg.People.Bulk.UndoRemoval(ctx, undo) })
	}
	if err != nil {
		return board.Removal{}, err
	}
	s.cfg.Log.Info("undoing a removal", "removal", id, "by", by, "why", why)
	return s.Removal(ctx, id)
}

// PlanModeratorUndo returns what UndoModerator would reverse now, and what its jobs would do.
func (s *Service) PlanModeratorUndo(ctx context.Context, undo board.BulkAction) (board.ModeratorUndo, board.RollbackPlan, error) {
	jobs, bans, err := s.jobsAndBans(ctx)
	if err == nil {
		undo.Reversed.Groups, err = s.countGroupDecisions(ctx, &undo)
	}
	if err != nil {
		return board.ModeratorUndo{}, board.RollbackPlan{}, err
	}
	undo = s.cfg.People.Bulk.PlanModeratorUndo(undo, jobs, bans)
	plan, err := s.planJobs(ctx, jobsOf(&undo, jobs))
	return describeModeratorUndo(&undo), plan, err
}

// UndoModerator stores the undo of all that undo.Moderator has done since undo.SinceMs. The caller also sets By and Why.
func (s *Service) UndoModerator(ctx context.Context, undo board.BulkAction) (board.ModeratorUndo, error) {
	jobs, bans, err := s.jobsAndBans(ctx)
	if err == nil {
		undo.Reversed.Groups, err = s.countGroupDecisions(ctx, &undo)
	}
	if err == nil {
		err = s.storeBulk(ctx, func(ctx context.Context) (err error) {
			undo, err = s.cfg.People.Bulk.UndoModerator(ctx, undo, jobs, bans)
			return err
		})
	}
	if err != nil {
		return board.ModeratorUndo{}, err
	}
	s.cfg.Log.Info("undoing a moderator", "user", undo.Moderator, "since_ms", undo.SinceMs, "by", undo.By, "why", undo.Why)
	return describeModeratorUndo(&undo), nil
}

func (s *Service) jobsAndBans(ctx context.Context) ([]board.Job, []board.Ban, error) {
	jobs, err := s.cfg.Operator.AllJobs(ctx)
	if err != nil {
		return nil, nil, err
	}
	bans, err := s.Bans(ctx)
	return jobs, bans, err
}

func describeModeratorUndo(undo *board.BulkAction) board.ModeratorUndo {
	return board.ModeratorUndo{User: undo.Moderator, SinceMs: undo.SinceMs, Reversed: undo.Reversed}
}
