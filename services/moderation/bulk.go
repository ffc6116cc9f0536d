package moderation

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/worker"
)

// A request only stores a bulk action (board.BulkAction). This file carries it out. Every step is idempotent, even on several nodes at once.
// Bans and networks are set to the state that results from all stored actions, and a job's ID is derived from its action (ADR 0025).

// BulkJobs starts and previews the jobs of bulk actions.
type BulkJobs interface {
	// StartJobs starts jobs under their own IDs. A job that exists does not start again.
	StartJobs(ctx context.Context, jobs []board.Job) error
	// PlanJobs returns what jobs would do together.
	PlanJobs(ctx context.Context, jobs []board.Job) (board.RollbackPlan, error)
}

// Bounds of carrying out bulk actions.
const (
	// storeTimeout bounds the writes that go on after their caller has given up.
	storeTimeout = 30 * time.Second
	// bulkTimeout bounds one attempt. The next one skips what is done.
	bulkTimeout = time.Minute
	// FinishPendingEvery is how often a node repeats a failed attempt, and looks for abandoned actions.
	FinishPendingEvery = time.Second
	// bulkAbandonedAfter is the age at which every node works on an unfinished action, because the node that stored it may have died.
	bulkAbandonedAfter = 15 * time.Second
	// bulkPassesMax is how many times an attempt writes bans and networks while others keep changing them. Then the attempt fails.
	bulkPassesMax = 5
)

// Worker describes the background work that calls FinishPending, and repeats an update of the reports that has failed.
func (s *Service) Worker() worker.Worker {
	return worker.Worker{
		Name: "moderation", Outage: "a removal, an undo or the closing of a report cannot be finished",
		Round: func(ctx context.Context) error { return errors.Join(s.FinishPending(ctx), s.updateReportsIfDue(ctx)) },
		Every: FinishPendingEvery, Wake: s.bulkStored,
	}
}

// FinishPending makes one attempt to carry out the unfinished bulk actions. It starts at once on those that it finds at
// startup or that this node stores. It takes over other nodes' actions after bulkAbandonedAfter.
func (s *Service) FinishPending(ctx context.Context) error {
	due := s.bulkDue.Swap(false)
	todo := s.unfinished()
	if len(todo) == 0 || !due && time.Since(time.UnixMilli(todo[0].AtMs)) <= bulkAbandonedAfter {
		return nil
	}
	if err := s.finish(ctx, todo); err != nil {
		s.bulkDue.Store(true)
		return fmt.Errorf("finish action %s: %w", todo[0].ID, err)
	}
	return nil
}

// storeBulk calls store with a context that outlives the request. Then it wakes the worker.
func (s *Service) storeBulk(ctx context.Context, store func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), storeTimeout)
	defer cancel()
	err := store(ctx) // after an error, a part may be stored
	s.bulkDue.Store(true)
	worker.Wake(s.bulkStored)
	return err
}

func (s *Service) unfinished() []board.BulkAction {
	return slices.DeleteFunc(s.cfg.People.Bulk.Actions(), func(action board.BulkAction) bool { return action.Finished })
}

// planJobs returns what the jobs of a bulk action would do together.
func (s *Service) planJobs(ctx context.Context, jobs []board.Job) (board.RollbackPlan, error) {
	plan, err := s.cfg.Operator.PlanJobs(ctx, jobs)
	return plan, SearchError(ctx, err)
}

// finish makes one attempt to carry out actions. Bans come first, so that the users cannot paint again after the rollback.
func (s *Service) finish(ctx context.Context, actions []board.BulkAction) error {
	ctx, cancel := context.WithTimeout(ctx, bulkTimeout)
	defer cancel()
	if err := s.writeBansAndNetworks(ctx, actions); err != nil {
		return err
	}
	if err := s.startJobs(ctx, actions); err != nil {
		return err
	}
	if err := s.updateReports(ctx); err != nil {
		return err
	}
	return s.cfg.People.Bulk.Finish(ctx, actions[len(actions)-1].AtMs)
}

// startJobs starts jobs action by action, because an undo refers to the jobs of earlier actions. The parts of a removal start together.
func (s *Service) startJobs(ctx context.Context, actions []board.BulkAction) error {
	for len(actions) > 0 {
		all, err := s.cfg.Operator.AllJobs(ctx)
		if err != nil {
			return err
		}
		var jobs []board.Job
		for id := actions[0].ID; len(actions) > 0 && actions[0].ID == id; actions = actions[1:] {
			jobs = append(jobs, jobsOf(&actions[0], all)...)
		}
		stored := indexJobs(all)
		if err := s.cfg.Operator.StartJobs(ctx, slices.DeleteFunc(jobs, func(job board.Job) bool { return stored.byID[job.ID] != nil })); err != nil {
			return err
		}
	}
	return nil
}

// writeBansAndNetworks writes until a pass finds nothing to change. So if a slow node overwrites another node's undo, its next pass repairs that.
func (s *Service) writeBansAndNetworks(ctx context.Context, actions []board.BulkAction) error {
	users, networks := s.cfg.People.Bulk.Affected(actions)
	for range bulkPassesMax {
		rows, err := s.cfg.Operator.BansOf(ctx, users)
		if err != nil {
			return err
		}
		bans, err := s.cfg.People.Bans.Changes(ctx, rows)
		if err != nil {
			return err
		}
		changed, err := s.writeNetworks(ctx, networks)
		if err != nil || !changed && len(bans) == 0 {
			return err
		}
		if err := s.cfg.Operator.SetBans(ctx, bans); err != nil {
			return err
		}
	}
	return errors.New("bans or closed networks keep changing")
}

// writeNetworks closes each network for as long as a removal in effect asks for that, and reports whether it has changed any.
func (s *Service) writeNetworks(ctx context.Context, networks []string) (changed bool, _ error) {
	wanted := map[string]int64{}
	for _, action := range s.cfg.People.Bulk.Actions() {
		if scope := action.Scope; action.UndoneMs == 0 && scope.ClosedUntilMs > time.Now().UnixMilli() {
			wanted[scope.Network] = max(wanted[scope.Network], scope.ClosedUntilMs)
		}
	}
	for _, network := range networks {
		untilMs, err := s.cfg.Networks.ClosedUntil(ctx, network)
		if err == nil && untilMs != wanted[network] {
			err = s.cfg.Networks.CloseNetwork(ctx, network, wanted[network])
			changed = changed || err == nil
		}
		if errors.Is(err, board.ErrRefused) { // a retry would not help, and must not hold up the bans
			s.cfg.Log.Warn("cannot close a network", "network", network, "err", err)
		} else if err != nil {
			return changed, err
		}
	}
	return changed, nil
}

// jobsOf returns the jobs that an action needs. all holds every job of the board, oldest first.
//
// An undo gets one job for each job that it reverses, even for one that is already undone. That job then stays undone if somebody reverses the other undo.
// The oldest job is undone first. Otherwise a rollback that its author had undone would briefly take effect again.
func jobsOf(action *board.BulkAction, all []board.Job) (jobs []board.Job) {
	add := func(i int, job board.Job) {
		job.ID = fmt.Sprintf("%0*x%0*x", jobIDTimeDigits, action.AtMs, jobIDDigits-jobIDTimeDigits, i)
		job.Kind, job.By, job.Why, job.Removal = board.KindRollback.String(), action.By, action.Why, action.ID
		jobs = append(jobs, job)
	}
	for users := range slices.Chunk(action.Users, board.JobUsersMax) {
		add(len(jobs), rollbackOf(users, &action.Scope))
	}
	for i, job := range all {
		if job.EndsEvent == 0 && action.Reverses(job.Removal, job.By, decidedMs(&job)) {
			add(i, board.Job{Undoes: job.ID})
		}
	}
	return jobs
}

func rollbackOf(users []board.UserID, scope *board.RemovalScope) board.Job {
	return board.Job{
		Kind: board.KindRollback.String(), User: users[0], Users: board.NewUserList(users...), Rect: scope.Rect, SinceMs: scope.SinceMs, UntilMs: scope.UntilMs,
	}
}

// A job's ID is hexadecimal. For a bulk action's job, it is the action's unique time followed by an index.
const (
	jobIDDigits     = 16
	jobIDTimeDigits = 11
)

// decidedMs returns when somebody asked for a job. After a crash, the job of a bulk action may start much later.
func decidedMs(job *board.Job) int64 {
	if job.Removal == "" {
		return job.AtMs
	}
	ms, _ := strconv.ParseInt(job.ID[:jobIDTimeDigits], 16, 64)
	return ms
}
