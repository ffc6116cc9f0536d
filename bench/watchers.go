package main

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/placed-board/placed/bench/internal/target"
	"github.com/placed-board/placed/bench/load"
	"github.com/placed-board/placed/bench/measure"
	"github.com/placed-board/placed/client"
)

// Limits for watchers.
const (
	watchersRequestsMax = 1.5 // requests that reach the node: many watchers / few
	watchersScreenP99   = 3 * time.Second
	watchersRefusalP99  = time.Second
	watchersAcceptedMin = 0.99 // of the planned placements
)

const (
	noCache = "none"
	// watchersSettleTimeout covers a turn of the rotating sequences, and a page's longest pauses between attempts to heal.
	watchersSettleTimeout = time.Minute
	// directShare is the part of the watchers that a node without a cache serves. With 5,000 that is the default of --direct-watchers-max.
	directShare = 0.4
)

type watchersCommand struct {
	binaryFlag
	resultsFlag
	Caches   []string      `help:"Caches to measure. With none, the watchers overload the node." enum:"nginx,varnish,none" default:"nginx,varnish"`
	Restarts bool          `help:"The cache alternates between an owner and an edge, and each is killed and started again. Only checks that boards converge."`
	Configs  string        `help:"Folder with nginx.conf and varnish.vcl." default:"docs/cache" placeholder:"DIR"`
	Watchers int           `help:"People who open the page and look." default:"5000"`
	Few      int           `help:"People in the run to compare with." default:"50"`
	Arrival  time.Duration `help:"Time within which they all open the page." default:"20s"`
	Duration time.Duration `help:"Time of each run, from the first arrival." default:"2m"`
	Rate     float64       `help:"Placements per second." default:"333"`
	Seed     uint64        `help:"Random seed for the placements." default:"1"`
}

// watchersRun holds the results of one storm with watchers.
type watchersRun struct {
	name      string
	storm     *stormRun
	stats     load.WatcherStats
	reached   map[string]int // requests at the node, by route
	screen    measure.Summary
	cacheCPU  time.Duration
	divergent []string
}

func (c *watchersCommand) Run(ctx context.Context, out *output) error {
	if c.Watchers < 1 || c.Few < 1 || c.Rate <= 0 || c.Arrival < 0 || c.Duration <= c.Arrival {
		return usageError(fmt.Errorf("watchers %d, few %d and rate %g must be above 0, and the arrival %v must be shorter than the duration %v",
			c.Watchers, c.Few, c.Rate, c.Arrival, c.Duration))
	}
	if c.Restarts && slices.Contains(c.Caches, noCache) {
		return usageError(errors.New("--restarts needs a cache"))
	}
	out.results = c.Results
	report := out.start(fmt.Sprintf("%g placements/s for %v; watchers arrive within %v; up to %d of them keep the tiles, the others only sequences",
		c.Rate, c.Duration, c.Arrival, load.WatchersWithTiles))
	var runs []*watchersRun
	for _, cache := range c.Caches {
		counts := []int{c.Few, c.Watchers}
		if cache == noCache || c.Restarts {
			counts = counts[1:]
		}
		for _, count := range counts {
			out.logf("cache %s, %d watchers", cache, count)
			run, err := c.run(ctx, cache, count)
			if err != nil {
				return err
			}
			runs = append(runs, run)
		}
		c.check(report, cache, runs[len(runs)-len(counts):])
	}
	c.tabulate(report, runs)
	return out.finish(report)
}

// run starts a new board and a new cache, and has watchers look at a storm.
func (c *watchersCommand) run(ctx context.Context, cache string, count int) (_ *watchersRun, err error) {
	srv, err := c.openPolling(ctx, cache)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, srv.node.KillAll(), srv.close()) }() // a clean stop after polling can take seconds
	url, cacheCPU := srv.url, func() time.Duration { return 0 }
	if cache != noCache {
		front, startErr := target.StartCache(ctx, cache, c.Configs, srv.node.Nodes())
		if startErr != nil {
			return nil, startErr
		}
		defer func() { err = errors.Join(err, front.Close()) }()
		url, cacheCPU = front.URL, front.CPU
	}
	run := &watchersRun{name: fmt.Sprintf("%s, %d", cache, count)}
	var watchers *load.Watchers
	var placing *load.Storm
	storm := lightStorm(c.Seed, c.Duration)
	storm.Rate, storm.Warmup = c.Rate, 0
	// The painters have signed in before this begins, and place over websockets. So the node counts no request of theirs.
	run.storm, err = storm.storm(ctx, srv, stormOptions{background: func(ctx context.Context, s *load.Storm) error {
		before, err := srv.node.Requests(ctx)
		if err != nil {
			return err
		}
		if watchers, err = load.Watch(ctx, url, count, c.Arrival); err != nil {
			return err
		}
		placing, run.cacheCPU = s, -cacheCPU()
		if err := c.wait(ctx, srv, s.Start()); err != nil {
			return err
		}
		run.cacheCPU, run.stats = run.cacheCPU+cacheCPU(), watchers.Stats()
		if !c.Restarts { // a restart resets the metrics
			run.reached, err = requestsSince(ctx, srv.node, before)
		}
		return err
	}})
	if watchers != nil {
		defer watchers.Close()
	}
	if err != nil {
		return nil, err
	}
	final, err := srv.api.Board(ctx)
	if err != nil {
		return nil, fmt.Errorf("fetch the board: %w", err)
	}
	run.divergent, err = watchers.Settle(ctx, final, cache == noCache, watchersSettleTimeout)
	run.screen = watchers.Latency(placing.Ledger, placing.Start())
	return run, err
}

// openPolling starts a board whose pages poll.
func (c *watchersCommand) openPolling(ctx context.Context, cache string) (*server, error) {
	flags := targetFlags{Placed: c.Placed, Width: boardSide, Height: boardSide, flags: []string{"--trusted-proxies=127.0.0.1/32"}}
	if cache == noCache {
		flags.flags = []string{fmt.Sprint("--direct-watchers-max=", max(1, int(directShare*float64(c.Watchers))))}
	}
	if c.Restarts {
		flags.edges = 1
	}
	srv, err := flags.open(ctx)
	if err != nil {
		return nil, err
	}
	if _, err := srv.admin.ChangeSettings(ctx, srv.settings.Version, client.SettingsPatch{Polling: new(true)}, "benchmark"); err != nil {
		return nil, errors.Join(fmt.Errorf("turn polling on: %w", err), srv.close())
	}
	if err := load.Sleep(ctx, time.Second); err != nil { // a new node refuses watchers until its first second has ended
		return nil, errors.Join(err, srv.close())
	}
	return srv, nil
}

// wait returns at the end of the run. With --restarts, it kills and starts the owner after a third, and the edge after two.
func (c *watchersCommand) wait(ctx context.Context, srv *server, start time.Time) error {
	if c.Restarts {
		for i, node := range srv.node.Nodes() {
			if err := measure.TimerWait(ctx, start.Add(c.Duration*time.Duration(i+1)/3)); err != nil {
				return err
			}
			if err := errors.Join(node.Kill(), node.Start(ctx)); err != nil {
				return err
			}
		}
	}
	return measure.TimerWait(ctx, start.Add(c.Duration))
}

// requestsSince returns the node's new requests by route. It leaves out Varnish's health checks, which would flatter the ratio.
func requestsSince(ctx context.Context, node *target.Node, before map[string]int) (map[string]int, error) {
	routes, err := node.Requests(ctx)
	for route := range routes {
		if routes[route] -= before[route]; routes[route] == 0 || route == "GET /readyz" {
			delete(routes, route)
		}
	}
	return routes, err
}

func (r *watchersRun) reachedTotal() (total int) {
	for _, count := range r.reached {
		total += count
	}
	return total
}

// check adds the figures and checks of one cache. The last run is the one with many watchers.
func (c *watchersCommand) check(report *measure.Report, cache string, runs []*watchersRun) {
	var all [][]measure.Check
	for _, r := range runs {
		differ := measure.Zero("watchers whose board differs at the end", len(r.divergent), strings.Join(r.divergent[:min(len(r.divergent), 3)], "; "))
		all = append(all, append(r.storm.checks, differ, checkNotEmpty("placements seen by watchers", r.screen.Count)))
	}
	checks, few, many := mergeChecks(all), runs[0], runs[len(runs)-1]
	report.Figures[cache+"ScreenP99Ns"] = float64(many.screen.P99)
	report.Figures[cache+"BytesPerWatcherSecond"] = many.stats.BytesPerSecond
	accepted := measure.AtLeast("accepted / planned placements", many.storm.result.PerSecond/c.Rate, watchersAcceptedMin, "%.3f")
	switch {
	case c.Restarts:
	case cache == noCache:
		report.Figures["refusalP99Ns"] = float64(many.stats.Refusals.P99)
		checks = append(checks, accepted, checkNotEmpty("refusals", many.stats.Refusals.Count),
			measure.Within("p99 of a refusal", many.stats.Refusals.P99, watchersRefusalP99))
	default:
		ratio := quotient(float64(many.reachedTotal()), float64(few.reachedTotal()))
		report.Figures[cache+"RequestsRatio"] = ratio
		checks = append(checks, accepted,
			measure.AtMost("requests that failed or were refused", float64(many.stats.Failures+many.stats.Refusals.Count), 0, "%.0f"),
			measure.AtMost(fmt.Sprintf("requests at the node: %d watchers / %d", c.Watchers, c.Few), ratio, watchersRequestsMax, "%.2f"),
			measure.Within("p99 from placement to screen", many.screen.P99, watchersScreenP99))
	}
	for _, check := range checks {
		check.Name = cache + ": " + check.Name
		report.AddChecks(check)
	}
}

func (c *watchersCommand) tabulate(report *measure.Report, runs []*watchersRun) {
	const first = "cache, watchers"
	screens := report.AddTable("from placement to screen", measure.SummaryColumns(first))
	costs := report.AddTable("what watchers cost",
		[]string{first, "requests", "refused", "failed", "bytes to load", "then bytes/s", "cache cores", "node cores", "bench cores"})
	cores := func(used time.Duration) string { return fmt.Sprintf("%.3f", quotient(used, c.Duration)) }
	columns, routes := []string{"route"}, map[string]int{}
	for _, r := range runs {
		screens.AddSummary(r.name, r.screen)
		nodeCores := cores(r.storm.serverCPU)
		if c.Restarts {
			nodeCores = "-"
		}
		costs.Add(r.name, r.stats.Requests, r.stats.Refusals.Count, r.stats.Failures, int(r.stats.LoadBytes), int(r.stats.BytesPerSecond),
			cores(r.cacheCPU), nodeCores, cores(r.storm.clientCPU))
		columns = append(columns, r.name)
		maps.Copy(routes, r.reached)
	}
	if len(routes) == 0 {
		return
	}
	table := report.AddTable("requests that reached the node", columns)
	addRow := func(name string, count func(*watchersRun) int) {
		row := []any{name}
		for _, r := range runs {
			row = append(row, count(r))
		}
		table.Add(row...)
	}
	for _, route := range slices.Sorted(maps.Keys(routes)) {
		addRow(route, func(r *watchersRun) int { return r.reached[route] })
	}
	addRow("all", (*watchersRun).reachedTotal)
}
