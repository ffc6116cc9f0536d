package main

import (
	"context"
	"errors"
	"fmt"

	"github.com/placed-board/placed/bench/baseline"
	"github.com/placed-board/placed/bench/measure"
)

// Limits for the rate of a closed-loop storm, as a multiple of its baseline's rate.
const (
	echoRatioMin      = 0.45
	cassandraRatioMin = 2.0
	// replicatedRatioMin applies to a replicated Cassandra, where rounds cost more and batching gains more.
	replicatedRatioMin = 4.0
)

// concurrencies are the numbers of parallel inserts that the Cassandra baseline tries.
var concurrencies = []int{1, 8, 32, 64, 128}

// runPairs alternates a baseline and a closed-loop storm. With Cassandra, the baseline is plain conditional inserts.
// Otherwise it is the same sessions against an echo server, with an echo of bare sessions for reference.
func (c *stormCommand) runPairs(ctx context.Context, srv *server, report *measure.Report, out *output) error {
	cassandra := c.Store == storeCassandra && c.URL == ""
	name, key, limit := "echo/s of the same sessions", "echoOfSessionsPerSecond", echoRatioMin
	if cassandra {
		name, key, limit = "conditional inserts/s", "conditionalInsertsPerSecond", cassandraRatioMin
	}
	title := "pairs"
	if cooldown := srv.cooldown(); cooldown > 0 {
		title += fmt.Sprintf("; %d users with a cooldown of %v place %.0f times per second at most", c.Users, cooldown, float64(c.Users)/cooldown.Seconds())
	}
	table := &measure.Table{Title: title, Columns: []string{"pair", name, "placements/s", "ratio"}}
	if !cassandra {
		table.Columns = append(table.Columns, "bare echo/s", "ratio to bare echo")
	}
	var ratios, bareRatios []float64
	var checks [][]measure.Check
	var last *stormRun
	sweep := concurrencies
	for pair := range c.Pairs {
		var base float64
		var err error
		if cassandra {
			// The first pair finds the best concurrency, and later pairs reuse it.
			var step baseline.CassandraStep
			step, err = c.conditionalInserts(ctx, sweep, out)
			base, sweep = step.PerSecond, []int{step.Concurrency}
			if step.Replication > 1 {
				limit = replicatedRatioMin
			}
		} else {
			base, err = c.sessionsEcho(ctx, srv)
		}
		if err != nil {
			return fmt.Errorf("pair %d: %w", pair+1, err)
		}
		report.Figures[key] = base
		out.logf("pair %d of %d: %.0f %s; now the storm", pair+1, c.Pairs, base, name)
		run, err := c.storm(ctx, srv, stormOptions{name: fmt.Sprint(pair + 1)})
		if err != nil {
			return fmt.Errorf("pair %d: %w", pair+1, err)
		}
		ratio := run.result.PerSecond / max(base, 1)
		ratios = append(ratios, ratio)
		row := []any{
			pair + 1, fmt.Sprintf("%.0f", base), fmt.Sprintf("%.0f", run.result.PerSecond), fmt.Sprintf("%.3f", ratio),
		}
		if !cassandra {
			bare, err := c.echo(ctx)
			if err != nil {
				return fmt.Errorf("pair %d: %w", pair+1, err)
			}
			bareRatios = append(bareRatios, run.result.PerSecond/max(bare, 1))
			report.Figures["echoRoundTripsPerSecond"] = bare
			row = append(row, fmt.Sprintf("%.0f", bare), fmt.Sprintf("%.3f", bareRatios[pair]))
		}
		table.Add(row...)
		checks = append(checks, run.checks)
		last = run
	}
	last.report(report)
	report.Tables = append(report.Tables, table)
	report.AddChecks(mergeChecks(checks)...)
	report.Figures["ratioMedian"] = measure.Median(ratios)
	if !cassandra {
		report.Figures["bareRatioMedian"] = measure.Median(bareRatios)
	}
	report.AddChecks(srv.verify(ctx)...)
	report.AddChecks(
		measure.AtLeast(fmt.Sprintf("ratio of placements/s to %s, median of %d pairs", name, c.Pairs),
			measure.Median(ratios), limit, "%.3f"))
	return nil
}

// conditionalInserts runs the Cassandra baseline at each concurrency and returns the fastest step.
func (c *stormCommand) conditionalInserts(ctx context.Context, sweep []int, out *output) (baseline.CassandraStep, error) {
	if len(sweep) > 1 {
		out.logf("conditional inserts at %d concurrencies, %v each", len(sweep), c.Warmup+c.Duration)
	}
	steps, err := baseline.Cassandra(ctx, baseline.CassandraConfig{
		Hosts: c.CassandraHosts, Concurrencies: sweep, Warmup: c.Warmup, Duration: c.Duration, Seed: c.Seed,
	})
	if err != nil {
		return baseline.CassandraStep{}, err
	}
	step, ok := baseline.BestStep(steps)
	if !ok {
		return step, errors.New("no conditional insert was applied")
	}
	return step, nil
}
