package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/placed-board/placed/bench/baseline"
	"github.com/placed-board/placed/bench/load"
	"github.com/placed-board/placed/bench/measure"
)

// Limits for tile details during a storm.
const (
	tileReaderP99 = 20 * time.Millisecond
	tileUnsentMax = 0.01 // fraction of the scheduled requests that may stay unsent
)

type tileDetailsCommand struct {
	resultsFlag
	binaryFlag
	Connections int           `help:"Keep-alive connections for the requests." default:"16"`
	ReadRate    float64       `help:"Requests per second for random tiles." default:"1000"`
	Pairs       int           `help:"Pairs of storms (without, then with readers)." default:"5"`
	StormRate   float64       `help:"Placements per second of the storm." default:"5000"`
	StormTime   time.Duration `help:"Measured time of each storm." default:"10s"`
	Seed        uint64        `help:"Seed of placements and tiles." default:"1"`
}

func (c *tileDetailsCommand) validate() error {
	if c.Connections < 1 || c.Pairs < 1 {
		return usageError(fmt.Errorf("connections %d and pairs %d must be above 0", c.Connections, c.Pairs))
	}
	if c.ReadRate <= 0 || c.StormRate <= 0 || c.StormTime <= 0 {
		return usageError(fmt.Errorf("read rate %g, storm rate %g and storm time %v must be above 0", c.ReadRate, c.StormRate, c.StormTime))
	}
	return nil
}

func (c *tileDetailsCommand) Run(ctx context.Context, out *output) (err error) {
	if err := c.validate(); err != nil {
		return err
	}
	out.results = c.Results
	srv, err := c.open(ctx, boardSide, boardSide, 50*time.Millisecond)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, srv.close()) }()
	report := out.start(srv.describe(), fmt.Sprintf("storms of %g/s for %v; in every second one %g random tiles/s over %d connections", c.StormRate, c.StormTime, c.ReadRate, c.Connections))
	acks := report.AddTable("acknowledgements of the storm", measure.SummaryColumns("run"))
	reads := report.AddTable("tile details during the storm, from the scheduled time", measure.SummaryColumns("pair", "unsent"))
	var ratios, ackP99s, p99s []float64
	var checks [][]measure.Check
	var count, unsent int64
	for pair := range c.Pairs {
		var p99 [2]time.Duration
		for i, label := range []string{"without readers", "with readers"} {
			reading := i == 1
			run, result, err := c.run(ctx, srv, pair, reading)
			if err != nil {
				return err
			}
			response := run.latencies.Response.Summary()
			p99[i] = response.P99
			acks.AddSummary(fmt.Sprintf("%d, %s", pair+1, label), response)
			checks = append(checks, run.checks)
			if reading {
				reads.AddSummary(fmt.Sprint(pair+1), result.Latency, result.Unsent)
				p99s = append(p99s, float64(result.Latency.P99))
				count, unsent = count+result.Latency.Count, unsent+result.Unsent
			}
		}
		ackP99s = append(ackP99s, float64(p99[1]))
		ratios = append(ratios, float64(p99[1])/float64(max(1, p99[0])))
	}
	report.Figures["tileDetailsP99Ns"] = measure.Median(p99s)
	report.Figures["tileDetailsStormRatio"] = measure.Median(ratios)
	report.AddChecks(mergeChecks(checks)...)
	report.AddChecks(
		checkNotEmpty("tiles requested", count),
		measure.AtMost("fraction of scheduled requests never sent", float64(unsent)/float64(max(1, count+unsent)), tileUnsentMax, "%.3f"),
		measure.Within(fmt.Sprintf("p99 of tile details during the storm, median of %d", c.Pairs), time.Duration(measure.Median(p99s)), tileReaderP99),
		measure.AnswerP99("with readers", ackP99s),
		measure.Plain(fmt.Sprintf("acknowledgement p99: with readers / without, median of %d pairs", c.Pairs),
			measure.Median(ratios)))
	report.AddChecks(srv.verify(ctx)...)
	return out.finish(report)
}

// run runs one storm. With reading, it requests tile details at the same time.
func (c *tileDetailsCommand) run(ctx context.Context, srv *server, pair int, reading bool) (*stormRun, baseline.HTTPResult, error) {
	var result baseline.HTTPResult
	storm := lightStorm(c.Seed+uint64(pair), c.StormTime)
	storm.Rate, storm.Users, storm.CooldownAware = c.StormRate, int(c.StormRate/2), true
	options := stormOptions{name: fmt.Sprintf("tiles%d-%v", pair, reading)}
	if reading {
		options.background = func(ctx context.Context, _ *load.Storm) error {
			var err error
			result, err = baseline.HTTPLoop(ctx, c.httpConfig(srv, uint64(pair), storm.Warmup))
			return err
		}
	}
	run, err := storm.storm(ctx, srv, options)
	return run, result, err
}

// httpConfig returns the HTTP load that requests random tiles.
func (c *tileDetailsCommand) httpConfig(srv *server, pair uint64, warmup time.Duration) baseline.HTTPConfig {
	return baseline.HTTPConfig{
		Address: srv.addresses()[0], Path: "/api/v1/tiles/X/Y", Status: 200, Connections: c.Connections, Warmup: warmup, Duration: c.StormTime, PID: srv.node.PID(),
		Every: time.Duration(float64(time.Second) / c.ReadRate),
		PathOf: func(request int64) string {
			r := rand.New(rand.NewPCG(c.Seed<<32+pair, uint64(request)))
			return fmt.Sprintf("/api/v1/tiles/%d/%d", r.IntN(srv.settings.Width), r.IntN(srv.settings.Height))
		},
	}
}
