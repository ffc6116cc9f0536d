package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/placed-board/placed/bench/baseline"
	"github.com/placed-board/placed/bench/measure"
)

type fanoutCommand struct {
	resultsFlag
	Connections   int           `help:"Sockets." default:"10000"`
	FrameBytes    int           `help:"Bytes of the frame, its websocket header included." default:"107"`
	Bursts        int           `help:"How many times a frame is sent to all sockets in each run." default:"20"`
	AgainstPlaced bool          `help:"Alternate with a node that sends frames to as many sessions, and check the median ratio."`
	Pairs         int           `help:"With --against-placed: number of pairs of runs." default:"5"`
	Duration      time.Duration `help:"With --against-placed: measured time of each run of the node." default:"5s"`
	Seed          uint64        `help:"With --against-placed: seed of the placements." default:"1"`
	binaryFlag
}

func (c *fanoutCommand) Run(ctx context.Context, out *output) error {
	if c.Connections < 1 || c.FrameBytes < 1 || c.Bursts < 1 {
		return usageError(errors.New("connections, frame bytes and bursts must be at least 1"))
	}
	out.results = c.Results
	if c.AgainstPlaced {
		return c.runAgainstPlaced(ctx, out)
	}
	report := out.start("sendto(MSG_DONTWAIT) of one frame, to sockets that other processes read")
	fanout, sinks, err := baseline.OpenRawFanout(ctx, c.Connections, sinkArgs...)
	if err != nil {
		return err
	}
	defer sinks.Close()
	defer fanout.Close()
	table := report.AddTable("raw fan-out, CPU time", []string{"sender", "bursts", "median ns", "min ns", "max ns", "wall ns", "per s per core"})
	for _, paused := range []bool{false, true} {
		result, err := baseline.FanoutBursts(ctx, baseline.FanoutConfig{
			Connections: c.Connections, FrameBytes: c.FrameBytes, Bursts: c.Bursts, Paused: paused,
		}, fanout, sinks)
		if err != nil {
			return err
		}
		name, figure := "receivers reading", "rawNsPerDelivery"
		if paused {
			name, figure = "receivers paused", "rawPausedNsPerDelivery"
		}
		ns := result.NsPerDelivery
		median := measure.Median(ns)
		table.Add(name, len(ns), fmt.Sprintf("%.0f", median), fmt.Sprintf("%.0f", slices.Min(ns)), fmt.Sprintf("%.0f", slices.Max(ns)),
			fmt.Sprintf("%.0f", measure.Median(result.WallNs)), fmt.Sprintf("%.0f", 1e9/max(1, median)))
		report.Figures[figure] = median
		report.AddChecks(measure.Zero("frames that a socket refused, "+name, result.Refused, ""))
	}
	return out.finish(report)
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

// againstPlaced measures placed's CPU time per delivered frame. It runs the same storm without and with sinks, and divides the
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
			report.AddChecks(measure.NotMeasured("fan-out through placed", "measurable", "no frames arrived, or CPU time is unavailable"))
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
		measure.Plain(fmt.Sprintf("CPU time per delivery: raw loop / placed, median of %d pairs", c.Pairs),
			measure.Median(ratios)))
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
