package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	"github.com/placed-board/placed/bench/baseline"
	"github.com/placed-board/placed/bench/load"
	"github.com/placed-board/placed/bench/measure"
)

const (
	// Sessions that are not back returnTimeout after their edge was killed count as lost.
	returnTimeout   = time.Minute
	returnPollEvery = 200 * time.Millisecond
)

// pageBackoff returns the longest time that a page waits before its first reconnect (docs/protocol.md, section 8).
func pageBackoff(online int) time.Duration {
	return min(max(time.Second, time.Duration(online)*time.Second/10_000), 25*time.Second)
}

// killEdge kills the last edge in the middle of a storm. Its part of the crowd, the users and the listeners moves to the other edges.
func (r *crowdRun) killEdge(ctx context.Context) error {
	warmup := r.Window / 5
	var accepted [3]int64 // one window before the kill, at the kill, and one window later
	run, err := r.storm(ctx, "edge killed", r.flags(warmup, 2*r.Window), func(ctx context.Context, s *load.Storm) error {
		count := func(window int) error {
			err := measure.TimerWait(ctx, s.Start().Add(warmup+time.Duration(window)*r.Window))
			accepted[window] = s.Accepted()
			return err
		}
		if err := errors.Join(count(0), count(1)); err != nil {
			return err
		}
		counted := make(chan error, 1)
		go func() { counted <- count(2) }()
		return errors.Join(r.killAndAwaitReturn(ctx), <-counted)
	})
	if err != nil {
		return err
	}
	r.server.frontends = r.server.frontends[:r.Edges-1]
	r.ackAfterKill = run.curves.accepted.PercentileFrom(warmup+r.Window, 99)
	r.total("ackAfterKillSeconds", "seconds to an acknowledgement after the kill, p99", r.ackAfterKill.Seconds())
	r.atLeast("afterKillRatio", "accepted rate: after an edge is killed / before", quotient(accepted[2]-accepted[1], accepted[1]-accepted[0]), crowdAfterKillMin)
	return nil
}

func (r *crowdRun) killAndAwaitReturn(ctx context.Context) error {
	start, held := time.Now(), r.Sessions/r.Edges
	if err := r.server.frontends[r.Edges-1].Kill(); err != nil {
		return err
	}
	var stats baseline.SinkStats
	for (stats.Closed < held || stats.Connected < r.Sessions) && time.Since(start) < returnTimeout {
		var err error
		if stats, err = statsAt(ctx, r.sinks, time.Now().Add(returnPollEvery)); err != nil {
			return err
		}
	}
	r.total("reconnectSeconds", fmt.Sprintf("seconds until the killed edge's %d sessions are back", held), time.Since(start).Seconds())
	r.report.AddChecks(
		measure.Zero("sessions that did not come back", r.Sessions-stats.Connected, ""),
		measure.Zero("sessions lost by the other edges", stats.Closed-held, ""))
	return nil
}

// restartOwner kills the node that has the store during a storm, and starts it again. The edges must keep their sessions.
func (r *crowdRun) restartOwner(ctx context.Context) error {
	before, err := r.sinks.Stats(ctx)
	if err != nil {
		return err
	}
	run, err := r.storm(ctx, "owner restarted", r.flags(0, r.Window), func(ctx context.Context, _ *load.Storm) error {
		if err := errors.Join(load.Sleep(ctx, r.Window/5), r.server.node.Kill()); err != nil {
			return err
		}
		return r.server.node.Start(ctx)
	})
	if err != nil {
		return err
	}
	after, err := r.sinks.Stats(ctx)
	if err != nil {
		return err
	}
	r.total("ownerReadySeconds", "seconds until the restarted owner is ready", r.server.node.ReadyAfter.Seconds())
	closed, who := after.Closed-before.Closed, ""
	if closed+run.lost > 0 {
		who = fmt.Sprintf("connections that ended: %d of the crowd, %d of listeners, %d of users",
			closed, run.listeners.Losses, run.lost-int(run.listeners.Losses))
	}
	r.report.AddChecks(measure.Zero("sessions lost when the owner restarts", closed+run.lost, who))
	return nil
}

// rush has visitors open the page on one node during a storm. They run in another process, so that they do not delay the storm's users.
func (r *crowdRun) rush(ctx context.Context) error {
	var result load.RushResult
	warmup := r.Window / 5
	_, err := r.storm(ctx, "rush", r.flags(warmup, r.Window), func(ctx context.Context, _ *load.Storm) error {
		if err := load.Sleep(ctx, warmup); err != nil {
			return err
		}
		child, err := measure.StartSelf(visitorsArgs...)
		if err != nil {
			return err
		}
		return errors.Join(child.Call(ctx, load.Rush{URL: r.server.urls()[0], Visitors: r.Visitors, Within: r.Window}, &result), child.Close())
	})
	if err != nil {
		return err
	}
	r.latencies.AddSummary("page load until the board, rush", result.Waits)
	r.total("pageLoadKiB", "KiB of a page load", float64(result.Bytes)/1024/float64(r.Visitors))
	r.total("rushResends", "requests sent again because a visitor waited for a processor", float64(result.Resends))
	r.atMost("rushSlowestSeconds", fmt.Sprintf("seconds to the board, slowest of %d visitors", r.Visitors), result.Waits.Max.Seconds(), rushWaitMax.Seconds())
	r.report.AddChecks(measure.Zero("visitors who got no board", result.Failed, result.FirstError))
	return nil
}

// visitorsCommand reads a load.Rush from standard input and prints its result. It stops early when its input ends.
type visitorsCommand struct{}

func (c *visitorsCommand) Run(ctx context.Context) error {
	var rush load.Rush
	if err := json.NewDecoder(os.Stdin).Decode(&rush); err != nil {
		return fmt.Errorf("read the rush: %w", err)
	}
	ctx, cancel := context.WithCancel(ctx)
	go func() {
		defer cancel()
		_, _ = io.Copy(io.Discard, os.Stdin)
	}()
	result, err := rush.Run(ctx)
	if err != nil {
		return err
	}
	return json.NewEncoder(os.Stdout).Encode(result)
}
