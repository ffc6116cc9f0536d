package ops

import (
	"context"
	"fmt"

	"github.com/placed-board/placed/actors/shard"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/history"
	"github.com/placed-board/placed/services/history/jobplan"
	"github.com/placed-board/placed/store"
)

// AllJobs returns every job, the oldest first. Unlike Jobs, it reads the store, and does not ask the ops shard.
func (o *Operator) AllJobs(ctx context.Context) ([]board.Job, error) {
	if err := o.node.CheckOwner(); err != nil { // this node is an edge that cannot reach its owner
		return nil, err
	}
	rows, err := o.jobRows(ctx)
	return shard.DescribeJobs(rows), err
}

// StartJobs starts the rollbacks and undos of one bulk action, in order. The caller sets the jobs' IDs. A job whose ID
// already exists is not started again.
func (o *Operator) StartJobs(ctx context.Context, jobs []board.Job) error {
	all, err := o.storedJobsPlus(ctx, jobs)
	if err != nil {
		return err
	}
	added := all[len(all)-len(jobs):]
	for i, job := range jobs {
		job.AtMs, _ = o.node.Clock.Now()
		// Jobs with the shared plan and the same rectangle would write the same tiles. If such jobs are consecutive,
		// only the last job runs. The earlier jobs are still stored, as done, because the shared plan takes its users
		// from the stored jobs.
		job.Done = i+1 < len(added) && writeSameTiles(all, &added[i], &added[i+1])
		if _, err := o.startJob(ctx, job); err != nil {
			return err
		}
	}
	return nil
}

// writeSameTiles reports whether two jobs of a bulk action would write the same tiles, so that one job is enough. They
// do if they have the same rectangle, and both use the action's shared plan. The argument all lists every job of the
// board.
func writeSameTiles(all []store.Job, a, b *store.Job) bool {
	return a.Rect == b.Rect && jobplan.SharesPlan(all, a) && jobplan.SharesPlan(all, b)
}

// storedJobsPlus returns all stored jobs, followed by the given jobs as if they started now. It stores nothing.
// Given jobs that name no bulk action are treated as one new bulk action.
func (o *Operator) storedJobsPlus(ctx context.Context, jobs []board.Job) ([]store.Job, error) {
	rows, err := o.jobRows(ctx)
	if err != nil {
		return nil, err
	}
	wallMs, _ := o.node.Clock.Now()
	return shard.PrepareJobs(jobs, rows, wallMs)
}

// PlanJobs returns what these rollbacks and undos would do if they started now, as one bulk action. Unlike a real job,
// a job here may name more than board.JobUsersMax users. The field Job of the result is empty.
func (o *Operator) PlanJobs(ctx context.Context, jobs []board.Job) (board.RollbackPlan, error) {
	all, err := o.storedJobsPlus(ctx, jobs)
	if err != nil {
		return board.RollbackPlan{}, err
	}
	return o.plan(ctx, all, len(jobs))
}

// plan returns what some new jobs would do. jobs has all stored jobs, followed by newCount new jobs.
// Several new jobs must belong to the same bulk action, so there is at most one shared plan.
func (o *Operator) plan(ctx context.Context, jobs []store.Job, newCount int) (plan board.RollbackPlan, err error) {
	before := jobs[:len(jobs)-newCount]
	plan.Changes = map[board.Point]board.Colour{}
	sharedPlanCounted := false // the shared plan covers all jobs that use it, so it must count only once
	for _, job := range jobs[len(before):] {
		plan.Picture = plan.Picture.Union(job.Rect)
		shares := jobplan.SharesPlan(jobs, &job)
		if shares && sharedPlanCounted {
			continue
		}
		sharedPlanCounted = sharedPlanCounted || shares
		planner := jobplan.NewRollback(jobs, job.Number) // Number is the job's numeric ID
		changes, err := planner.Plan(ctx, o.node.Cached(o.node.Store), jobs, board.Everywhere())
		if err != nil {
			return plan, fmt.Errorf("actors: %w", err)
		}
		for _, c := range changes {
			plan.Changes[c.At] = c.Colour
			plan.Placements += c.Placements
		}
	}
	plan.Tiles = len(plan.Changes)
	// Count the placements that would leave the public past or return to it, and list the finished events that contain
	// those placements.
	pastChange, err := history.CountChanged(ctx, o.node.Cached(o.node.Store), before, jobs)
	if err != nil {
		return plan, fmt.Errorf("actors: %w", err)
	}
	plan.Hidden = pastChange.Placements
	plan.Events = pastChange.Events
	return plan, nil
}

// reportLookBack is how many of a tile's newest placements ReportedMs reads. A report about an older placement stays
// open until a moderator closes the report.
const reportLookBack = 500

// ReportedMs returns the time of the placement that a player's report is about, or 0 if it finds none. It looks for the
// reported user's last placement on the tile before the report.
//
// The reporter could not see placements that a rollback was hiding at the time of the report. The function wasHidden
// gets a placement's time, and reports whether that placement was hidden then. ReportedMs chooses a hidden placement
// only if all candidates were hidden.
func (o *Operator) ReportedMs(
	ctx context.Context, report board.Report, wasHidden func(atMs int64) bool,
) (int64, error) {
	at := board.Point{X: report.X, Y: report.Y}
	// AnyTileHistory also accepts a tile outside the board, which may have shrunk since the report.
	items, _, err := o.reader.AnyTileHistory(ctx, at, board.HistoryQuery{Limit: reportLookBack, WithHidden: true})
	var lastHiddenMs int64
	for _, item := range items { // newest first
		byPlayer := item.Kind == board.KindUser.String() || item.Kind == board.KindImport.String()
		if byPlayer && item.User == report.User && item.AtMs <= report.AtMs {
			if !wasHidden(item.AtMs) {
				return item.AtMs, nil
			}
			lastHiddenMs = max(lastHiddenMs, item.AtMs)
		}
	}
	return lastHiddenMs, err
}
