package main

import (
	"context"
	"errors"
	"fmt"
	"math"
	"time"

	"github.com/placed-board/placed/bench/load"
	"github.com/placed-board/placed/bench/measure"
)

// crossNodeMax limits a cluster's CPU time per placement, as a multiple of a single node's on the same store.
// It is 1.7 for up to three nodes, and grows with the square root of their number: to 3 for nine.
func crossNodeMax(nodes int) float64 {
	if nodes <= 3 {
		return 1.7
	}
	return math.Sqrt(float64(nodes))
}

type clusterCommand struct {
	resultsFlag
	binaryFlag
	CassandraHosts []string      `help:"Running Cassandra nodes, as host or host:port." default:"127.0.0.1"`
	Keyspace       string        `help:"Prefix of two keyspaces, which must not hold a board yet." default:"placed_bench"`
	Nodes          int           `help:"Size of the cluster to compare with a single node." default:"3"`
	Pairs          int           `help:"Pairs of storms (single node, then cluster)." default:"5"`
	Rate           float64       `help:"Placements per second of each storm." default:"2000"`
	Users          int           `help:"Users who place tiles." default:"2000"`
	Listeners      int           `help:"Sessions that mirror the whole board." default:"100"`
	Warmup         time.Duration `help:"Warm-up time of each storm, which is not measured." default:"4s"`
	StormTime      time.Duration `help:"Measured time of each storm." default:"10s"`
	Seed           uint64        `help:"Random seed for the placements." default:"1"`
}

func (c *clusterCommand) validate() error {
	if c.Nodes < 2 || c.Pairs < 1 {
		return usageError(fmt.Errorf("nodes %d must be at least 2, pairs %d at least 1", c.Nodes, c.Pairs))
	}
	if c.Rate <= 0 || c.StormTime <= 0 || c.Users < 1 {
		return usageError(fmt.Errorf("rate %g, storm time %v and users %d must be above 0", c.Rate, c.StormTime, c.Users))
	}
	flags := c.flags(0)
	return flags.validate()
}

// flags returns the load for both storms of a pair.
func (c *clusterCommand) flags(pair int) stormFlags {
	flags := lightStorm(c.Seed+uint64(pair), c.StormTime)
	flags.Warmup, flags.Rate, flags.Users, flags.Listeners, flags.CooldownAware = c.Warmup, c.Rate, c.Users, c.Listeners, true
	return flags
}

// open starts a board in a new keyspace. Its cooldown would let users place twice as often as they do.
func (c *clusterCommand) open(ctx context.Context, nodes int) (*server, error) {
	interval := time.Duration(float64(c.Users) / c.Rate * float64(time.Second)) // between two placements of a user
	flags := targetFlags{Placed: c.Placed, Width: boardSide, Height: boardSide, Cooldown: (interval / 2).Truncate(time.Millisecond)}
	flags.Store, flags.CassandraHosts, flags.Nodes = storeCassandra, c.CassandraHosts, nodes
	flags.Keyspace = fmt.Sprintf("%s_%d", c.Keyspace, nodes)
	return flags.open(ctx)
}

// storm runs one storm. It also returns the nodes' requests to Cassandra for each placement, with all background work.
func (c *clusterCommand) storm(ctx context.Context, srv *server, pair int) (*stormRun, float64, error) {
	requests := 0
	count := func(ctx context.Context, s *load.Storm) (err error) {
		from := s.Start().Add(c.Warmup)
		if err := measure.TimerWait(ctx, from); err != nil {
			return err
		}
		_, requests, err = countRequests(ctx, srv, func() error { return measure.TimerWait(ctx, from.Add(c.StormTime)) })
		return err
	}
	flags := c.flags(pair)
	run, err := flags.storm(ctx, srv, stormOptions{name: fmt.Sprintf("cluster%d", pair), background: count})
	if err != nil {
		return nil, 0, err
	}
	return run, float64(requests) / float64(max(1, run.result.InWindow)), nil
}

func (c *clusterCommand) Run(ctx context.Context, out *output) (err error) {
	if err := c.validate(); err != nil {
		return err
	}
	out.results = c.Results
	var servers [2]*server
	for i, nodes := range []int{1, c.Nodes} {
		if servers[i], err = c.open(ctx, nodes); err != nil {
			return err
		}
		defer func() { err = errors.Join(err, servers[i].close()) }()
	}
	flags := c.flags(0)
	report := out.start(servers[0].describe(), servers[1].describe(), flags.describe(), "CPU time counts the placed processes, not Cassandra")
	table := report.AddTable("CPU time per placement", []string{
		"pair", "nodes", "placements/s", "ack p50 ms", "ack p99 ms", "us per placement", "ratio",
		"requests to Cassandra per placement", "screen p50 ms",
	})
	var ratios []float64
	var costs, requests [2][]float64
	var checks [][]measure.Check
	for pair := range c.Pairs {
		var cost [2]float64
		for i, srv := range servers {
			out.logf("pair %d of %d: %d node(s)", pair+1, c.Pairs, len(srv.urls()))
			run, requestsEach, err := c.storm(ctx, srv, pair)
			if err != nil {
				return err
			}
			requests[i] = append(requests[i], requestsEach)
			cost[i] = float64(run.serverCPU) / float64(max(1, run.result.InWindow)) / float64(time.Microsecond)
			costs[i] = append(costs[i], cost[i])
			response := run.latencies.Response.Summary()
			ratio := ""
			if i == 1 {
				ratios = append(ratios, cost[1]/max(cost[0], 1e-3))
				ratio = fmt.Sprintf("%.3f", ratios[pair])
			}
			table.Add(pair+1, len(srv.urls()), fmt.Sprintf("%.0f", run.result.PerSecond),
				measure.Millis(response.P50), measure.Millis(response.P99), fmt.Sprintf("%.1f", cost[i]), ratio,
				fmt.Sprintf("%.2f", requestsEach), measure.Millis(run.fanout.P50))
			checks = append(checks, append(run.checks,
				measure.AtLeast("accepted / planned placements", run.result.PerSecond/c.Rate, measure.SentShareMin, "%.3f")))
		}
	}
	report.Figures["serverCPUUsPerPlacementOneNode"] = measure.Median(costs[0])
	report.Figures["serverCPUUsPerPlacement"] = measure.Median(costs[1])
	report.Figures["requestsPerPlacement"] = measure.Median(requests[1])
	report.Figures["crossNodeRatio"] = measure.Median(ratios)
	report.AddChecks(mergeChecks(checks)...)
	for _, srv := range servers {
		for _, check := range srv.verify(ctx) {
			check.Name += fmt.Sprintf(", %d node(s)", len(srv.urls()))
			report.AddChecks(check)
		}
	}
	report.AddChecks(
		measure.AtMost(fmt.Sprintf("CPU time per placement: %d nodes / one node, median of %d pairs", c.Nodes, c.Pairs),
			measure.Median(ratios), crossNodeMax(c.Nodes), "%.3f"))
	return out.finish(report)
}

// countRequests runs do, and returns how many requests all nodes have sent to Cassandra meanwhile, by operation and in all.
func countRequests(ctx context.Context, srv *server, do func() error) (byOp map[string]int, total int, _ error) {
	byOp = map[string]int{}
	add := func(sign int) error {
		for _, node := range srv.node.Nodes() {
			counts, err := node.CassandraRequests(ctx)
			if err != nil {
				return err
			}
			for op, count := range counts {
				byOp[op], total = byOp[op]+sign*count, total+sign*count
			}
		}
		return nil
	}
	err := errors.Join(add(-1), do(), add(1))
	return byOp, total, err
}
