package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/placed-board/placed/bench/measure"
)

// edgeAckMax limits the median time to an acknowledgement through an edge, as a multiple of that on a node without edges.
const edgeAckMax = 5

type edgeCommand struct {
	binaryFlag
	resultsFlag
	loadFlags
	Edges int `help:"Edges that share the sessions." default:"1"`
	Pairs int `help:"Pairs of storms (direct, then through the edges)." default:"5"`
}

func (c *edgeCommand) Run(ctx context.Context, out *output) (err error) {
	if err := c.validate(); err != nil {
		return err
	}
	if min(c.Edges, c.Pairs) < 1 {
		return usageError(errors.New("--edges and --pairs must be at least 1"))
	}
	out.results = c.Results
	var servers [2]*server
	for i, edges := range []int{0, c.Edges} {
		flags := targetFlags{Placed: c.Placed, Width: boardSide, Height: boardSide, Cooldown: crowdCooldown, edges: edges}
		if servers[i], err = flags.open(ctx); err != nil {
			return err
		}
		defer func() { err = errors.Join(err, servers[i].close()) }()
	}
	flags := lightStorm(1, c.Duration)
	flags.Warmup, flags.Listeners, flags.CooldownAware = c.Warmup, 1, true
	report := out.start(servers[1].describe(), fmt.Sprintf("%d edges", c.Edges), flags.describe())
	table := report.AddTable("acknowledgement", measure.SummaryColumns("pair"))
	var ratios []float64
	var checks [][]measure.Check
	for pair := range c.Pairs {
		out.logf("pair %d of %d", pair+1, c.Pairs)
		var p50 [2]time.Duration
		for i, way := range []string{"direct", "through an edge"} {
			run, err := flags.storm(ctx, servers[i], stormOptions{})
			if err != nil {
				return err
			}
			summary := run.latencies.Response.Summary()
			table.AddSummary(fmt.Sprintf("%d, %s", pair+1, way), summary)
			p50[i], checks = summary.P50, append(checks, run.checks)
		}
		ratios = append(ratios, quotient(p50[1], p50[0]))
	}
	report.Figures["edgeAckRatio"] = measure.Median(ratios)
	report.AddChecks(mergeChecks(checks)...)
	report.AddChecks(measure.AtMost(fmt.Sprintf("acknowledgement p50: through an edge / direct, median of %d pairs", c.Pairs), measure.Median(ratios), edgeAckMax, "%.2f"))
	return out.finish(report)
}
