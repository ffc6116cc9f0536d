package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"image/png"
	"slices"
	"time"

	"github.com/placed-board/placed/bench/measure"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
)

const (
	// pastAfterHourMax is the limit for a rollback of the last hour, from its request to the first past board
	// without those placements.
	pastAfterHourMax = 2 * time.Second
	pastPollEvery    = 20 * time.Millisecond
	pastTimeout      = 10 * time.Minute // for all rollbacks
)

type pastCommand struct {
	historyFlags
	resultsFlag
}

// Run imports a history that ends now, and rolls parts of it back.
func (c *pastCommand) Run(ctx context.Context, out *output) error {
	out.results = c.Results
	endMs := time.Now().Unix() * 1000
	return c.withRecentBoard(ctx, out, endMs, func(srv *server) error {
		ctx, cancel := context.WithTimeout(ctx, pastTimeout)
		defer cancel()
		const note = "%d placements in three days; time until the newest past board is served in its new form"
		report := out.start(srv.describe(), fmt.Sprintf(note, c.Rows))
		table := report.AddTable("past boards", []string{"after", "served ms", "job done by ms"})
		run := pastRun{srv: srv, atMs: endMs, report: report, table: table}
		if err := run.steps(ctx); err != nil {
			return err
		}
		return out.finish(report)
	})
}

// pastRun asks for one past board again and again.
type pastRun struct {
	srv    *server
	atMs   int64
	shown  []byte // that board, as the node last served it
	report *measure.Report
	table  *measure.Table
}

func (r *pastRun) steps(ctx context.Context) error {
	if err := r.afterStart(ctx, "a start without rollbacks"); err != nil {
		return err
	}
	if err := r.compareSeen(ctx); err != nil {
		return err
	}
	troll, err := r.somePainter(ctx)
	if err != nil {
		return err
	}
	oneUser := client.RollbackRequest{User: troll, SinceMs: 1}
	if _, _, err := r.afterJob(ctx, "a rollback of one user's whole history", oneUser); err != nil {
		return err
	}
	everywhere := new(r.srv.settings.Bounds())
	lastHour := client.RollbackRequest{Rect: everywhere, SinceMs: r.atMs - time.Hour.Milliseconds()}
	job, took, err := r.afterJob(ctx, "a rollback of the last hour", lastHour)
	if err != nil {
		return err
	}
	r.report.AddChecks(measure.Within("past board after a rollback of the last hour", took, pastAfterHourMax))
	if _, _, err := r.afterJob(ctx, "its undo", client.RollbackRequest{Undo: job.ID}); err != nil {
		return err
	}
	allTime := client.RollbackRequest{Rect: everywhere, SinceMs: 1}
	if _, _, err := r.afterJob(ctx, "a rollback of all time", allTime); err != nil {
		return err
	}
	if _, err := r.srv.restart(ctx); err != nil {
		return err
	}
	return r.afterStart(ctx, "a restart with these rollbacks")
}

// somePainter returns a user whose rollback changes the board.
func (r *pastRun) somePainter(ctx context.Context) (board.UserID, error) {
	hotSpot := board.Rect{X: boardSide / 2, Y: boardSide / 2, Width: hotSide, Height: hotSide}
	painters, err := r.srv.admin.Painters(ctx, hotSpot, 0)
	if err != nil || len(painters.People) == 0 {
		return "", errors.Join(errors.New("find a painter"), err)
	}
	return painters.People[0].User, nil
}

func (r *pastRun) afterStart(ctx context.Context, name string) error {
	r.shown = nil
	begin := time.Now()
	err := r.awaitChange(ctx)
	r.table.Add(name, measure.Millis(time.Since(begin)), "")
	return err
}

// afterJob starts a job, and returns how long the past board took to change. That board must then equal the
// live one when the job is done.
func (r *pastRun) afterJob(
	ctx context.Context, name string, request client.RollbackRequest,
) (board.Job, time.Duration, error) {
	begin := time.Now()
	job, err := r.srv.admin.Rollback(ctx, request)
	if err == nil {
		err = r.awaitChange(ctx)
	}
	took := time.Since(begin)
	if err == nil {
		err = r.awaitJob(ctx, job.ID)
	}
	if err != nil {
		return job, 0, fmt.Errorf("%s: %w", name, err)
	}
	r.table.Add(name, measure.Millis(took), measure.Millis(time.Since(begin)))
	var live bytes.Buffer
	_, err = r.srv.admin.Export(ctx, client.ExportQuery{Format: "png"}, &live)
	differing, diffErr := differingPixels(live.Bytes(), r.shown)
	r.report.AddChecks(measure.Zero("tiles that differ from the live board after "+name, differing, ""))
	return job, took, errors.Join(err, diffErr)
}

// awaitChange asks for the past board until it differs from the last one.
func (r *pastRun) awaitChange(ctx context.Context) error {
	config, err := r.srv.api.Config(ctx)
	if err != nil {
		return err
	}
	for {
		picture, err := r.srv.api.BoardPNGAt(ctx, config.Epoch, r.atMs)
		problem, refused := errors.AsType[*client.Problem](err)
		busy := refused && problem.Code == board.CodeBusy.String()
		if err != nil && !busy {
			return err
		}
		if !busy && !bytes.Equal(picture, r.shown) {
			r.shown = picture
			return nil
		}
		if err := sleep(ctx, pastPollEvery); err != nil {
			return err
		}
	}
}

func (r *pastRun) awaitJob(ctx context.Context, id string) error {
	for {
		jobs, err := r.srv.admin.Jobs(ctx)
		if err != nil || slices.ContainsFunc(jobs, func(j board.Job) bool { return j.ID == id && j.Done }) {
			return err
		}
		if err := sleep(ctx, pastPollEvery); err != nil {
			return err
		}
	}
}

// differingPixels compares two PNG files of the board.
func differingPixels(a, b []byte) (n int, _ error) {
	first, firstErr := png.Decode(bytes.NewReader(a))
	second, secondErr := png.Decode(bytes.NewReader(b))
	if err := errors.Join(firstErr, secondErr); err != nil {
		return 0, err
	}
	for y := range boardSide {
		for x := range boardSide {
			if first.At(x, y) != second.At(x, y) {
				n++
			}
		}
	}
	return n, nil
}
