package main

import (
	"context"
	"fmt"

	"github.com/placed-board/placed/bench/load"
	"github.com/placed-board/placed/bench/measure"
)

// userRateMax is the most placements a second that one user offers. Nodes drop a session's messages beyond 20.
const userRateMax = 10

// runOverload measures a cluster's capacity in a closed loop, and then offers a multiple of it in an open loop.
func (c *stormCommand) runOverload(ctx context.Context, srv *server, report *measure.Report, out *output) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	cluster := startMonitor(ctx, srv.frontends)
	var before, after clusterCounts
	flags := c.stormFlags
	flags.Doublers, flags.RetryShare, flags.CooldownAware = 0, 0, true
	options := stormOptions{tokens: signedTokens(0, c.Users), balancer: srv.addresses(), retryAudit: true}

	out.logf("measure the capacity")
	options.background = func(ctx context.Context, _ *load.Storm) error {
		before = cluster.counts(ctx)
		return nil
	}
	full, err := flags.storm(ctx, srv, options)
	if err != nil {
		return err
	}
	capacity := full.result.PerSecond
	flags.ClosedLoop, flags.Rate, flags.Seed = false, c.Overload*capacity, c.Seed+1
	if err := flags.plan(srv).Validate(); err != nil {
		return fmt.Errorf("the capacity is %.0f/s: %w", capacity, err)
	}
	if flags.Rate > float64(c.Users*userRateMax) {
		return fmt.Errorf("the capacity is %.0f/s: raise --users above %.0f", capacity, flags.Rate/userRateMax)
	}

	out.logf("the capacity is %.0f/s; offer %.0f/s", capacity, flags.Rate)
	options.tokens, options.impatient, options.background = signedTokens(c.Users, c.Users), true, nil
	options.atEnd = func(*load.Listeners) {
		out.logf("check the board")
		after = cluster.counts(ctx)
	}
	over, err := flags.storm(ctx, srv, options)
	if err != nil {
		return err
	}
	reportOverload(report, full, over, after.since(before))
	report.AddChecks(mergeChecks([][]measure.Check{full.invariants(), over.invariants()})...)
	out.logf("verify the journals")
	report.AddChecks(srv.verify(ctx)...)
	return nil
}

// reportOverload compares the storm that found the capacity with the overload. change covers both.
func reportOverload(report *measure.Report, full, over *stormRun, change clusterChange) {
	over.report(report)
	report.Charts = over.curves.charts()
	capacity, busy := full.result.PerSecond, over.result.Busy
	offered := float64(over.latencies.MeasuredSent()) / over.flags.Duration.Seconds()
	ratio := over.result.PerSecond / capacity
	report.Figures["capacityPerSecond"] = capacity
	report.Figures["overloadRatio"] = ratio
	report.Figures["busyP99Ns"] = float64(busy.P99)

	table := report.AddTable("overload", []string{"figure", "result"})
	table.Add("capacity, placements/s", fmt.Sprintf("%.0f", capacity))
	table.Add("acknowledgement p99 at the capacity, ms", measure.Millis(full.latencies.Service.Summary().P99))
	table.Add("offered placements/s", fmt.Sprintf("%.0f", offered))
	table.Add("accepted placements/s", fmt.Sprintf("%.0f", over.result.PerSecond))
	table.Add(`"busy" p50, ms`, measure.Millis(busy.P50))
	table.Add(`"busy" p99, ms`, measure.Millis(busy.P99))
	table.Add("cores used by bench: at the capacity; in the overload", fmt.Sprintf("%.2f; %.2f",
		quotient(full.clientCPU, full.flags.Duration), quotient(over.clientCPU, over.flags.Duration)))
	table.Add("failed requests", change.failures.Total())
	for _, name := range change.failures.Names() {
		table.Add("  "+name, change.failures[name])
	}

	sent := measure.AtLeast("offered / planned placements", offered/over.flags.Rate, measure.SentShareMin, "%.3f")
	if sent.Outcome == measure.Fail {
		sent.Outcome = measure.Invalid
	}
	report.AddChecks(sent, measure.Plain("accepted in the overload / capacity", ratio))
	checkNone(report, "playersDropped", "players and listeners dropped", full.lost+over.lost, "")
	change.checkCalm(report, "")
}
