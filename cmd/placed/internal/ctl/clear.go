package ctl

import (
	"context"
	"fmt"
	"text/tabwriter"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/cmd/placed/internal/parse"
	"github.com/placed-board/placed/cmd/placed/internal/terminal"
)

type clearCommand struct {
	Rect   string `arg:"" help:"X,Y,WIDTH,HEIGHT in tiles."`
	DryRun bool   `env:"-" help:"Only show how many tiles would change."`
	Yes    bool   `env:"-" help:"Skip the confirmation, which appears only on a terminal."`
	Why    string `env:"-" help:"Note to store with the job."`
	Wait   bool   `env:"-" help:"Wait until it is done."`
}

// Run starts a clear, and with --wait waits for its end. At a terminal it asks first.
func (c *clearCommand) Run(ctx context.Context, root *Command, s *terminal.Streams) error {
	rect, err := parse.Rect(c.Rect)
	if err != nil {
		return terminal.UsageError(err)
	}
	if c.DryRun {
		return call(ctx, root, s, func(ctx context.Context, a *client.Admin) (board.RollbackPlan, error) {
			return a.PlanClear(ctx, rect)
		}, func(w *tabwriter.Writer, p board.RollbackPlan) {
			fmt.Fprintf(w, "%s\nNothing was changed: to clear them, run this again without --dry-run.\n", clearText(&p))
		})
	}
	if !c.Yes && terminal.Interactive() {
		if err := confirmClear(ctx, root, s, rect); err != nil {
			return err
		}
	}
	warnIfJobsWait(ctx, root, s)
	return call(ctx, root, s, func(ctx context.Context, a *client.Admin) (board.Job, error) {
		job, err := a.Clear(ctx, rect, c.Why)
		if err == nil && c.Wait {
			job, err = waitForJob(ctx, a, job)
		}
		return job, err
	}, printStartedJob)
}

// confirmClear asks before tiles are cleared.
func confirmClear(ctx context.Context, root *Command, s *terminal.Streams, rect board.Rect) error {
	plan, err := send(ctx, root, func(ctx context.Context, a *client.Admin) (board.RollbackPlan, error) {
		return a.PlanClear(ctx, rect)
	})
	if err != nil || plan.Tiles == 0 {
		return err
	}
	return terminal.Confirm(ctx, s, clearText(&plan))
}

func clearText(p *board.RollbackPlan) string {
	r := p.Job.Rect
	return fmt.Sprintf("%s would be set back to colour 0, in the %dx%d area at (%d,%d).", terminal.FormatCount(p.Tiles, "tile"), r.Width, r.Height, r.X, r.Y)
}
