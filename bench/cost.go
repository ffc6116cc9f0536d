package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/placed-board/placed/bench/load"
	"github.com/placed-board/placed/bench/measure"
)

type costCommand struct {
	binaryFlag
	resultsFlag
	loadFlags
	AgainstPlaced string        `help:"The placed binary to compare with, such as a build from before your change." placeholder:"FILE" required:""`
	Pairs         int           `help:"Pairs of storms (new, then old), each on a new board." default:"5"`
	Users         int           `help:"Users who place tiles." default:"2000"`
	Idle          time.Duration `help:"Time over which the idle nodes are measured. They first rest for half as long." default:"30s"`
}

func (c *costCommand) Run(ctx context.Context, out *output) error {
	flags := stormFlags{
		loadFlags: c.loadFlags, Users: c.Users, Listeners: 1, Seed: 1, ClosedLoop: true,
		HotShare: 0.8, HotArea: 0.1, Doublers: -1, Connections: 3, RetryShare: 0.05,
	}
	if err := flags.validate(); err != nil {
		return err
	}
	if min(c.Pairs, c.Users) < 1 || c.Idle <= 0 {
		return usageError(errors.New("--pairs, --users and --idle must be above 0"))
	}
	out.results = c.Results
	report := out.start(flags.describe())
	out.logf("idle nodes")
	if err := c.compareIdle(ctx, report); err != nil {
		return err
	}
	ratio, err := c.compareRates(ctx, &flags, report, out)
	if err != nil {
		return err
	}
	report.Figures["rateRatio"] = ratio
	report.AddChecks(measure.Plain(fmt.Sprintf("placements/s: new / old, median of %d pairs", c.Pairs), ratio))
	return out.finish(report)
}

// compareRates runs the pairs of storms. It returns the median ratio of their rates, new / old.
func (c *costCommand) compareRates(
	ctx context.Context, flags *stormFlags, report *measure.Report, out *output,
) (float64, error) {
	columns := []string{"pair", "binary", "placements/s", "node, us per placement", "generator, us per placement"}
	table := report.AddTable("storms", columns)
	var ratios []float64
	var checks [][]measure.Check
	for pair := range c.Pairs {
		out.logf("pair %d of %d", pair+1, c.Pairs)
		var rates [2]float64
		for i, binary := range c.binaries() {
			srv, err := binary.open(ctx, boardSide, boardSide, crowdCooldown)
			if err != nil {
				return 0, err
			}
			run, err := flags.storm(ctx, srv, stormOptions{})
			if err := errors.Join(err, srv.close()); err != nil {
				return 0, err
			}
			rates[i] = run.result.PerSecond
			checks = append(checks, run.checks)
			placed := time.Duration(max(1, run.result.InWindow))
			table.Add(pair+1, binaryNames[i], fmt.Sprintf("%.0f", rates[i]),
				micros(run.serverCPU/placed), micros(run.clientCPU/placed))
		}
		ratios = append(ratios, quotient(rates[0], rates[1]))
	}
	report.AddChecks(mergeChecks(checks)...)
	return measure.Median(ratios), nil
}

// binaryNames label the results of costCommand.binaries.
var binaryNames = [2]string{"new", "old"}

func (c *costCommand) binaries() [2]binaryFlag {
	return [2]binaryFlag{c.binaryFlag, {Placed: c.AgainstPlaced}}
}

// compareIdle measures both nodes at the same time. Their boards are painted first, so that their regions run.
func (c *costCommand) compareIdle(ctx context.Context, report *measure.Report) (err error) {
	var servers [2]*server
	for i, binary := range c.binaries() {
		if servers[i], err = binary.open(ctx, boardSide, boardSide, crowdCooldown); err != nil {
			return err
		}
		defer func() { err = errors.Join(err, servers[i].close()) }()
		paint := lightStorm(1, c.Duration/2) // a short storm paints the board
		paint.Warmup, paint.HotShare, paint.Listeners = 0, 0, 1
		if _, err := paint.storm(ctx, servers[i], stormOptions{}); err != nil {
			return err
		}
	}
	if err := load.Sleep(ctx, c.Idle/2); err != nil {
		return err
	}
	before := [2]time.Duration{servers[0].cpu(), servers[1].cpu()}
	if err := load.Sleep(ctx, c.Idle); err != nil {
		return err
	}
	used := [2]time.Duration{servers[0].cpu() - before[0], servers[1].cpu() - before[1]}
	table := report.AddTable("idle node", []string{"binary", "% of a core"})
	for i, name := range binaryNames {
		table.Add(name, fmt.Sprintf("%.2f", 100*quotient(used[i], c.Idle)))
	}
	report.Figures["idleRatio"] = quotient(used[0], used[1])
	report.AddChecks(measure.Plain("CPU time of an idle node: new / old", quotient(used[0], used[1])))
	return nil
}
