package main

import (
	"context"
	"errors"
	"fmt"

	"github.com/placed-board/placed/bench/baseline"
	"github.com/placed-board/placed/bench/measure"
)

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
		return usageError(errors.New("--sessions and --answer-bytes must be above 0, and --place-bytes at least 0"))
	}
	out.results = c.Results
	report := out.start("closed loop over a bare gorilla server in a separate process")
	serverArgs := append(echoArgs, fmt.Sprintf("--answer-bytes=%d", c.AnswerBytes))
	result, err := baseline.Echo(ctx, c.config(), serverArgs...)
	if err != nil {
		return err
	}
	reportEcho(report, result)
	report.AddChecks(checkNotEmpty("echo round trips", result.Latency.Count))
	return out.finish(report)
}

func (c *echoCommand) config() baseline.EchoConfig {
	return baseline.EchoConfig{
		Sessions: c.Sessions, PlaceBytes: c.PlaceBytes, AnswerBytes: c.AnswerBytes,
		Warmup: c.Warmup, Duration: c.Duration,
	}
}

func reportEcho(report *measure.Report, result baseline.EchoResult) {
	report.Figures["echoRoundTripsPerSecond"] = result.PerSecond
	report.Figures["echoServerCPUNsPerRoundTrip"] = float64(result.ServerCPU)
	report.Figures["echoClientCPUNsPerRoundTrip"] = float64(result.ClientCPU)
	table := report.AddTable("echo", measure.SummaryColumns("latency", "per s", "server us", "client us"))
	table.AddSummary("round trip", result.Latency,
		fmt.Sprintf("%.0f", result.PerSecond), micros(result.ServerCPU), micros(result.ClientCPU))
}
