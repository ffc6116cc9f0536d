package main

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/cmd/placed/internal/cli"
	"github.com/placed-board/placed/cmd/placed/internal/parse"
)

type clearCommand struct {
	Rect   string `arg:"" help:"X,Y,WIDTH,HEIGHT in tiles."`
	DryRun bool   `env:"-" help:"Only show how many tiles would change."`
	Yes    bool   `env:"-" help:"Skip the confirmation, which appears only on a terminal."`
	Why    string `env:"-" help:"Note to store with the job."`
	Wait   bool   `env:"-" help:"Wait until it is done."`
}

// Run starts a clear, and with --wait waits for its end. At a terminal it asks first.
func (c *clearCommand) Run(ctx context.Context, root *commands, s *cli.Streams) error {
	rect, err := parse.Rect(c.Rect)
	if err != nil {
		return cli.UsageError(err)
	}
	if c.DryRun {
		return call(ctx, root, s, func(ctx context.Context, a *client.Admin) (board.RollbackPlan, error) {
			return a.PlanClear(ctx, rect)
		}, func(w *tabwriter.Writer, p board.RollbackPlan) {
			fmt.Fprintf(w, "%s\nNothing was changed: to clear them, run this again without --dry-run.\n", clearText(&p))
		})
	}
	if !c.Yes && cli.Interactive() {
		if err := confirmClear(ctx, root, s, rect); err != nil {
			return err
		}
	}
	return call(ctx, root, s, func(ctx context.Context, a *client.Admin) (board.Job, error) {
		job, err := a.Clear(ctx, rect, c.Why)
		if err == nil && c.Wait {
			job, err = waitForJob(ctx, a, job)
		}
		return job, err
	}, func(w *tabwriter.Writer, j board.Job) { printJobs(w, []board.Job{j}) })
}

// confirmClear asks before tiles are cleared.
func confirmClear(ctx context.Context, root *commands, s *cli.Streams, rect board.Rect) error {
	plan, err := send(ctx, root, func(ctx context.Context, a *client.Admin) (board.RollbackPlan, error) {
		return a.PlanClear(ctx, rect)
	})
	if err != nil || plan.Tiles == 0 {
		return err
	}
	return cli.Confirm(s, clearText(&plan))
}

func clearText(p *board.RollbackPlan) string {
	r := p.Job.Rect
	return fmt.Sprintf("%d tiles would be set back to colour 0, in the %dx%d area at (%d,%d).", p.Tiles, r.Width, r.Height, r.X, r.Y)
}

// jobPollEvery is how often --wait polls a job.
const jobPollEvery = 200 * time.Millisecond

// waitForJob polls until the job is done.
func waitForJob(ctx context.Context, a *client.Admin, job board.Job) (board.Job, error) {
	var err error
	for err == nil && !job.Done {
		if job, err = findJob(ctx, a, job.ID); err == nil && !job.Done {
			select {
			case <-ctx.Done():
				err = ctx.Err()
			case <-time.After(jobPollEvery):
			}
		}
	}
	return job, err
}

func findJob(ctx context.Context, a *client.Admin, id string) (board.Job, error) {
	jobs, err := a.Jobs(ctx)
	for _, j := range jobs {
		if j.ID == id {
			return j, err
		}
	}
	return board.Job{}, errors.Join(err, fmt.Errorf("job %s is not listed any more", id))
}

type jobsCommand struct{}

// Run lists the jobs.
func (jobsCommand) Run(ctx context.Context, root *commands, s *cli.Streams) error {
	return call(ctx, root, s, func(ctx context.Context, a *client.Admin) ([]board.Job, error) { return a.Jobs(ctx) }, printJobs)
}

func printJobs(w *tabwriter.Writer, jobs []board.Job) {
	fmt.Fprintln(w, "ID\tKIND\tRECT\tOF\tCHARGED\tPLACED\tDONE\tAT\tBY\tWHY")
	for _, j := range jobs {
		fmt.Fprintf(w, "%s\t%s\t%s\t%s\t%d\t%d\t%v\t%s\t%s\t%s\n", j.ID, j.Kind, formatRect(j.Rect), jobScope(j), j.Charged, j.Placed, j.Done, cli.FormatTime(j.AtMs), j.By, j.Why)
	}
}

// jobScope describes which placements a rollback reverts.
func jobScope(j board.Job) string {
	switch {
	case j.Undoes != "":
		return "job " + j.Undoes
	case j.SinceMs == 0:
		return "-"
	case j.User == "":
		return "since " + cli.FormatTime(j.SinceMs)
	}
	names := []string{string(j.User)}
	for _, user := range j.Users.Users() {
		if user != j.User {
			names = append(names, string(user))
		}
	}
	return fmt.Sprintf("%s since %s", strings.Join(names, ", "), cli.FormatTime(j.SinceMs))
}
