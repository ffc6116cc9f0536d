package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/placed-board/placed/bench/baseline"
	"github.com/placed-board/placed/bench/load"
	"github.com/placed-board/placed/bench/measure"
	"github.com/placed-board/placed/internal/testkit/testcache"
)

// Limits for full boards: requests per CPU second as a fraction of nginx's, and the latency during a storm.
const (
	boardPlainMin  = 0.40
	boardGzipMin   = 0.50
	board304Min    = 0.40
	boardReaderP99 = 100 * time.Millisecond
)

const (
	boardPath     = "/api/v1/board"
	boardFileName = "board"
)

type boardCommand struct {
	resultsFlag
	binaryFlag
	Nginx       string        `help:"The nginx to compare with." default:"nginx" placeholder:"FILE"`
	Connections int           `help:"Keep-alive connections, each with one request in flight." default:"16"`
	Pairs       int           `help:"Pairs of runs (placed, then nginx) for each kind of response." default:"15"`
	Duration    time.Duration `help:"Measured time of each run." default:"1s"`
	Warmup      time.Duration `help:"Warm-up time, which is not measured." default:"500ms"`
	StormRate   float64       `help:"Placements per second of the storm, which also fills the board." default:"5000"`
	StormTime   time.Duration `help:"Measured time of the storm." default:"20s"`
	ReadRate    float64       `help:"Full boards requested per second during the storm, half of them with gzip." default:"100"`
	Seed        uint64        `help:"Random seed for the placements." default:"1"`
}

// boardKind is a kind of response to compare.
type boardKind struct {
	name        string
	figure      string
	limit       float64
	gzip        bool
	status      int
	conditional bool // the request has If-None-Match with the current ETag
}

var boardKinds = []boardKind{
	{name: "plain", figure: "boardPlain", limit: boardPlainMin, status: 200},
	{name: "gzip", figure: "boardGzip", limit: boardGzipMin, status: 200, gzip: true},
	{name: "304", figure: "boardKnown", limit: board304Min, status: 304, conditional: true},
}

func (c *boardCommand) validate() error {
	if c.Connections < 1 || c.Pairs < 1 || c.Duration <= 0 || c.Warmup < 0 {
		return usageError(fmt.Errorf("connections %d, pairs %d and duration %v must be above 0", c.Connections, c.Pairs, c.Duration))
	}
	if c.StormRate <= 0 || c.StormTime <= 0 || c.ReadRate <= 0 {
		return usageError(fmt.Errorf("storm rate %g, storm time %v and read rate %g must be above 0", c.StormRate, c.StormTime, c.ReadRate))
	}
	return nil
}

func (c *boardCommand) Run(ctx context.Context, out *output) (err error) {
	if err := c.validate(); err != nil {
		return err
	}
	nginx, err := testcache.Find(c.Nginx)
	if err != nil {
		return err
	}
	out.results = c.Results
	srv, err := c.open(ctx, boardSide, boardSide, 50*time.Millisecond)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, srv.close()) }()
	report := out.start(srv.describe(), fmt.Sprintf("%d connections; both servers get the same client; CPU time is the server's", c.Connections))
	if err := c.underStorm(ctx, srv, report); err != nil {
		return err
	}
	if err := c.againstNginx(ctx, srv, report, nginx); err != nil {
		return err
	}
	return out.finish(report)
}

// underStorm requests boards at a fixed rate during a storm. Latency counts from each request's scheduled time.
func (c *boardCommand) underStorm(ctx context.Context, srv *server, report *measure.Report) error {
	storm := lightStorm(c.Seed, c.StormTime)
	storm.Rate, storm.Users, storm.HotShare, storm.CooldownAware = c.StormRate, int(c.StormRate/2), 0, true
	table := report.AddTable(fmt.Sprintf("full boards during a storm of %g placements/s", c.StormRate), measure.SummaryColumns("response", "bytes", "unsent"))
	results := make([]baseline.HTTPResult, 2)
	run, err := storm.storm(ctx, srv, stormOptions{background: func(ctx context.Context, s *load.Storm) error {
		errs := make(chan error, len(results))
		for i, kind := range boardKinds[:2] {
			go func() {
				config := c.httpConfig(srv, kind)
				config.Warmup, config.Duration = storm.Warmup, storm.Duration
				config.Every = time.Duration(float64(len(results)) * float64(time.Second) / c.ReadRate)
				var err error
				results[i], err = baseline.HTTPLoop(ctx, config)
				errs <- err
			}()
		}
		return errors.Join(<-errs, <-errs)
	}})
	if err != nil {
		return err
	}
	report.AddChecks(run.checks...)
	for i, kind := range boardKinds[:2] {
		r := results[i]
		table.AddSummary(kind.name, r.Latency, r.BodyBytes, r.Unsent)
		report.Figures[kind.figure+"StormP99Ns"] = float64(r.Latency.P99)
		report.AddChecks(
			checkNotEmpty("boards read during the storm, "+kind.name, r.Latency.Count),
			measure.Within("p99 of a full board during the storm, "+kind.name, r.Latency.P99, boardReaderP99))
	}
	return nil
}

// httpConfig returns the HTTP load that requests one kind of response from the node.
func (c *boardCommand) httpConfig(srv *server, kind boardKind) baseline.HTTPConfig {
	config := baseline.HTTPConfig{
		Address: srv.addresses()[0], Path: boardPath, Status: kind.status, Connections: c.Connections, Warmup: c.Warmup, Duration: c.Duration, PID: srv.node.PID(),
	}
	if kind.gzip {
		config.Header = []string{"Accept-Encoding: gzip"}
	}
	return config
}

// againstNginx copies the node's board to files, serves them with nginx, and compares the two servers.
func (c *boardCommand) againstNginx(ctx context.Context, srv *server, report *measure.Report, binary string) (err error) {
	files, err := os.MkdirTemp("", "bench-board-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(files)
	if err := os.Chmod(files, 0o755); err != nil {
		return err
	}
	for i, name := range []string{boardFileName, boardFileName + ".gz"} {
		var body bytes.Buffer
		if _, err := baseline.GetHTTP(c.httpConfig(srv, boardKinds[i]), &body); err != nil {
			return fmt.Errorf("fetch the board: %w", err)
		}
		if err := os.WriteFile(filepath.Join(files, name), body.Bytes(), 0o644); err != nil {
			return err
		}
	}
	nginx, err := baseline.StartNginx(ctx, binary, files)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, nginx.Close()) }()
	table := report.AddTable("requests per CPU second",
		[]string{"response", "pair", "bytes", "nginx us", "placed us", "nginx/s/core", "placed/s/core", "ratio"})
	for _, kind := range boardKinds {
		if err := c.compare(ctx, srv, nginx, kind, report, table); err != nil {
			return err
		}
	}
	return nil
}

// compare alternates runs against placed and nginx for one kind of response.
func (c *boardCommand) compare(ctx context.Context, srv *server, nginx *baseline.Nginx, kind boardKind, report *measure.Report, table *measure.Table) error {
	placedLoad := c.httpConfig(srv, kind)
	nginxLoad := placedLoad
	nginxLoad.Address, nginxLoad.Path, nginxLoad.PID = nginx.Address, "/"+boardFileName, nginx.PID()
	if kind.conditional {
		for _, config := range []*baseline.HTTPConfig{&placedLoad, &nginxLoad} {
			response, err := baseline.GetHTTP(*config, nil)
			if err != nil {
				return fmt.Errorf("fetch the ETag from %s: %w", config.Address, err)
			}
			if response.ETag == "" {
				return fmt.Errorf("%s sent no ETag", config.Address)
			}
			config.Header = append(config.Header, "If-None-Match: "+response.ETag)
		}
	}
	var ratios []float64
	for pair := range c.Pairs {
		placed, err := baseline.HTTPLoop(ctx, placedLoad)
		if err != nil {
			return err
		}
		other, err := baseline.HTTPLoop(ctx, nginxLoad)
		if err != nil {
			return err
		}
		if placed.BodyBytes != other.BodyBytes {
			return fmt.Errorf("%s: placed answers %d bytes, nginx %d", kind.name, placed.BodyBytes, other.BodyBytes)
		}
		if placed.CPU <= 0 || other.CPU <= 0 {
			report.AddChecks(measure.NotMeasured("full board, "+kind.name, fmt.Sprint(kind.limit), "CPU time is unavailable"))
			return nil
		}
		ratio := placed.PerCore() / other.PerCore()
		ratios = append(ratios, ratio)
		table.Add(kind.name, pair+1, placed.BodyBytes, micros(other.CPU), micros(placed.CPU),
			fmt.Sprintf("%.0f", other.PerCore()), fmt.Sprintf("%.0f", placed.PerCore()), fmt.Sprintf("%.3f", ratio))
	}
	report.Figures[kind.figure+"Ratio"] = measure.Median(ratios)
	report.AddChecks(
		measure.AtLeast(fmt.Sprintf("full board, %s: placed / nginx, requests per CPU second, median of %d pairs", kind.name, c.Pairs),
			measure.Median(ratios), kind.limit, "%.3f"))
	return nil
}
