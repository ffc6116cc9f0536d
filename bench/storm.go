package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"runtime/pprof"
	"time"

	"github.com/placed-board/placed/bench/baseline"
	"github.com/placed-board/placed/bench/measure"
	"github.com/placed-board/placed/board"
)

// stormFlags describe the traffic of a storm.
type stormFlags struct {
	loadFlags
	Rate          float64  `help:"Placements per second to offer, all users together." default:"333"`
	Users         int      `help:"Users who place tiles." default:"2000"`
	Listeners     int      `help:"Sessions that mirror the whole board. Pairs with the echo server use at most one, because the echo has none." default:"100"`
	Seed          uint64   `help:"Random seed." default:"1"`
	CooldownAware bool     `help:"Schedule users only after their cooldown. Otherwise some place too early and must be refused."`
	ClosedLoop    bool     `help:"Every user places as soon as it may; --rate is ignored."`
	HotShare      float64  `help:"Fraction of the placements that go to the hot spot." default:"0.8"`
	HotArea       float64  `help:"Fraction of the board that is the hot spot." default:"0.1"`
	HotRect       rectFlag `help:"The hot spot, in tiles. It replaces --hot-area." placeholder:"X,Y,WIDTH,HEIGHT"`
	Doublers      int      `help:"Users who submit on several connections at once, and keep opening and closing more. -1 means 1% of users, at most 20." default:"-1"`
	Connections   int      `help:"Permanent connections of each such user." default:"3"`
	RetryShare    float64  `help:"Fraction of the placements that are sent again later, with their old nonce." default:"0.05"`
}

type stormCommand struct {
	stormFlags
	targetFlags
	resultsFlag
	reportFlag
	LatencyLimits bool    `help:"Check acknowledgement latency: p50 within two fsyncs plus 1 ms, p99 within 20 ms. With --store=cassandra: p99 within three times that of two conditional inserts, over --pairs runs."`
	CPUProfile    string  `help:"File for a CPU profile of bench itself, to see what the load generator costs." placeholder:"FILE"`
	Pairs         int     `help:"Alternate a baseline (echo server or conditional inserts) with a closed-loop storm this many times, and check the median ratio." default:"0"`
	Overload      float64 `help:"On a cluster: measure the capacity, then offer N times that rate." placeholder:"N"`
}

// rectFlag is a rectangle on the command line.
type rectFlag board.Rect

// UnmarshalText reads "X,Y,WIDTH,HEIGHT".
func (r *rectFlag) UnmarshalText(text []byte) error {
	rect, ok := board.ParseRect(string(text))
	if !ok || !rect.Valid() {
		return fmt.Errorf("%q is no rectangle: write X,Y,WIDTH,HEIGHT, such as 0,0,400,300", text)
	}
	*r = rectFlag(rect)
	return nil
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
		HotShare: f.HotShare, HotArea: f.HotArea, HotRect: board.Rect(f.HotRect),
		Doublers: doublers, RetryShare: f.RetryShare,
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
	if c.Overload != 0 && (!(c.Overload >= 1) || c.Nodes < 2 || c.Pairs > 0 || c.LatencyLimits) {
		return usageError(errors.New(
			"--overload must be at least 1, with several --nodes and no --pairs or --latency-limits"))
	}
	ackPairs := c.LatencyLimits && c.startsOnCassandra()
	c.ClosedLoop = c.ClosedLoop || c.Overload > 0 || (c.Pairs > 0 && !ackPairs)
	if c.Pairs > 0 && !c.startsOnCassandra() {
		c.Listeners = min(c.Listeners, 1) // the checks need one
	}
	if c.LatencyLimits && c.ClosedLoop {
		return usageError(errors.New("--latency-limits needs an open loop: leave out --closed-loop, and --pairs unless bench starts the nodes on Cassandra"))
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
	if hot := c.HotRect; hot.X+hot.Width > srv.settings.Width || hot.Y+hot.Height > srv.settings.Height {
		return usageError(fmt.Errorf("--hot-rect must lie on the board of %dx%d tiles",
			srv.settings.Width, srv.settings.Height))
	}
	report := out.start(srv.describe(), c.describe())
	stopProfile, err := profile(c.CPUProfile)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, stopProfile()) }()
	switch {
	case c.Overload > 0:
		err = errors.Join(c.runOverload(ctx, srv, report, out), srv.node.KillAll()) // a handover would only take time
	case ackPairs:
		err = c.runAckPairs(ctx, srv, report, out)
	case c.Pairs > 0:
		err = c.runPairs(ctx, srv, report, out)
	default:
		err = c.runOnce(ctx, srv, report, out)
	}
	if err != nil {
		return err
	}
	return out.finish(report)
}

// runOnce runs a single storm, without a baseline.
func (c *stormCommand) runOnce(ctx context.Context, srv *server, report *measure.Report, out *output) error {
	run, err := c.storm(ctx, srv, stormOptions{})
	if err != nil {
		return err
	}
	run.report(report)
	if err := srv.reportShares(ctx, run.acceptedByBlock, report); err != nil {
		out.logf("the report leaves out the nodes' shares: %v", err)
	}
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

// checkOnDisk returns a check that is INVALID if dir is on a memory-backed file system.
func checkOnDisk(dir string) (measure.Check, error) {
	memory, err := baseline.InMemory(dir)
	check := measure.Check{Name: "store is on a disk", Outcome: measure.Pass, Value: dir, Limit: "no memory file system"}
	if memory {
		check.Outcome, check.Detail = measure.Invalid, "a sync costs nothing there; choose a directory on a disk"
	}
	return check, err
}
