package ctl

import (
	"context"
	"errors"
	"fmt"
	"os"
	"text/tabwriter"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/cmd/placed/internal/parse"
	"github.com/placed-board/placed/cmd/placed/internal/terminal"
	"github.com/placed-board/placed/internal/imagefile"
)

type stampCommand struct {
	File    string `arg:"" type:"path" help:"A PNG, JPEG, GIF or WebP picture. Tiles under its transparent pixels stay as they are."`
	At      string `env:"-" required:"" placeholder:"X,Y" help:"The tile for the picture's top left corner."`
	Width   int    `env:"-" placeholder:"N" help:"Scale the picture to this width in tiles (default: one tile per pixel)."`
	Protect bool   `env:"-" help:"Protect the picture's rectangle, so that players cannot paint over it."`
	PNG     string `env:"-" type:"path" placeholder:"FILE" default:"stamp-preview.png" help:"File for the preview image of a dry run."`
	Why     string `env:"-" help:"Note to store with the job."`
	Yes     bool   `env:"-" help:"Stamp the picture instead of previewing it."`
	Wait    bool   `env:"-" help:"With --yes: wait until it is done, for at most --timeout."`
}

// Run shows what a stamp would do, or with --yes starts it.
func (c *stampCommand) Run(ctx context.Context, root *Command, s *terminal.Streams) error {
	at, err := parse.Point(c.At)
	if err != nil {
		return terminal.Usagef("--at: %w", err)
	}
	request := client.StampRequest{X: at.X, Y: at.Y, Width: c.Width, Protect: c.Protect, Why: c.Why}
	if request.Picture, err = imagefile.Read(c.File, board.PictureBytesMax); err != nil {
		return err
	}
	if c.Yes {
		warnIfJobsWait(ctx, root, s)
		return call(ctx, root, s, func(ctx context.Context, a *client.Admin) (board.Job, error) {
			job, err := a.Stamp(ctx, request)
			if err == nil && c.Wait {
				job, err = waitForJob(ctx, a, job)
			}
			return job, err
		}, printStartedJob)
	}
	if isSameFile(c.File, c.PNG) {
		return terminal.Usagef("the preview would overwrite the picture: name another file with --png")
	}
	return call(ctx, root, s, func(ctx context.Context, a *client.Admin) (client.StampPlan, error) {
		plan, err := a.PlanStamp(ctx, request)
		return plan, errors.Join(err, savePicture(c.PNG, plan.PNG))
	}, func(w *tabwriter.Writer, p client.StampPlan) {
		fmt.Fprintf(w, "%s would change.\n", terminal.FormatCount(p.Tiles, "tile"))
		if p.OffPalette > 0 {
			fmt.Fprintf(w, "The palette lacks the colour of %s, which would get the nearest one.\n", terminal.FormatCount(p.OffPalette, "tile"))
		}
		if c.Protect {
			fmt.Fprintln(w, "The whole rectangle would be protected, its transparent parts too.")
		}
		printPicture(w, c.PNG, p.Picture, p.Shrink)
		fmt.Fprintln(w, "Nothing was changed: add --yes to stamp the picture.")
	})
}

func isSameFile(a, b string) bool {
	infoA, errA := os.Stat(a)
	infoB, errB := os.Stat(b)
	return errA == nil && errB == nil && os.SameFile(infoA, infoB)
}
