package main

import (
	"context"
	"fmt"
	"time"

	"github.com/placed-board/placed/bench/baseline"
	"github.com/placed-board/placed/bench/measure"
)

// runAckPairs alternates a baseline of two consecutive conditional inserts with an open-loop storm at the same rate.
// A placement takes two such writes.
func (c *stormCommand) runAckPairs(ctx context.Context, srv *server, report *measure.Report, out *output) error {
	pairs := max(c.Pairs, 1)
	table := report.AddTable(fmt.Sprintf("latency at %g/s, from the scheduled time", c.Rate), measure.SummaryColumns("pair", "ratio of p99"))
	var ratios, p99s, inserts []float64
	var checks [][]measure.Check
	for pair := range pairs {
		out.logf("pair %d of %d: two conditional inserts in sequence, then the storm", pair+1, pairs)
		base, err := baseline.CassandraPairs(ctx, baseline.CassandraPairConfig{
			Hosts: c.CassandraHosts, Rate: c.Rate, Warmup: c.Warmup, Duration: c.Duration, Seed: c.Seed + uint64(pair),
		})
		if err != nil {
			return fmt.Errorf("pair %d: %w", pair+1, err)
		}
		run, err := c.storm(ctx, srv, stormOptions{name: fmt.Sprintf("ack%d", pair+1)})
		if err != nil {
			return fmt.Errorf("pair %d: %w", pair+1, err)
		}
		response := run.latencies.Response.Summary()
		ratios = append(ratios, float64(response.P99)/float64(max(1, base.P99)))
		p99s, inserts = append(p99s, float64(response.P99)), append(inserts, float64(base.P99))
		table.AddSummary(fmt.Sprintf("%d, two inserts", pair+1), base)
		table.AddSummary(fmt.Sprintf("%d, acknowledgement", pair+1), response, fmt.Sprintf("%.3f", ratios[pair]))
		checks = append(checks, run.checks)
	}
	report.Figures["ackP99Ns"] = measure.Median(p99s)
	report.Figures["twoInsertsP99Ns"] = measure.Median(inserts)
	report.Figures["ackToInsertsRatio"] = measure.Median(ratios)
	report.AddChecks(mergeChecks(checks)...)
	report.AddChecks(srv.verify(ctx)...)
	report.AddChecks(
		measure.AnswerP99("on Cassandra", p99s),
		measure.Plain(fmt.Sprintf("p99: acknowledgement / two conditional inserts (%v), median of %d pairs",
			time.Duration(measure.Median(inserts)).Round(10*time.Microsecond), pairs), measure.Median(ratios)))
	return nil
}
