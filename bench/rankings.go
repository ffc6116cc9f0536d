package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/placed-board/placed/bench/measure"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
)

const (
	rankingsPollEvery = 100 * time.Millisecond
	rankingsTimeout   = 20 * time.Minute // for the rebuild and the recount together
)

type rankingsCommand struct {
	historyFlags
	resultsFlag
}

// Run imports a history that ends now, and lets a node count it. Then it rolls back the best player.
func (c *rankingsCommand) Run(ctx context.Context, out *output) error {
	out.results = c.Results
	endMs := time.Now().Unix() * 1000
	return c.withRecentBoard(ctx, out, endMs, func(srv *server) error {
		ctx, cancel := context.WithTimeout(ctx, rankingsTimeout)
		defer cancel()
		const note = "%d placements in three days; nobody places meanwhile; the times include the node's cache"
		report := out.start(srv.describe(), fmt.Sprintf(note, c.Rows))
		table := report.AddTable("rankings", []string{"step", "s", "CPU s", "MiB resident", "MiB at most", "players"})
		run := rankingsRun{srv: srv, report: report, table: table}
		if err := run.steps(ctx, int(c.Rows)); err != nil {
			return err
		}
		return out.finish(report)
	})
}

// rankingsRun asks for the rankings again and again.
type rankingsRun struct {
	srv    *server
	top    board.PeriodRankings // of the event, as the node last served them
	report *measure.Report
	table  *measure.Table
}

func (r *rankingsRun) steps(ctx context.Context, placements int) error {
	if err := r.measure("before the first request", func() error { return nil }); err != nil {
		return err
	}
	if err := r.measure("rebuild", func() error { return r.await(ctx, placements) }); err != nil {
		return err
	}
	r.report.AddChecks(measure.Zero("placements that the rebuild has missed", placements-r.top.Placements, ""))
	if len(r.top.Placed.Players) == 0 {
		return errors.New("find the best player: the rankings are empty")
	}
	best := r.top.Placed.Players[0]
	name := fmt.Sprintf("recount after the rollback of a player with %d placements", best.Tiles)
	return r.measure(name, func() error {
		if _, err := r.srv.admin.Rollback(ctx, client.RollbackRequest{User: best.User, SinceMs: 1}); err != nil {
			return err
		}
		return r.await(ctx, placements-best.Tiles)
	})
}

// measure runs a step, and adds its time and the node's memory afterwards to the table.
func (r *rankingsRun) measure(name string, step func() error) error {
	begin, cpu := time.Now(), r.srv.cpu()
	if err := step(); err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	took, used := time.Since(begin), r.srv.cpu()-cpu
	resident, err := measure.ProcessRSS(r.srv.node.PID())
	peak, peakErr := measure.ProcessPeakRSS(r.srv.node.PID())
	r.table.Add(name, fmt.Sprintf("%.1f", took.Seconds()), fmt.Sprintf("%.1f", used.Seconds()),
		resident>>20, peak>>20, r.top.Players)
	return errors.Join(err, peakErr)
}

// await waits for rankings with at most a number of placements.
func (r *rankingsRun) await(ctx context.Context, placementsMax int) error {
	for {
		top, err := r.srv.api.Rankings(ctx)
		if err != nil {
			return err
		}
		r.top = top.Event
		if !top.Loading && r.top.Placements <= placementsMax {
			return nil
		}
		if err := sleep(ctx, rankingsPollEvery); err != nil {
			return err
		}
	}
}
