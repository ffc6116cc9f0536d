package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/placed-board/placed/bench/baseline"
	"github.com/placed-board/placed/internal/measure"
)

// loadFlags set the length of a run.
type loadFlags struct {
	Duration time.Duration `help:"Measured time." default:"10s"`
	Warmup   time.Duration `help:"Warm-up time, which is not measured." default:"2s"`
}

func (f loadFlags) validate() error {
	if f.Duration <= 0 || f.Warmup < 0 {
		return usageError(fmt.Errorf("duration %v must be above 0, and warm-up %v must not be negative", f.Duration, f.Warmup))
	}
	return nil
}

type echoCommand struct {
	loadFlags
	resultsFlag
	Sessions    int `help:"Sessions, each with one message in flight." default:"2000"`
	PlaceBytes  int `help:"Bytes of a message." default:"24"`
	AnswerBytes int `help:"Bytes of its answer." default:"24"`
}

func (c *echoCommand) Run(ctx context.Context, out *output) error {
	if err := c.validate(); err != nil {
		return err
	}
	if c.Sessions < 1 || c.PlaceBytes < 0 || c.AnswerBytes < 1 {
		return usageError(fmt.Errorf("sessions %d and answer bytes %d must be at least 1", c.Sessions, c.AnswerBytes))
	}
	out.results = c.Results
	report := out.start("closed loop over a bare gorilla server in a separate process")
	result, err := baseline.Echo(ctx, c.config(), append(echoArgs, fmt.Sprintf("--answer-bytes=%d", c.AnswerBytes))...)
	if err != nil {
		return err
	}
	reportEcho(report, result)
	report.AddChecks(checkNotEmpty("echo round trips", result.Latency.Count))
	return out.finish(report)
}

func (c *echoCommand) config() baseline.EchoConfig {
	return baseline.EchoConfig{
		Sessions: c.Sessions, PlaceBytes: c.PlaceBytes, AnswerBytes: c.AnswerBytes, Warmup: c.Warmup, Duration: c.Duration,
	}
}

func reportEcho(report *measure.Report, result baseline.EchoResult) {
	report.Figures["echoRoundTripsPerSecond"] = result.PerSecond
	report.Figures["echoServerCPUNsPerRoundTrip"] = float64(result.ServerCPU)
	report.Figures["echoClientCPUNsPerRoundTrip"] = float64(result.ClientCPU)
	table := report.AddTable("echo", measure.SummaryColumns("latency", "per s", "server us", "client us"))
	table.AddSummary("round trip", result.Latency, fmt.Sprintf("%.0f", result.PerSecond), micros(result.ServerCPU), micros(result.ClientCPU))
}

func micros(d time.Duration) string { return fmt.Sprintf("%.1f", float64(d)/float64(time.Microsecond)) }

// checkNotEmpty returns a check that fails if a run measured nothing.
func checkNotEmpty(name string, count int64) measure.Check {
	return measure.AtLeast(name, float64(count), 1, "%.0f")
}

// checkOnDisk returns a check that is INVALID if dir is on a memory-backed file system.
func checkOnDisk(dir string) (measure.Check, error) {
	memory, err := baseline.InMemory(dir)
	check := measure.Check{Name: "store is on a disk", Outcome: measure.Pass, Value: dir, Limit: "no memory file system"}
	if memory {
		check.Outcome, check.Detail = measure.Invalid, "a sync costs nothing there; choose another directory with --data-dir"
	}
	return check, err
}

type cassandraCommand struct {
	loadFlags
	resultsFlag
	Hosts         []string `help:"Nodes, as host or host:port." default:"127.0.0.1"`
	Concurrencies []int    `help:"Inserts in flight, one run each." default:"1,8,32,64,128"`
	Seed          uint64   `help:"Random seed." default:"1"`
}

func (c *cassandraCommand) Run(ctx context.Context, out *output) error {
	if err := c.validate(); err != nil {
		return err
	}
	for _, n := range c.Concurrencies {
		if n < 1 {
			return usageError(fmt.Errorf("concurrency %d must be at least 1", n))
		}
	}
	out.results = c.Results
	report := out.start("INSERT ... IF NOT EXISTS of small rows through gocql, each in a partition of its own")
	steps, err := baseline.Cassandra(ctx, baseline.CassandraConfig{
		Hosts: c.Hosts, Concurrencies: c.Concurrencies, Warmup: c.Warmup, Duration: c.Duration, Seed: c.Seed,
	})
	if err != nil {
		return err
	}
	table := report.AddTable("conditional inserts", measure.SummaryColumns("concurrency", "per s", "unknown"))
	for _, step := range steps {
		table.AddSummary(fmt.Sprint(step.Concurrency), step.Latency, fmt.Sprintf("%.0f", step.PerSecond), step.Unknown)
	}
	best, _ := baseline.BestStep(steps)
	table.Title += fmt.Sprintf(": best %.0f/s at concurrency %d", best.PerSecond, best.Concurrency)
	report.Figures["conditionalInsertsPerSecond"] = best.PerSecond
	report.AddChecks(checkNotEmpty("conditional inserts", best.Latency.Count))
	return out.finish(report)
}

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
