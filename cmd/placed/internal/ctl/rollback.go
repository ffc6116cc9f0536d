package ctl

import (
	"context"
	"errors"
	"fmt"
	"text/tabwriter"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/cmd/placed/internal/parse"
	"github.com/placed-board/placed/cmd/placed/internal/terminal"
	"github.com/placed-board/placed/internal/safefile"
	"github.com/placed-board/placed/services/people/names"
)

type rollbackCommand struct {
	User  []string `env:"-" sep:"none" placeholder:"NAME" help:"Revert this user's placements. Repeat it for up to 50 users."`
	Rect  string   `env:"-" help:"Revert placements in the area X,Y,WIDTH,HEIGHT. Can be combined with --user."`
	Since string   `env:"-" help:"Revert placements since this time: 30m (ago), 22:00 or '2026-12-24 20:00'."`
	Until string   `env:"-" help:"Keep the placements after this time."`
	Undo  string   `env:"-" placeholder:"JOB" help:"Undo a clear, a stamp, a rollback or another undo. placed ctl jobs lists their IDs."`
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
		warnIfJobsWait(ctx, root, s)
		return call(ctx, root, s, func(ctx context.Context, a *client.Admin) (board.Job, error) {
			job, err := a.Rollback(ctx, request)
			if err == nil && c.Wait {
				job, err = waitForJob(ctx, a, job)
			}
			return job, err
		}, func(w *tabwriter.Writer, job board.Job) {
			printStartedJob(w, job)
			printShortenedPeriod(w, request.SinceMs, job.SinceMs)
		})
	}
	return call(ctx, root, s, func(ctx context.Context, a *client.Admin) (client.RollbackPlan, error) {
		plan, err := a.PlanRollback(ctx, request)
		return plan, errors.Join(err, savePicture(c.PNG, plan.PNG))
	}, func(w *tabwriter.Writer, p client.RollbackPlan) {
		printIfLarge(w, p.Size)
		if p.StaysProtected {
			fmt.Fprintln(w, "The area stays protected. To change that, see placed ctl settings set --help.")
		}
		if c.Undo != "" && p.Tiles == 0 && p.Hidden == 0 && len(p.Events) == 0 {
			fmt.Fprintln(w, "No tile would change. If another rollback has reverted the same placements, undo that one too: see placed ctl jobs.")
			return
		}
		fmt.Fprintf(w, "%s would change, %s would be reverted, %s.\n",
			terminal.FormatCount(p.Tiles, "tile"), terminal.FormatCount(p.Placements, "placement"), formatPeriod(p.Job.SinceMs, p.Job.UntilMs))
		verb := "leave"
		if c.Undo != "" {
			verb = "return to, or leave,"
		}
		fmt.Fprintf(w, "%s would %s the public past.\n", terminal.FormatCount(p.Hidden, "placement"), verb)
		printEventEffects(w, p.Events)
		printPicture(w, c.PNG, p.Picture, p.Shrink)
		printNextStep(w, p.Size, "run the rollback")
	})
}

// request builds the request from the flags.
func (c *rollbackCommand) request(now time.Time) (client.RollbackRequest, error) {
	r := client.RollbackRequest{Undo: c.Undo, Why: c.Why}
	if c.Undo != "" {
		if len(c.User) > 0 || c.Rect != "" || c.Since != "" || c.Until != "" {
			return r, errors.New("--undo reverts a whole job: leave out --user, --rect, --since and --until")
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
	r.Users = board.NewUserList(users...)
	var err error
	r.SinceMs, r.UntilMs, err = parsePeriod(c.Since, c.Until, now)
	return r, err
}

// parsePeriod reads --since and --until as Unix milliseconds. Without --until, the end is 0.
func parsePeriod(since, until string, now time.Time) (sinceMs, untilMs int64, _ error) {
	start, err := parse.Since(since, now)
	if err != nil || until == "" {
		return start.UnixMilli(), 0, err
	}
	end, err := parse.Time(until, now)
	if err != nil {
		return 0, 0, fmt.Errorf("--until: %w", err)
	}
	if end.Before(now).Before(start) {
		return 0, 0, errors.New("--until is before --since")
	}
	return start.UnixMilli(), end.Before(now).UnixMilli(), nil
}

// savePicture writes the picture of a preview, if it has one.
func savePicture(path string, png []byte) error {
	if len(png) == 0 {
		return nil
	}
	return safefile.WriteInPlace(path, png, 0o644)
}

// printPicture says what the file of savePicture shows.
func printPicture(w *tabwriter.Writer, path string, area board.Rect, shrink int) {
	if area.Valid() {
		fmt.Fprintf(w, "%s shows the result: the %dx%d area at (%d,%d).\n", path, area.Width, area.Height, area.X, area.Y)
	}
	if shrink > 1 {
		fmt.Fprintf(w, "It is scaled down: each pixel stands for %dx%d tiles.\n", shrink, shrink)
	}
}
