package ctl

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/cmd/placed/internal/terminal"
)

// jobPollEvery is how often --wait polls a job.
const jobPollEvery = 200 * time.Millisecond

// waitForJob polls until the job is done.
func waitForJob(ctx context.Context, a *client.Admin, job board.Job) (board.Job, error) {
	ticker := time.NewTicker(jobPollEvery)
	defer ticker.Stop()
	for !job.Done {
		jobs, err := a.Jobs(ctx)
		if err != nil {
			return job, fmt.Errorf("job %s has started and may still be running (see placed ctl jobs), but waiting for it failed: %w", job.ID, err)
		}
		i := slices.IndexFunc(jobs, func(j board.Job) bool { return j.ID == job.ID })
		if i < 0 {
			return job, fmt.Errorf("job %s is not listed any more", job.ID)
		}
		job = jobs[i]
		if !job.Done {
			select {
			case <-ticker.C:
			case <-ctx.Done():
				return job, fmt.Errorf("stopped waiting, but job %s is still running (see placed ctl jobs): %w", job.ID, ctx.Err())
			}
		}
	}
	return job, nil
}

// warnIfJobsWait says why jobs make no progress if the store is full or failing.
func warnIfJobsWait(ctx context.Context, root *Command, s *terminal.Streams) {
	// The command's own request reports a node that does not answer.
	status, _ := send(ctx, root, func(ctx context.Context, a *client.Admin) (board.Status, error) { return a.Status(ctx) })
	if status.StoreDown { // the command says that itself
		return
	}
	for _, reason := range status.Readiness.Reasons {
		if cause, ok := strings.CutPrefix(reason, "store: "); ok {
			fmt.Fprintf(s.Err, "WARNING: clears, stamps and rollbacks wait until the store works again (%s).\n", cause)
		}
	}
}

type jobsCommand struct{}

// Run lists the jobs.
func (jobsCommand) Run(ctx context.Context, root *Command, s *terminal.Streams) error {
	warnIfJobsWait(ctx, root, s)
	return call(ctx, root, s, func(ctx context.Context, a *client.Admin) ([]board.Job, error) { return a.Jobs(ctx) }, printJobs)
}

// printStartedJob prints a job that the command has started. Without --wait, its counts are usually still zero.
func printStartedJob(w *tabwriter.Writer, j board.Job) {
	printJobs(w, []board.Job{j})
	if !j.Done {
		fmt.Fprintln(w, "\nThe job is running. To follow it, see placed ctl jobs.")
	}
	if j.Waits {
		fmt.Fprintln(w, "\nThe stamp's tiles outside the open area stay off the board until they open.")
	}
}

func printJobs(w *tabwriter.Writer, jobs []board.Job) {
	fmt.Fprintln(w, "ID\tKIND\tRECT\tREVERTS\tRECORDED\tPLACED\tDONE\tAT\tBY\tWHY")
	for _, j := range jobs {
		fmt.Fprintf(w, "%s\t%s\t%s\t%s\t%d\t%d\t%v\t%s\t%s\t%s\n", j.ID, j.Kind, board.FormatRect(j.Rect),
			jobScope(j), j.Charged, j.Placed, j.Done, terminal.FormatTime(j.AtMs), j.By, j.Why)
	}
}

// jobScope describes which placements a rollback reverts.
func jobScope(j board.Job) string {
	switch {
	case j.Removal != "" && j.Undoes != "":
		return "a removal or a moderator"
	case j.Removal != "":
		return "removal " + j.Removal
	case j.EndsEvent != 0:
		return fmt.Sprintf("- (ends event %d)", j.EndsEvent)
	case j.Undoes != "":
		return "job " + j.Undoes
	case j.SinceMs == 0:
		return "-"
	case j.User == "":
		return formatPeriod(j.SinceMs, j.UntilMs)
	}
	names := []string{string(j.User)}
	for _, user := range j.Users.Users() {
		if user != j.User {
			names = append(names, string(user))
		}
	}
	return strings.Join(names, ", ") + " " + formatPeriod(j.SinceMs, j.UntilMs)
}

func formatPeriod(sinceMs, untilMs int64) string {
	if untilMs == 0 {
		return "since " + terminal.FormatTime(sinceMs)
	}
	return "from " + terminal.FormatTime(sinceMs) + " to " + terminal.FormatTime(untilMs)
}
