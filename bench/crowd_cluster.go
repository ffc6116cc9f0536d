package main

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"sync/atomic"
	"time"

	"github.com/placed-board/placed/bench/baseline"
	"github.com/placed-board/placed/bench/internal/target"
	"github.com/placed-board/placed/bench/load"
	"github.com/placed-board/placed/bench/load/ledger"
	"github.com/placed-board/placed/bench/measure"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
)

const (
	// playerPause is the shortest time between two placements of a player on a cluster. It is longer than an answer
	// may take, so that slow answers do not lower the offered rate.
	playerPause = 10 * time.Second
	// pageRefusalsMax is the "busy" at which the page gives a placement up.
	pageRefusalsMax = 4
	// The run begins without the missing viewers if their number has reached no new low for gatherStall,
	// which is longer than a page's backoff, or after gatherTimeout.
	gatherStall   = 40 * time.Second
	gatherTimeout = 4 * time.Minute
	// recoveryTimeout ends the wait for the rate and the viewers after a fault.
	recoveryTimeout = 3 * time.Minute
	// crowdThreads is the least number of threads for the players and listeners. With one thread for each full core,
	// the players wait behind the listeners, and fall seconds behind their schedule.
	crowdThreads = 8
	// progressEvery is the time between two lines of progress.
	progressEvery = 10 * time.Second
)

// clusterCrowd is a run of the command crowd on a cluster. One storm lasts through all of its phases.
type clusterCrowd struct {
	*crowdRun
	out       *output
	begun     time.Time
	monitor   *monitor
	cassandra []int // process IDs
	placing   *load.Storm
	ended     atomic.Bool // ends the storm
	answers   measure.Timeline
	players   *load.Sessions
	listeners *load.Listeners
	killed    int      // the index of the killed node; -1 for none
	reports   []func() // of the finished phases; they run at the end, because they may wait for slow nodes

	logged         time.Time // of the last line of progress
	loggedAccepted int64
}

func (c *crowdCommand) runOnCluster(ctx context.Context, out *output) (err error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	runtime.GOMAXPROCS(max(runtime.GOMAXPROCS(0), crowdThreads))
	r := &clusterCrowd{crowdRun: &crowdRun{crowdCommand: c}, out: out, begun: time.Now(), killed: -1}
	flags := targetFlags{
		Placed: c.Placed, DataDir: c.DataDir, storeFlags: c.storeFlags,
		Width: boardSide, Height: boardSide, Cooldown: crowdCooldown,
	}
	if r.server, err = flags.open(ctx); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, r.close(ctx)) }()
	for i, node := range r.server.frontends {
		r.logf("node %d: process %d, %s, admin %s, folder %s", i+1, node.PID(), node.URL, node.AdminURL, node.DataDir)
	}
	r.report = out.start(r.server.describe(), fmt.Sprintf(
		"%d viewers, %d nodes on Cassandra, %g placements/s by %d players, %d listeners, steady for %v",
		c.Sessions, c.Nodes, c.Rate, c.Users, c.Listeners, c.Duration))
	r.latencies = r.report.AddTable("latency in the steady phase", measure.SummaryColumns(""))
	r.cassandra = target.CassandraPIDs(ctx, c.CassandraHosts)
	r.monitor = startMonitor(ctx, r.server.frontends)
	if err := r.connectPlayers(ctx); err != nil {
		return err
	}
	if err := r.connectViewers(ctx); err != nil {
		return err
	}
	if err := r.play(ctx); err != nil { // bench itself has failed, or was interrupted
		r.report.AddChecks(measure.Zero("steps that could not finish", 1, err.Error()))
	}
	r.logf("done")
	return out.finish(r.report)
}

func (r *clusterCrowd) logf(format string, a ...any) {
	now := time.Now()
	r.out.logf("%s %3.0f s: %s", now.Format(time.TimeOnly), now.Sub(r.begun).Seconds(), fmt.Sprintf(format, a...))
}

// close kills the nodes, because handing their shards over one by one would only take time.
func (r *clusterCrowd) close(ctx context.Context) error {
	err := r.server.node.KillAll()
	if r.players != nil {
		r.players.Close()
	}
	if r.listeners != nil {
		r.listeners.Close()
	}
	return errors.Join(err, r.disconnect(ctx), r.server.close())
}

// connectPlayers prepares the storm, and connects its players and listeners.
func (r *clusterCrowd) connectPlayers(ctx context.Context) (err error) {
	srv := r.server
	plan := r.flags(r.Window, r.Duration).plan(srv)
	plan.RetryShare = 0 // their refusals would hide those that players see
	if err := plan.Validate(); err != nil {
		return usageError(err)
	}
	longer := plan
	longer.Duration += r.Window + time.Hour
	events := func(yield func(measure.Event) bool) {
		longer.Events()(func(e measure.Event) bool { return !r.ended.Load() && yield(e) })
	}
	r.placing = load.New(load.Config{Plan: plan, Events: events, Cooldown: srv.cooldown(), RefusalsMax: pageRefusalsMax})
	r.placing.Latencies.Until, r.placing.Latencies.Accepted = r.Window+r.Duration, &r.answers

	listening := load.ListenOptions{Balancer: srv.addresses(), Screens: true}
	if r.listeners, err = load.Listen(ctx, srv.urls(), &srv.settings, r.Listeners, listening); err != nil {
		return err
	}
	body, err := srv.api.Board(ctx)
	if err != nil {
		return fmt.Errorf("fetch the board: %w", err)
	}
	if len(body.Chunks) > 0 {
		return errors.New("the keyspace holds a board already: name a new --keyspace")
	}
	playing := load.SessionOptions{Balancer: srv.addresses(), Tokens: signedTokens(r.Sessions, r.Users)}
	r.players, err = load.OpenSessions(ctx, r.placing, srv.urls(), playing)
	return err
}

func (r *clusterCrowd) connectViewers(ctx context.Context) error {
	r.logf("connect the viewers")
	config, err := sinkConfig(ctx, r.server, r.Sessions, false, "")
	if err != nil {
		return err
	}
	config.Path += "?groups=1"
	config.Tokens, config.Backoff, config.Pages = signedTokens(0, r.Sessions), pageBackoff(r.Sessions), true
	if r.sinks, err = baseline.OpenSinks(ctx, config, sinkArgs...); err != nil {
		return err
	}
	r.logged = time.Now()
	most, mostAt := 0, time.Now()
	return r.watch(ctx, time.Now().Add(gatherTimeout), func(viewers baseline.SinkStats) bool {
		if viewers.Connected > most {
			most, mostAt = viewers.Connected, time.Now()
		}
		return most == r.Sessions || time.Since(mostAt) > gatherStall
	})
}

// watch updates the viewers every second, until a time or until done returns true. done may be nil.
func (r *clusterCrowd) watch(ctx context.Context, until time.Time, done func(baseline.SinkStats) bool) error {
	for time.Now().Before(until) {
		if err := load.Sleep(ctx, min(time.Second, time.Until(until))); err != nil {
			return err
		}
		viewers, err := r.sinks.UpdatePages(ctx, r.listeners.Shown())
		if err != nil {
			return err
		}
		if passed := time.Since(r.logged); passed >= progressEvery {
			accepted := r.placing.Accepted()
			r.logf("%.0f accepted/s, %d players wait, %d viewers; so far %d dropped, %d failed joins",
				float64(accepted-r.loggedAccepted)/passed.Seconds(), r.placing.Unanswered(),
				viewers.Connected, viewers.Closed, viewers.Failures.Total())
			r.logged, r.loggedAccepted = time.Now(), accepted
		}
		if done != nil && done(viewers) {
			break
		}
	}
	return nil
}

// play runs the storm through the steady phase and a fault, and then checks the board.
func (r *clusterCrowd) play(ctx context.Context) error {
	r.logf("warm up")
	r.placing.Begin()
	placed := make(chan error, 1)
	go func() { placed <- r.placing.Run(ctx) }()
	fault := r.killNode
	if r.Outage {
		fault = r.cutViewers
	}
	err := r.holdSteady(ctx)
	if err == nil { // give the last placements of the steady phase time to finish
		err = r.watch(ctx, time.Now().Add(r.Window), nil)
	}
	if err == nil {
		err = fault(ctx)
	}
	r.ended.Store(true)
	r.logf("disconnect the viewers, and check the board")
	if err := r.disconnect(ctx); err != nil { // the viewers are gone anyway, and the board must still be checked
		r.logf("%v", err)
	}
	err = errors.Join(err, <-placed)
	for _, report := range r.reports {
		report()
	}
	if err != nil {
		return err
	}
	checks := r.audit(ctx)
	r.reportLatencies()
	r.report.AddChecks(checks...)
	r.logf("verify the journals")
	r.report.AddChecks(r.server.verify(ctx)...)
	return nil
}

// holdSteady measures the steady phase, and resizes the regions in its middle.
func (r *clusterCrowd) holdSteady(ctx context.Context) error {
	from := r.placing.Start().Add(r.Window)
	resized := make(chan error, 1)
	admin := r.server.admin
	go func() { resized <- r.resizeRegions(ctx, admin, from.Add(r.Duration/2)) }()
	before, err := r.sampleAt(ctx, from)
	if err != nil {
		return err
	}
	r.logf("steady phase")
	after, err := r.sampleAt(ctx, from.Add(r.Duration))
	if err != nil {
		return err
	}
	r.reports = append(r.reports, func() {
		r.reportSteady(before, after)
		if err := <-resized; err != nil {
			r.report.AddChecks(measure.NotMeasured("resizing the regions", "succeeds", err.Error()))
		}
	})
	return nil
}

func (r *clusterCrowd) resizeRegions(ctx context.Context, admin *client.Admin, at time.Time) error {
	if err := measure.TimerWait(ctx, at); err != nil {
		return err
	}
	return r.monitor.retry(ctx, "resize the regions", func(ctx context.Context) error {
		const side = 2 * board.BlockSize
		current, err := admin.Settings(ctx)
		if err != nil || current.RegionSize == side {
			return err
		}
		patch := client.SettingsPatch{RegionSize: new(side)}
		_, err = admin.ChangeSettings(ctx, current.Version, patch, "crowd")
		return err
	})
}

// killNode kills the jobs node, whose death costs the most, and waits until the rate and the viewers are back.
func (r *clusterCrowd) killNode(ctx context.Context) error {
	srv := r.server
	node := r.monitor.releaseJobsNode()
	before, err := r.sampleAt(ctx, time.Now())
	if err != nil {
		return err
	}
	before.cluster() // the metrics must not include the kill
	r.killed = slices.Index(srv.frontends, node)
	survivor := srv.frontends[(r.killed+1)%r.Nodes]
	srv.api = &client.API{URL: survivor.URL}
	if srv.admin, err = survivor.Admin(); err != nil {
		return err
	}
	r.logf("kill node %d", r.killed+1)
	return r.awaitRecovery(ctx, before, node.Kill, r.reportKill)
}

// cutViewers closes the connections of all viewers at once, as a dead balancer would, and waits until they are back.
func (r *clusterCrowd) cutViewers(ctx context.Context) error {
	before, err := r.sampleAt(ctx, time.Now())
	if err != nil {
		return err
	}
	before.cluster() // the metrics must not include the outage
	r.logf("cut all viewers")
	return r.awaitRecovery(ctx, before, func() error { return r.sinks.Cut(ctx) }, r.reportOutage)
}

// awaitRecovery causes a fault, waits until the rate and the viewers are back, and plans the report.
func (r *clusterCrowd) awaitRecovery(
	ctx context.Context, before crowdSample, fault func() error, report func(before, after crowdSample, back *recovery),
) error {
	start := time.Now()
	back := recovery{rate: r.Rate, window: r.Window, samples: []rateSample{{0, r.placing.Accepted()}}}
	if err := fault(); err != nil {
		return err
	}
	err := r.watch(ctx, start.Add(recoveryTimeout), func(viewers baseline.SinkStats) bool {
		all := viewers.Connected == r.Sessions && viewers.Closed > before.viewers.Closed
		back.observe(time.Since(start), r.placing.Accepted(), all)
		return back.rateIsBack() && all
	})
	if err != nil {
		return err
	}
	after, err := r.sampleAt(ctx, time.Now())
	if err != nil {
		return err
	}
	r.reports = append(r.reports, func() { report(before, after, &back) })
	return nil
}

// audit compares the answers with the board and the listeners.
func (r *clusterCrowd) audit(ctx context.Context) []measure.Check {
	audit, failures, err := auditPatiently(ctx, r.server, r.placing, r.listeners)
	r.count("auditFailedRequests", "failed requests of the final check", failures)
	if err != nil {
		return []measure.Check{measure.NotMeasured("lost and extra tiles", "0", err.Error())}
	}
	evidence := ledger.Evidence{After: audit.After, Stale: audit.Stale, Sole: true}
	return boardChecks(r.placing, evidence, audit.Divergent, r.listeners.Stats())
}
