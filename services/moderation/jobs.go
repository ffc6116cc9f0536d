package moderation

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/idempotency"
)

// Jobs lists and starts the jobs that change many tiles at once.
type Jobs interface {
	// Jobs returns the latest jobs, newest first. AllJobs returns every job, oldest first.
	Jobs(ctx context.Context) ([]board.Job, error)
	AllJobs(ctx context.Context) ([]board.Job, error)
	Rollback(ctx context.Context, j board.Job) (board.Job, error)
	PlanRollback(ctx context.Context, j board.Job) (board.RollbackPlan, error)
	Stamp(ctx context.Context, stamp *board.Stamp, by, why string) (board.Job, error)
	EndEvent(ctx context.Context, number int, by, why string) (board.Job, error)
}

// Running counts the unfinished bulk actions and jobs. It leaves out the jobs if it cannot read them.
func (s *Service) Running(ctx context.Context) int {
	running := len(s.unfinished()) // before the jobs are read, or an action could finish unseen
	jobs, _ := s.cfg.Operator.Jobs(ctx)
	for _, job := range jobs {
		if !job.Done {
			running++
		}
	}
	return running
}

// earlierJob returns the job that the context's request has started before, if it is among the latest jobs.
func (s *Service) earlierJob(ctx context.Context) (_ board.Job, found bool) {
	id := idempotency.ID(ctx)
	if id == "" {
		return board.Job{}, false
	}
	jobs, _ := s.cfg.Operator.Jobs(ctx) // after an error, the caller's own checks refuse a repeat
	i := slices.IndexFunc(jobs, func(job board.Job) bool { return job.ID == id })
	if i < 0 {
		return board.Job{}, false
	}
	return jobs[i], true
}

// RollbackRequest asks for a rollback, or for the undo of the job in Job.Undoes.
type RollbackRequest struct {
	Job          board.Job
	MayUndoStamp bool // true for hosts and operators. Otherwise the error wraps board.ErrNotAllowed
}

// PlanRollback returns what Rollback would do now.
func (s *Service) PlanRollback(ctx context.Context, r RollbackRequest) (board.RollbackPlan, error) {
	undoesStamp, err := s.checkUndo(ctx, r)
	var leftOut []board.EventEffect
	if err == nil && r.Job.Undoes == "" {
		r.Job.SinceMs, leftOut, err = s.limitPeriod(ctx, r.Job.Users != "", r.Job.SinceMs, r.Job.UntilMs)
	}
	if err != nil {
		return board.RollbackPlan{}, err
	}
	plan, err := s.cfg.Operator.PlanRollback(ctx, r.Job)
	if err == nil && r.Job.Undoes == "" {
		plan.Size, err = s.sizeOf(ctx, plan.Job, plan.Tiles)
	}
	plan.Events = append(leftOut, plan.Events...)
	plan.StaysProtected = undoesStamp && slices.ContainsFunc(s.cfg.Settings().Protected, plan.Job.Rect.Overlaps)
	return plan, SearchError(ctx, err)
}

// Rollback starts a rollback or an undo. Then it closes or reopens the reports about those placements.
func (s *Service) Rollback(ctx context.Context, r RollbackRequest) (board.Job, error) {
	_, err := s.checkUndo(ctx, r)
	if err == nil && r.Job.Undoes == "" {
		r.Job.SinceMs, _, err = s.limitPeriod(ctx, r.Job.Users != "", r.Job.SinceMs, r.Job.UntilMs)
	}
	if err != nil {
		return board.Job{}, err
	}
	job, err := s.cfg.Operator.Rollback(ctx, r.Job)
	if err != nil {
		return job, err
	}
	s.cfg.Log.Info("rolling back", "job", job.ID, "users", job.Users.Users(), "rect", job.Rect, "since_ms", job.SinceMs,
		"undoes", job.Undoes, "by", job.By, "why", job.Why)
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), storeTimeout)
	defer cancel()
	if err := s.updateReports(ctx); err != nil {
		s.cfg.Log.Warn("cannot close or reopen the reports about a rollback. The node tries again", "job", job.ID, "err", err)
	}
	return job, nil
}

// checkUndo refuses to undo one job of a bulk action, because the action's bans and its other jobs would stay.
// isStamp reports whether the job is a stamp, or an undo that leads back to one.
func (s *Service) checkUndo(ctx context.Context, r RollbackRequest) (isStamp bool, _ error) {
	if r.Job.Undoes == "" {
		return false, nil
	}
	bulk, err := s.readBulk(ctx)
	if err != nil {
		return false, err
	}
	job := bulk.jobs.byID[r.Job.Undoes]
	isStamp = job != nil && bulk.jobs.original(job).Stamp != ""
	switch {
	case isStamp && !r.MayUndoStamp:
		return true, fmt.Errorf("%w: ask a host to undo a stamp", board.ErrNotAllowed)
	case job == nil || job.Removal == "":
		return isStamp, nil
	case bulk.parts[job.Removal] != nil:
		return isStamp, refusef("job %s is a part of the removal %s. Undo that removal instead", job.ID, job.Removal)
	}
	return isStamp, refusef("job %s is a part of a larger undo, and cannot be undone alone. Roll the placements back again instead", job.ID)
}

// Stamp starts a job that puts a picture on the board. With protect, players cannot paint in its rectangle afterwards.
func (s *Service) Stamp(ctx context.Context, stamp *board.Stamp, protect bool, by, why string) (board.Job, error) {
	if protect { // first, so that nobody paints over the picture while it appears
		if err := s.protect(ctx, stamp.Rect, by, why); err != nil {
			return board.Job{}, err
		}
	}
	job, err := s.cfg.Operator.Stamp(ctx, stamp, by, why)
	if err == nil {
		s.cfg.Log.Info("stamping", "job", job.ID, "rect", job.Rect, "protect", protect, "by", by, "why", why)
	}
	return job, err
}

// protectTries is how many times protect tries to change the settings. Each conflict costs one try.
const protectTries = 5

// protect adds a rectangle to the protected areas, unless one of them contains it.
func (s *Service) protect(ctx context.Context, rect board.Rect, by, why string) (err error) {
	newest := s.cfg.Settings()
	for range protectTries {
		next := newest.Settings
		if slices.ContainsFunc(next.Protected, func(r board.Rect) bool { return r.Intersect(rect) == rect }) {
			return nil
		}
		if len(next.Protected) >= board.ProtectedMax {
			return refusef("the board has %d protected areas already. Remove one, or stamp without protection", board.ProtectedMax)
		}
		next.Protected = append(slices.Clip(next.Protected), rect)
		if newest, err = s.cfg.Operator.ChangeSettings(ctx, next.Version, next, by, why); !errors.Is(err, board.ErrConflict) {
			return err
		}
	}
	return refusef("others keep changing the settings. Try again")
}
