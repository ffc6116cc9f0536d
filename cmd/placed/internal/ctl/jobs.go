package ctl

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
)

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
func (jobsCommand) Run(ctx context.Context, root *Command, s *cli.Streams) error {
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
