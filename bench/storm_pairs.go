package main

import (
	"context"
	"errors"
	"fmt"

	"github.com/placed-board/placed/bench/baseline"
	"github.com/placed-board/placed/bench/measure"
)

// Limits for the rate of a closed-loop storm on Cassandra, as a multiple of the rate of conditional inserts.
const (
	cassandraRatioMin = 2.0
	// replicatedRatioMin applies to a replicated Cassandra, where rounds cost more and batching gains more.
	replicatedRatioMin = 4.0
)

// concurrencies are the numbers of parallel inserts that the Cassandra baseline tries.
var concurrencies = []int{1, 8, 32, 64, 128}

// startsOnCassandra reports whether the storm starts its own node, on Cassandra.
func (c *stormCommand) startsOnCassandra() bool { return c.Store == storeCassandra && c.URL == "" }

// runPairs alternates a baseline and a closed-loop storm.
func (c *stormCommand) runPairs(ctx context.Context, srv *server, report *measure.Report, out *output) error {
	if c.startsOnCassandra() {
		return c.runCassandraPairs(ctx, srv, report, out)
	}
	return c.runEchoPairs(ctx, srv, report, out)
}

// runCassandraPairs compares the storm with plain conditional inserts.
func (c *stormCommand) runCassandraPairs(ctx context.Context, srv *server, report *measure.Report, out *output) error {
	pairs := c.newStormPairs(srv, out, "conditional inserts/s")
	sweep, limit := concurrencies, cassandraRatioMin
	for pair := range c.Pairs {
		step, err := c.conditionalInserts(ctx, sweep, out)
		if err != nil {
			return fmt.Errorf("pair %d: %w", pair+1, err)
		}
		sweep = []int{step.Concurrency} // the first pair finds the best concurrency, and later pairs reuse it
		if step.Replication > 1 {
			limit = replicatedRatioMin
		}
		report.Figures["conditionalInsertsPerSecond"] = step.PerSecond
		row, err := pairs.storm(ctx, step.PerSecond)
		if err != nil {
			return fmt.Errorf("pair %d: %w", pair+1, err)
		}
		pairs.table.Add(row...)
	}
	name, median := pairs.report(ctx, report)
	report.AddChecks(measure.AtLeast(name, median, limit, "%.3f"))
	return nil
}

// runEchoPairs compares the storm with the same sessions against an echo server. An echo of bare sessions is for reference.
func (c *stormCommand) runEchoPairs(ctx context.Context, srv *server, report *measure.Report, out *output) error {
	pairs := c.newStormPairs(srv, out, "echo/s of the same sessions")
	pairs.table.Columns = append(pairs.table.Columns, "bare echo/s", "ratio to bare echo")
	var bareRatios []float64
	for pair := range c.Pairs {
		echo, err := c.sessionsEcho(ctx, srv)
		if err != nil {
			return fmt.Errorf("pair %d: %w", pair+1, err)
		}
		row, err := pairs.storm(ctx, echo)
		if err != nil {
			return fmt.Errorf("pair %d: %w", pair+1, err)
		}
		bare, err := c.echo(ctx)
		if err != nil {
			return fmt.Errorf("pair %d: %w", pair+1, err)
		}
		bareRatio := pairs.ratioTo(bare)
		bareRatios = append(bareRatios, bareRatio)
		report.Figures["echoOfSessionsPerSecond"] = echo
		report.Figures["echoRoundTripsPerSecond"] = bare
		pairs.table.Add(append(row, fmt.Sprintf("%.0f", bare), fmt.Sprintf("%.3f", bareRatio))...)
	}
	report.Figures["bareRatioMedian"] = measure.Median(bareRatios)
	report.AddChecks(measure.Plain(pairs.report(ctx, report)))
	return nil
}

// stormPairs runs the storm of each pair, and collects the results.
type stormPairs struct {
	command  *stormCommand
	srv      *server
	out      *output
	baseline string // the name of its rate
	table    *measure.Table
	ratios   []float64
	checks   [][]measure.Check
	last     *stormRun
}

func (c *stormCommand) newStormPairs(srv *server, out *output, baseline string) *stormPairs {
	title := "pairs"
	if cooldown := srv.cooldown(); cooldown > 0 {
		title += fmt.Sprintf("; %d users with a cooldown of %v place %.0f times per second at most", c.Users, cooldown, float64(c.Users)/cooldown.Seconds())
	}
	table := &measure.Table{Title: title, Columns: []string{"pair", baseline, "placements/s", "ratio"}}
	return &stormPairs{command: c, srv: srv, out: out, baseline: baseline, table: table}
}

// storm runs the next storm, and returns its row of the table. baseRate is the baseline's rate in this pair.
func (p *stormPairs) storm(ctx context.Context, baseRate float64) (row []any, err error) {
	pair := len(p.ratios) + 1
	p.out.logf("pair %d of %d: %.0f %s; now the storm", pair, p.command.Pairs, baseRate, p.baseline)
	p.last, err = p.command.storm(ctx, p.srv, stormOptions{name: fmt.Sprint(pair)})
	if err != nil {
		return nil, err
	}
	ratio := p.ratioTo(baseRate)
	p.ratios = append(p.ratios, ratio)
	p.checks = append(p.checks, p.last.checks)
	return []any{pair, fmt.Sprintf("%.0f", baseRate), fmt.Sprintf("%.0f", p.last.result.PerSecond), fmt.Sprintf("%.3f", ratio)}, nil
}

// ratioTo divides the last storm's rate by another. If that is 0, so is the ratio, which then misses its limit.
func (p *stormPairs) ratioTo(rate float64) float64 {
	if rate == 0 {
		return 0
	}
	return p.last.result.PerSecond / rate
}

// report adds the table and the storms' checks to the report. It returns the median ratio, with its name.
func (p *stormPairs) report(ctx context.Context, report *measure.Report) (name string, median float64) {
	median = measure.Median(p.ratios)
	p.last.report(report)
	report.Tables = append(report.Tables, p.table)
	report.Figures["ratioMedian"] = median
	report.AddChecks(mergeChecks(p.checks)...)
	report.AddChecks(p.srv.verify(ctx)...)
	return fmt.Sprintf("ratio of placements/s to %s, median of %d pairs", p.baseline, len(p.ratios)), median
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
