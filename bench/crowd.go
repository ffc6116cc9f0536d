package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/placed-board/placed/bench/baseline"
	"github.com/placed-board/placed/bench/load"
	"github.com/placed-board/placed/bench/measure"
)

type crowdCommand struct {
	binaryFlag
	resultsFlag
	storeFlags
	DataDir   string        `help:"With --store=cassandra: a folder that keeps the nodes' logs." placeholder:"DIR"`
	Sessions  int           `help:"Signed-in sessions that follow the whole board." default:"100000"`
	Edges     int           `help:"Edges that hold the sessions; 0 for one node alone." default:"7"`
	Rate      float64       `help:"Placements per second." default:"333"`
	Users     int           `help:"Additional sessions that place tiles." default:"1000"`
	Listeners int           `help:"Additional sessions that mirror the board and check it." default:"100"`
	Visitors  int           `help:"People who open the page on one node within --window, after the crowd has left; 0 for none." default:"10000"`
	Duration  time.Duration `help:"Measured time with the crowd." default:"20s"`
	Window    time.Duration `help:"Length of the other steps: the run without a crowd, the crowd's warm-up, and the times around a fault." default:"10s"`
	Outage    bool          `help:"With --store=cassandra: cut all sessions at once, and kill no node."`
	Seed      uint64        `help:"Random seed for the placements." default:"1"`
}

const (
	// crowdCooldown is short, so that few users reach the rate.
	crowdCooldown = 50 * time.Millisecond
	// nodeFilesSpare is how many file descriptors a node needs besides its sessions.
	nodeFilesSpare = 1000
	// The raw baseline sends rawBursts frames to each of at most rawSocketsMax sockets.
	rawSocketsMax = 16_000
	rawBursts     = 7
)

func (c *crowdCommand) validate() error {
	if min(c.Sessions, c.Users, c.Listeners) < 1 || !(c.Rate > 0) || min(c.Duration, c.Window) <= 0 {
		return usageError(errors.New("--sessions, --users, --listeners, --rate, --duration and --window must be above 0"))
	}
	if min(c.Edges, c.Visitors) < 0 {
		return usageError(errors.New("--edges and --visitors must not be negative"))
	}
	survivors, more := max(1, c.Edges-1), "--edges"
	if c.Store != "pebble" || c.Nodes != 1 || c.DataDir != "" || c.Outage {
		if c.Store != storeCassandra || c.Nodes < 3 || c.Listeners < 2 {
			return usageError(errors.New("a cluster needs --store cassandra, and at least 3 --nodes and 2 --listeners"))
		}
		survivors, more = c.Nodes-1, "--nodes"
	}
	perNode := max((c.Sessions+c.Users+c.Listeners)/survivors, c.Visitors)
	if limit := measure.FilesMax(); limit > 0 && perNode+nodeFilesSpare > limit {
		return usageError(fmt.Errorf(
			"a node would hold %d sessions, but a process may open only %d files: add %s, or raise ulimit -n",
			perNode, limit, more))
	}
	return nil
}

// crowdRun is one run of the command. Each step runs a storm of its own against the same board.
type crowdRun struct {
	*crowdCommand
	server     *server
	report     *measure.Report
	latencies  *measure.Table
	totals     *measure.Table
	invariants [][]measure.Check // of each storm

	sinks          *baseline.Sinks // the crowd; nil while it is not connected
	quiet, crowded *stormRun
	memoryBefore   int64
	ackAfterKill   time.Duration // p99 of the answers that came after an edge was killed
	received       traffic       // by the crowd, within the measured time
}

// traffic is what sinks have received.
type traffic struct{ deliveries, bytes int64 }

func (c *crowdCommand) Run(ctx context.Context, out *output) (err error) {
	if c.Store == storeCassandra {
		c.Users, c.Visitors = max(c.Users, int(c.Rate*playerPause.Seconds())), 0
	}
	if err := c.validate(); err != nil {
		return err
	}
	out.results = c.Results
	if c.Store == storeCassandra {
		return c.runOnCluster(ctx, out)
	}
	srv, err := (&targetFlags{Placed: c.Placed, Width: boardSide, Height: boardSide, Cooldown: crowdCooldown, edges: c.Edges}).open(ctx)
	if err != nil {
		return err
	}
	r := &crowdRun{crowdCommand: c, server: srv}
	defer func() { err = errors.Join(err, r.disconnect(ctx), srv.close()) }()
	if err := r.flags(0, c.Duration).plan(srv).Validate(); err != nil {
		return usageError(err)
	}
	r.report = out.start(srv.describe(), fmt.Sprintf("%d sessions, %d edges, %g placements/s by %d users, %d listeners", c.Sessions, c.Edges, c.Rate, c.Users, c.Listeners))
	r.latencies = r.report.AddTable("latency", measure.SummaryColumns(""))
	r.totals = r.report.AddTable("crowd", []string{"figure", "result"})
	start := time.Now()
	for _, step := range []struct {
		name    string
		applies bool
		run     func(context.Context) error
	}{
		{"place without a crowd", true, r.placeWithoutCrowd},
		{"connect the crowd", true, r.connect},
		{"place in the crowd", true, r.placeInCrowd},
		{"measure memory", true, r.measureMemory},
		{"kill an edge", c.Edges > 1, r.killEdge},
		{"kill and restart the owner", c.Edges > 0, r.restartOwner},
		{"disconnect the crowd", true, r.disconnect},
		{"open the page in a rush", c.Visitors > 0, r.rush},
		{"compare with raw sends", true, r.compareWithRaw},
	} {
		if !step.applies {
			continue
		}
		out.logf("%3.0f s: %s", time.Since(start).Seconds(), step.name)
		if err := step.run(ctx); err != nil {
			r.report.AddChecks(measure.Zero("steps that could not finish", 1, fmt.Sprintf("%s: %v", step.name, err)))
			break // the figures so far took minutes, so print them
		}
	}
	r.report.AddChecks(mergeChecks(r.invariants)...)
	r.report.AddChecks(srv.verify(ctx)...)
	return out.finish(r.report)
}

func (r *crowdRun) flags(warmup, duration time.Duration) *stormFlags {
	return &stormFlags{
		loadFlags: loadFlags{Warmup: warmup, Duration: duration}, Rate: r.Rate, Users: r.Users, Listeners: r.Listeners,
		Seed: r.Seed + uint64(len(r.invariants)), CooldownAware: true, HotShare: 0.8, HotArea: 0.1, Connections: 1, RetryShare: 0.05,
	}
}

// storm runs the storm of one step, and records its latencies and invariants. background runs at the same time; it may be nil.
func (r *crowdRun) storm(ctx context.Context, label string, flags *stormFlags, background func(context.Context, *load.Storm) error) (*stormRun, error) {
	run, err := flags.storm(ctx, r.server, stormOptions{balancer: r.server.addresses(), background: background})
	if err != nil {
		return nil, err
	}
	r.invariants = append(r.invariants, run.invariants())
	r.latencies.AddSummary("acknowledgement, "+label, run.latencies.Response.Summary())
	r.latencies.AddSummary("placement to screen, "+label, run.fanout)
	return run, nil
}

func (r *crowdRun) placeWithoutCrowd(ctx context.Context) (err error) {
	if r.quiet, err = r.storm(ctx, "no crowd", r.flags(r.Window/5, r.Window), nil); err != nil {
		return err
	}
	r.memoryBefore, err = r.server.memory(ctx, 0)
	return err
}

func (r *crowdRun) connect(ctx context.Context) error {
	config, err := sinkConfig(ctx, r.server, r.Sessions, true, "crowd")
	if err != nil {
		return err
	}
	config.Backoff = pageBackoff(r.Sessions)
	r.sinks, err = baseline.OpenSinks(ctx, config, sinkArgs...)
	return err
}

func (r *crowdRun) disconnect(context.Context) error {
	sinks := r.sinks
	if r.sinks = nil; sinks == nil {
		return nil
	}
	return sinks.Close()
}

func (r *crowdRun) placeInCrowd(ctx context.Context) (err error) {
	var before, after baseline.SinkStats
	r.crowded, err = r.storm(ctx, "crowd", r.flags(r.Window, r.Duration), func(ctx context.Context, s *load.Storm) (err error) {
		if before, err = statsAt(ctx, r.sinks, s.Start().Add(r.Window)); err != nil {
			return err
		}
		after, err = statsAt(ctx, r.sinks, s.Start().Add(r.Window+r.Duration))
		return err
	})
	if err != nil {
		return err
	}
	r.received = traffic{deliveries: after.Deliveries - before.Deliveries, bytes: after.Bytes - before.Bytes}
	r.report.AddChecks(measure.Zero("sessions lost in the crowd", after.Closed+r.crowded.lost, ""))
	r.reportPlacements()
	return nil
}

func (r *crowdRun) measureMemory(ctx context.Context) error {
	busy, err := r.server.resident()
	if err != nil {
		return err
	}
	collected, err := r.server.memory(ctx, 0)
	if err != nil {
		return err
	}
	r.total("residentMiB", "MiB resident in all nodes, garbage included", float64(busy)/(1<<20))
	r.atMost("residentKiBPerSession", "KiB per session in all nodes, after garbage collection", float64(collected-r.memoryBefore)/1024/float64(r.Sessions), crowdSessionKiBMax)
	return nil
}

// compareWithRaw measures a bare loop of sends, of the size and at the interval that the crowd got.
func (r *crowdRun) compareWithRaw(ctx context.Context) error {
	if r.received.deliveries == 0 {
		r.report.AddChecks(measure.NotMeasured("cost of a delivery", "some frames", "no frame arrived within the measured time: raise --duration"))
		return nil
	}
	raw, err := baseline.Fanout(ctx, baseline.FanoutConfig{
		Connections: min(r.Sessions, rawSocketsMax), FrameBytes: int(r.received.bytes / r.received.deliveries), Bursts: rawBursts,
		Every: r.Duration * time.Duration(r.Sessions) / time.Duration(r.received.deliveries),
	}, sinkArgs...)
	if err != nil {
		return err
	}
	r.reportDeliveries(measure.Median(raw.NsPerDelivery))
	return nil
}
