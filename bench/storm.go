package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"runtime"
	"runtime/pprof"
	"strings"
	"sync"
	"time"

	"github.com/placed-board/placed/bench/baseline"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/load"
	"github.com/placed-board/placed/internal/load/ledger"
	"github.com/placed-board/placed/internal/measure"
)

// stormFlags describe the traffic of a storm.
type stormFlags struct {
	loadFlags
	Rate          float64 `help:"Placements per second to offer, all users together." default:"333"`
	Users         int     `help:"Users who place tiles." default:"2000"`
	Listeners     int     `help:"Sessions that mirror the whole board." default:"100"`
	Seed          uint64  `help:"Random seed." default:"1"`
	CooldownAware bool    `help:"Schedule users only after their cooldown. Otherwise some place too early and must be refused."`
	ClosedLoop    bool    `help:"Every user places as soon as it may; --rate is ignored."`
	HotShare      float64 `help:"Fraction of the placements that go to the hot spot." default:"0.8"`
	HotArea       float64 `help:"Fraction of the board that is the hot spot." default:"0.1"`
	Doublers      int     `help:"Users who submit on several connections at once, and keep opening and closing more. -1 means 1% of users, at most 20." default:"-1"`
	Connections   int     `help:"Permanent connections of each such user." default:"3"`
	RetryShare    float64 `help:"Fraction of the placements that are sent again later, with their old nonce." default:"0.05"`
}

type stormCommand struct {
	stormFlags
	targetFlags
	resultsFlag
	reportFlag
	LatencyLimits bool   `help:"Check acknowledgement latency: p50 within two fsyncs plus 1 ms, p99 within 20 ms. With --store=cassandra: p99 within three times that of two conditional inserts, over --pairs runs."`
	CPUProfile    string `help:"File for a CPU profile of bench itself, to see what the load generator costs." placeholder:"FILE"`
	Pairs         int    `help:"Alternate a baseline (echo server or conditional inserts) with a closed-loop storm this many times, and check the median ratio." default:"0"`
}

const doublersDefaultMax = 20

// plan makes the schedule for a board.
func (f *stormFlags) plan(srv *server) measure.PlanConfig {
	doublers := f.Doublers
	if doublers < 0 {
		doublers = min(f.Users/100, doublersDefaultMax)
	}
	plan := measure.PlanConfig{
		Seed: f.Seed, Rate: f.Rate, Warmup: f.Warmup, Duration: f.Duration, Users: f.Users,
		Width: srv.settings.Width, Height: srv.settings.Height, Colours: openColours(srv),
		HotShare: f.HotShare, HotArea: f.HotArea, Doublers: doublers, RetryShare: f.RetryShare,
	}
	if f.CooldownAware {
		plan.Cooldown = srv.cooldown()
	}
	return plan
}

// openColours returns the number of colours before the first closed one.
func openColours(srv *server) int {
	for i, entry := range srv.settings.Palette {
		if entry.Closed {
			return i
		}
	}
	return len(srv.settings.Palette)
}

// filesSpare is how many file descriptors a run needs besides its sessions.
const filesSpare = 300

func (f *stormFlags) validate() error {
	if err := f.loadFlags.validate(); err != nil {
		return err
	}
	if f.Listeners < 0 || f.Connections < 1 {
		return usageError(fmt.Errorf("listeners %d must not be negative, and connections %d must be at least 1", f.Listeners, f.Connections))
	}
	files := f.Users + max(f.Doublers, doublersDefaultMax)*f.Connections + f.Listeners + filesSpare
	if limit := measure.FilesMax(); limit > 0 && files > limit {
		return usageError(fmt.Errorf("%d users and %d listeners need about %d files, and this process may open %d", f.Users, f.Listeners, files, limit))
	}
	return nil
}

func (c *stormCommand) Run(ctx context.Context, out *output) (err error) {
	if err := c.validate(); err != nil {
		return err
	}
	if c.Pairs > 0 && c.Report != "" {
		return usageError(errors.New("--report describes a single storm: leave out --pairs"))
	}
	ackPairs := c.LatencyLimits && c.Store == storeCassandra && c.URL == ""
	if ackPairs && c.ClosedLoop {
		return usageError(errors.New("--latency-limits needs an open loop: leave out --closed-loop"))
	}
	out.results, out.page = c.Results, c.Report
	srv, err := c.open(ctx)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, srv.close()) }()
	if err := c.plan(srv).Validate(); err != nil && !c.ClosedLoop {
		return usageError(err)
	}
	if c.Pairs > 0 && !ackPairs {
		c.ClosedLoop = true
	}
	report := out.start(srv.describe(), c.describe())
	stopProfile, err := profile(c.CPUProfile)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, stopProfile()) }()
	switch {
	case ackPairs:
		err = c.runAckPairs(ctx, srv, report, out)
	case c.Pairs > 0:
		err = c.runPairs(ctx, srv, report, out)
	default:
		err = c.runOnce(ctx, srv, report)
	}
	if err != nil {
		return err
	}
	return out.finish(report)
}

// runOnce runs a single storm, without a baseline.
func (c *stormCommand) runOnce(ctx context.Context, srv *server, report *measure.Report) error {
	run, err := c.storm(ctx, srv, stormOptions{})
	if err != nil {
		return err
	}
	run.report(report)
	report.Charts = run.curves.charts()
	report.AddChecks(run.checks...)
	if c.LatencyLimits {
		if err := c.latencyLimits(ctx, run, report); err != nil {
			return err
		}
	}
	report.AddChecks(srv.verify(ctx)...)
	return nil
}

// profile writes a CPU profile of this process until stop is called; an empty path does nothing.
func profile(path string) (stop func() error, err error) {
	if path == "" {
		return func() error { return nil }, nil
	}
	file, err := os.Create(path)
	if err != nil {
		return nil, fmt.Errorf("profile: %w", err)
	}
	if err := pprof.StartCPUProfile(file); err != nil {
		return nil, errors.Join(fmt.Errorf("profile: %w", err), file.Close())
	}
	return func() error {
		pprof.StopCPUProfile()
		return file.Close()
	}, nil
}

func (f *stormFlags) describe() string {
	kind := fmt.Sprintf("open loop at %g/s", f.Rate)
	if f.ClosedLoop {
		kind = "closed loop"
	}
	return fmt.Sprintf("%s, %d users, %d listeners, seed %d, %v after a warm-up of %v", kind, f.Users, f.Listeners, f.Seed, f.Duration, f.Warmup)
}

// stormRun holds the results of one storm.
type stormRun struct {
	flags     *stormFlags
	result    load.Result
	latencies *measure.Latencies
	fanout    measure.Summary
	listeners load.ListenerStats
	serverCPU time.Duration // within the measured time
	clientCPU time.Duration
	churned   int64
	lost      int // connections of users and listeners that broke
	checks    []measure.Check
	curves    *curves
}

// catchUpTimeout is how long listeners may take to catch up after the last placement.
const catchUpTimeout = 15 * time.Second

// stormOptions customize a storm. All fields are optional.
type stormOptions struct {
	events     *history                                       // replaces the plan's placements
	name       string                                         // tells the users of several storms on one board apart
	dial       func(listener int) load.DialFunc               // opens a listener's connection
	balancer   load.Balancer                                  // moves sessions away from a dead node
	healthy    func(listener int) bool                        // selects the listeners whose latency counts
	background func(ctx context.Context, s *load.Storm) error // runs concurrently; the storm waits for it
	atEnd      func(*load.Listeners)                          // runs when the last placement is answered
}

// storm connects users and listeners, sends the load, and checks the answers against the board.
func (f *stormFlags) storm(ctx context.Context, srv *server, options stormOptions) (*stormRun, error) {
	plan := f.plan(srv)
	before, err := srv.api.Board(ctx)
	if err != nil {
		return nil, fmt.Errorf("fetch the board: %w", err)
	}
	listeners, err := load.Listen(ctx, srv.urls(), &srv.settings, f.Listeners, load.ListenOptions{Dial: options.dial, Balancer: options.balancer})
	if err != nil {
		return nil, err
	}
	defer listeners.Close()
	config := load.Config{Plan: plan, Closed: f.ClosedLoop, Cooldown: srv.cooldown(), Connections: f.Connections, Wait: measure.PreciseWait}
	if options.events != nil {
		config.Events = options.events.Events()
	}
	s := load.New(config)
	run := &stormRun{flags: f, curves: newCurves(s)}
	prefix := fmt.Sprintf("bench%s-%x", options.name, time.Now().UnixNano())
	sessions, err := load.OpenSessions(ctx, s, srv.urls(), load.SessionOptions{Prefix: prefix, Balancer: options.balancer})
	if err != nil {
		return nil, err
	}
	defer sessions.Close()

	if !f.ClosedLoop {
		// The thread that paces an open loop sleeps in the kernel. An extra processor keeps it from delaying the readers.
		processors := runtime.GOMAXPROCS(0)
		runtime.GOMAXPROCS(processors + 1)
		defer runtime.GOMAXPROCS(processors)
	}
	if err := run.sendLoad(ctx, srv, s, sessions, options); err != nil {
		return nil, err
	}
	if options.atEnd != nil {
		options.atEnd(listeners)
	}
	after, divergent, err := listeners.Settle(ctx, srv.api, s.Ledger, catchUpTimeout)
	if err != nil {
		return nil, err
	}
	run.result, run.latencies, run.listeners = s.Result(), s.Latencies, listeners.Stats()
	run.lost = int(sessions.Losses() + run.listeners.Losses)
	run.fanout = listeners.Fanout(s.Ledger, load.FanoutConfig{
		Start: s.Start(), From: plan.Warmup, To: plan.Warmup + plan.Duration, Listener: options.healthy,
		User:     func(user int) bool { return user >= plan.Doublers }, // doublers cause their own delays
		Timeline: &run.curves.fanout,
	})
	evidence := ledger.Evidence{Sole: srv.exclusive, Seen: listeners.Seen()}
	if evidence.Before, err = load.Board(before); err != nil {
		return nil, err
	}
	if evidence.After, err = load.Board(after); err != nil {
		return nil, err
	}
	run.check(s, evidence, divergent, options.events)
	return run, nil
}

// sendLoad sends the storm's placements. Meanwhile it churns connections, measures CPU time, and runs the command's background task.
func (r *stormRun) sendLoad(ctx context.Context, srv *server, s *load.Storm, sessions *load.Sessions, options stormOptions) error {
	s.Begin()
	from := s.Start().Add(r.flags.Warmup)
	to := from.Add(r.flags.Duration)
	var tasks sync.WaitGroup
	churnCtx, stopChurn := context.WithCancel(ctx)
	tasks.Go(func() { r.churned, _ = sessions.Churn(churnCtx) })
	cpuCtx, stopCPU := context.WithCancel(ctx) // outlives s.Run, since the last answer may come before the measured time ends
	defer stopCPU()
	tasks.Go(func() { r.serverCPU, r.clientCPU = cpuBetween(cpuCtx, srv, from, to) })
	var backgroundErr error
	if options.background != nil {
		tasks.Go(func() { backgroundErr = options.background(ctx, s) })
	}
	err := s.Run(ctx)
	stopChurn()
	endedEarly := r.flags.ClosedLoop && time.Now().Before(to)
	if err != nil || endedEarly {
		stopCPU()
	}
	tasks.Wait()
	return errors.Join(err, backgroundErr)
}

// check sets r.checks.
func (r *stormRun) check(s *load.Storm, evidence ledger.Evidence, divergent []string, events *history) {
	r.checks = s.Ledger.Verdict(evidence)
	r.checks = append(r.checks,
		measure.Zero("divergent boards", len(divergent), strings.Join(divergent[:min(len(divergent), 3)], "; ")),
		measure.Zero("heartbeats that disagree with a mirror", int(r.listeners.Divergences), ""),
		measure.Zero("placements never answered", s.Unanswered(), ""),
		measure.AtLeast("placements on the board within the measured time", float64(r.result.InWindow), 1, "%.0f"))
	switch {
	case r.flags.ClosedLoop:
	case events != nil:
		r.checks = append(r.checks, measure.ScheduleOf(r.latencies, events.sent))
	default:
		r.checks = append(r.checks, measure.Schedule(r.latencies))
	}
}

// cpuBetween returns the CPU time that the server and this process use between two times, or zeros if ctx ends first.
func cpuBetween(ctx context.Context, srv *server, from, to time.Time) (serverCPU, clientCPU time.Duration) {
	if measure.TimerWait(ctx, from) != nil {
		return 0, 0
	}
	clientBefore, _ := measure.ProcessCPU(os.Getpid())
	serverBefore := srv.cpu()
	if measure.TimerWait(ctx, to) != nil {
		return 0, 0
	}
	clientAfter, _ := measure.ProcessCPU(os.Getpid())
	return srv.cpu() - serverBefore, clientAfter - clientBefore
}

// report adds the run's figures and tables.
func (r *stormRun) report(report *measure.Report) {
	response, service := r.latencies.Response.Summary(), r.latencies.Service.Summary()
	figures := report.Figures
	figures["placementsPerSecond"] = r.result.PerSecond
	figures["ackP50Ns"] = float64(response.P50)
	figures["ackP99Ns"] = float64(response.P99)
	figures["fanoutP50Ns"] = float64(r.fanout.P50)
	figures["fanoutP99Ns"] = float64(r.fanout.P99)

	table := report.AddTable("latency", measure.SummaryColumns(""))
	if r.flags.ClosedLoop {
		table.AddSummary("acknowledgement, from the send", service)
	} else {
		table.AddSummary("acknowledgement, from the scheduled time", response)
		table.AddSummary("acknowledgement, from the send", service)
		table.AddSummary("generator's own lag", r.latencies.Lag.Summary())
	}
	table.AddSummary("arrival at listeners, from the send", r.fanout)

	counts := report.AddTable("placements", []string{"what", "count"})
	counts.Add("accepted per second", fmt.Sprintf("%.1f", r.result.PerSecond))
	counts.Add("accepted, warm-up and end included", r.result.Totals.Accepted)
	for _, refusal := range board.Refusals {
		if n := r.result.Refused[refusal.Label]; n > 0 {
			counts.Add("refused: "+refusal.Label, n)
		}
	}
	counts.Add("answered: charged, not on the board yet", r.result.Charged)
	counts.Add("answered: unknown", r.result.Unknown)
	counts.Add("concurrent submissions by one user", r.result.Doubled)
	counts.Add("retries of answered placements", r.result.Late)
	counts.Add("retries after a timeout", r.result.Resent)
	counts.Add("sends without a connection", r.result.SendFail)
	counts.Add("notices", r.result.Notices)
	counts.Add("no final answer", r.result.Totals.Doubtful)
	counts.Add("not sent: the user's queue was full", r.result.Unsent)
	counts.Add("short-lived connections of --doublers", r.churned)
	counts.Add("frames at listeners", r.listeners.Frames)
	counts.Add("chunks repaired at listeners", r.listeners.Repairs)
	if n := time.Duration(max(1, r.result.InWindow)); r.serverCPU > 0 {
		counts.Add("CPU per placement, server, us", micros(r.serverCPU/n))
		counts.Add("CPU per placement, clients, us", micros(r.clientCPU/n))
		figures["serverCPUNsPerPlacement"] = float64(r.serverCPU / n)
	}
}

// Limits for acknowledgement latency under light load.
const (
	ackP50Fsyncs = 2
	ackP50Margin = time.Millisecond
	ackP99Max    = 20 * time.Millisecond
)

// latencyLimits checks the acknowledgement latency against the fsync time of the node's disk.
func (c *stormCommand) latencyLimits(ctx context.Context, run *stormRun, report *measure.Report) error {
	dir := cmp.Or(c.DataDir, os.TempDir())
	fsync, err := baseline.Fsync(ctx, dir)
	if err != nil {
		return err
	}
	disk := report.AddTable("disk of "+dir, measure.SummaryColumns("latency"))
	disk.AddSummary("append and fdatasync", fsync)
	report.Figures["fsyncP50Ns"] = float64(fsync.P50)
	diskCheck, err := checkOnDisk(dir)
	if err != nil {
		return err
	}
	response := run.latencies.Response.Summary()
	report.AddChecks(diskCheck,
		measure.Within(fmt.Sprintf("acknowledgement p50, against %d fsyncs of %v plus %v", ackP50Fsyncs, fsync.P50, ackP50Margin),
			response.P50, ackP50Fsyncs*fsync.P50+ackP50Margin),
		measure.Within("acknowledgement p99", response.P99, ackP99Max))
	return nil
}
