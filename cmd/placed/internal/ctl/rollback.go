package ctl

import (
	"context"
	"errors"
	"fmt"
	"os"
	"text/tabwriter"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/cmd/placed/internal/parse"
	"github.com/placed-board/placed/cmd/placed/internal/terminal"
	"github.com/placed-board/placed/internal/names"
)

type rollbackCommand struct {
	User  []string `env:"-" sep:"none" placeholder:"NAME" help:"Revert this user's placements. Repeat it for up to 50 users."`
	Rect  string   `env:"-" help:"Revert placements in the area X,Y,WIDTH,HEIGHT. Can be combined with --user."`
	Since string   `env:"-" help:"Revert placements since this time: 30m (ago), 22:00 or '2026-12-24 20:00'."`
	Undo  string   `env:"-" placeholder:"JOB" help:"Undo a clear, a rollback or another undo. placed ctl jobs lists their IDs."`
	PNG   string   `env:"-" type:"path" placeholder:"FILE" default:"rollback.png" help:"File for the preview image of a dry run."`
	Why   string   `env:"-" help:"Note to store with the job."`
	Yes   bool     `env:"-" help:"Run the rollback instead of previewing it."`
	Wait  bool     `env:"-" help:"With --yes: wait until it is done, for at most --timeout."`
}

// Run shows what a rollback would do, or with --yes starts it.
func (c *rollbackCommand) Run(ctx context.Context, root *Command, s *terminal.Streams) error {
	request, err := c.request(time.Now())
	if err != nil {
		return terminal.UsageError(err)
	}
	if c.Yes {
		return call(ctx, root, s, func(ctx context.Context, a *client.Admin) (board.Job, error) {
			job, err := a.Rollback(ctx, request)
			if err == nil && c.Wait {
				job, err = waitForJob(ctx, a, job)
			}
			return job, err
		}, printStartedJob)
	}
	return call(ctx, root, s, func(ctx context.Context, a *client.Admin) (client.RollbackPlan, error) {
		plan, err := a.PlanRollback(ctx, request)
		if err == nil && len(plan.PNG) > 0 {
			err = os.WriteFile(c.PNG, plan.PNG, 0o644)
		}
		return plan, err
	}, func(w *tabwriter.Writer, p client.RollbackPlan) {
		if c.Undo != "" && p.Tiles == 0 {
			fmt.Fprintln(w, "No tile would change. If another rollback has reverted the same placements, undo that one too: see placed ctl jobs.")
			return
		}
		fmt.Fprintf(w, "%s would change, %s would be reverted, since %s.\n",
			terminal.FormatCount(p.Tiles, "tile"), terminal.FormatCount(p.Placements, "placement"), terminal.FormatTime(p.Job.SinceMs))
		if len(p.PNG) > 0 {
			r := p.Picture
			fmt.Fprintf(w, "%s shows the result: the %dx%d area at (%d,%d).\n", c.PNG, r.Width, r.Height, r.X, r.Y)
		}
		fmt.Fprintln(w, "Nothing was changed: add --yes to run the rollback.")
	})
}

// request builds the request from the flags.
func (c *rollbackCommand) request(now time.Time) (client.RollbackRequest, error) {
	r := client.RollbackRequest{Undo: c.Undo, Why: c.Why}
	if c.Undo != "" {
		if len(c.User) > 0 || c.Rect != "" || c.Since != "" {
			return r, errors.New("--undo reverts a whole job: leave out --user, --rect and --since")
		}
		return r, nil
	}
	if len(c.User) == 0 && c.Rect == "" {
		return r, errors.New("choose what to revert with --user, --rect or both, or undo a job with --undo")
	}
	if c.Rect != "" {
		rect, err := parse.Rect(c.Rect)
		if err != nil {
			return r, err
		}
		r.Rect = &rect
	}
	if len(c.User) > board.JobUsersMax {
		return r, fmt.Errorf("--user names %d users: at most %d in one rollback", len(c.User), board.JobUsersMax)
	}
	users := make([]board.UserID, len(c.User))
	for i, name := range c.User {
		user, err := names.Existing(name)
		if err != nil {
			return r, fmt.Errorf("--user %q: %w", name, err)
		}
		users[i] = board.UserID(user)
	}
	if len(users) == 1 { // older nodes know only this field
		r.User = users[0]
	} else {
		r.Users = board.NewUserList(users...)
	}
	since, err := parse.Since(c.Since, now)
	r.SinceMs = since.UnixMilli()
	return r, err
}
