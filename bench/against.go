package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/placed-board/placed/bench/baseline"
	"github.com/placed-board/placed/internal/load"
	"github.com/placed-board/placed/internal/measure"
)

// fanoutRatioMin is the fraction of the raw loop's delivery rate that placed must reach.
const fanoutRatioMin = 0.70

// lightStormUsers is the number of users in a lightStorm.
const lightStormUsers = 100

// lightStorm returns the load of commands that measure frames: 333 placements per second, without duplicates or retries.
func lightStorm(seed uint64, duration time.Duration) stormFlags {
	return stormFlags{
		loadFlags: loadFlags{Duration: duration, Warmup: time.Second}, Rate: 333, Users: lightStormUsers, Seed: seed,
		HotShare: 0.8, HotArea: 0.1, Connections: 1,
	}
}

// againstPlaced measures placed's CPU time per delivered frame. It runs the same storm without and with listeners, and divides the
// difference by the tick frames received. These runs alternate with raw bursts over as many sockets.
func (c *fanoutCommand) againstPlaced(ctx context.Context, report *measure.Report, srv *server) error {
	raw, rawSinks, err := baseline.OpenRawFanout(ctx, c.Connections, sinkArgs...)
	if err != nil {
		return err
	}
	defer rawSinks.Close()
	defer raw.Close()
	table := report.AddTable("fan-out, CPU time per delivery",
		[]string{"pair", "raw ns", "placed ns", "ratio", "frames per session per s", "bytes per frame"})
	var ratios, placed, rawNs []float64
	disconnects := 0
	for pair := range c.Pairs {
		bursts, err := baseline.FanoutBursts(ctx, baseline.FanoutConfig{Connections: c.Connections, FrameBytes: c.FrameBytes, Bursts: c.Bursts}, raw, rawSinks)
		if err != nil {
			return err
		}
		run, err := c.throughPlaced(ctx, srv, pair)
		if err != nil {
			return err
		}
		if run.frames == 0 || run.cpu <= 0 {
			report.AddChecks(measure.NotMeasured("fan-out through placed", fmt.Sprint(fanoutRatioMin), "no frames arrived, or CPU time is unavailable"))
			return nil
		}
		ns, rawMedian := float64(run.cpu)/float64(run.frames), measure.Median(bursts.NsPerDelivery)
		rawNs, placed = append(rawNs, rawMedian), append(placed, ns)
		ratios = append(ratios, rawMedian/ns)
		disconnects += run.disconnects
		table.Add(pair+1, fmt.Sprintf("%.0f", rawMedian), fmt.Sprintf("%.0f", ns), fmt.Sprintf("%.3f", rawMedian/ns),
			fmt.Sprintf("%.1f", float64(run.frames)/float64(c.Connections)/c.Duration.Seconds()), fmt.Sprintf("%.0f", float64(run.bytes)/float64(run.frames)))
	}
	report.Figures["rawNsPerDelivery"] = measure.Median(rawNs)
	report.Figures["placedNsPerDelivery"] = measure.Median(placed)
	report.Figures["fanoutRatioMedian"] = measure.Median(ratios)
	report.AddChecks(
		measure.Zero("disconnected sessions", disconnects, ""),
		measure.AtLeast(fmt.Sprintf("CPU time per delivery: raw loop / placed, median of %d pairs", c.Pairs),
			measure.Median(ratios), fanoutRatioMin, "%.3f"))
	return nil
}

// throughPlaced measures placed's half of a pair. The CPU time in its result covers only the deliveries.
func (c *fanoutCommand) throughPlaced(ctx context.Context, srv *server, pair int) (framesRun, error) {
	storm := lightStorm(c.Seed+uint64(pair), c.Duration)
	alone, err := measureFrames(ctx, srv, storm, nil, fmt.Sprintf("alone%d", pair))
	if err != nil {
		return framesRun{}, err
	}
	sinks, err := openSinks(ctx, srv, c.Connections, false, "")
	if err != nil {
		return framesRun{}, err
	}
	defer sinks.Close()
	run, err := measureFrames(ctx, srv, storm, sinks, fmt.Sprintf("with%d", pair))
	if err != nil {
		return framesRun{}, err
	}
	stats, err := sinks.Stats(ctx)
	if err != nil {
		return framesRun{}, err
	}
	run.cpu, run.disconnects = run.cpu-alone.cpu, stats.Closed
	return run, nil
}

// framesRun holds the server's CPU time and the sinks' traffic during the measured time of a storm.
type framesRun struct {
	cpu         time.Duration
	frames      int64 // summed over all sinks
	bytes       int64 // summed over all sinks
	placements  int64 // accepted
	disconnects int   // sessions that the server ended
}

// measureFrames runs a storm, and counts what the sinks receive during its measured time. sinks may be nil.
func measureFrames(ctx context.Context, srv *server, flags stormFlags, sinks *baseline.Sinks, name string) (framesRun, error) {
	var before, after baseline.SinkStats
	plan := flags.plan(srv)
	run, err := flags.storm(ctx, srv, stormOptions{name: name, background: func(ctx context.Context, s *load.Storm) error {
		if sinks == nil {
			return nil
		}
		var err error
		if before, err = statsAt(ctx, sinks, s.Start().Add(plan.Warmup)); err != nil {
			return err
		}
		after, err = statsAt(ctx, sinks, s.Start().Add(plan.Warmup+plan.Duration))
		return err
	}})
	if err != nil {
		return framesRun{}, err
	}
	for _, check := range run.checks {
		if check.Outcome == measure.Fail { // a late generator changes neither frames nor their cost
			return framesRun{}, fmt.Errorf("the storm failed a check: %s is %s (%s)", check.Name, check.Value, check.Detail)
		}
	}
	return framesRun{
		cpu: run.serverCPU, frames: after.Deliveries - before.Deliveries, bytes: after.Bytes - before.Bytes, placements: run.result.InWindow,
	}, nil
}

func statsAt(ctx context.Context, sinks *baseline.Sinks, at time.Time) (baseline.SinkStats, error) {
	if err := measure.TimerWait(ctx, at); err != nil {
		return baseline.SinkStats{}, err
	}
	return sinks.Stats(ctx)
}

func (c *fanoutCommand) runAgainstPlaced(ctx context.Context, out *output) (err error) {
	if c.Pairs < 1 || c.Duration <= 0 {
		return usageError(fmt.Errorf("pairs %d and duration %v must be above 0", c.Pairs, c.Duration))
	}
	srv, err := c.open(ctx, boardSide, boardSide, 0)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, srv.close()) }()
	report := out.start(srv.describe(), fmt.Sprintf("raw sends alternate with placed; each sends to %d sockets that other processes read", c.Connections))
	if err := c.againstPlaced(ctx, report, srv); err != nil {
		return err
	}
	return out.finish(report)
}
