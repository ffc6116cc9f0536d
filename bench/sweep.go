package main

import (
	"context"
	"fmt"
	"time"

	"github.com/placed-board/placed/bench/sweep"
)

type sweepCommand struct {
	binaryFlag
	resultsFlag
	Scale float64       `help:"Size of the usual board, as a multiple of 200,000 placements by 5,000 players." default:"1"`
	Side  int           `help:"Width and height of both boards, in tiles." default:"1000"`
	Quiet time.Duration `help:"How long the node must be idle before an entry ends; 0s ends it with its answer." default:"100ms"`
}

func (c *sweepCommand) Run(ctx context.Context, out *output) error {
	config := sweep.Config{Binary: c.Placed, Scale: c.Scale, Side: c.Side, Quiet: c.Quiet, Logf: out.logf}
	if err := config.Validate(); err != nil {
		return usageError(err)
	}
	out.results = c.Results
	report := out.start(fmt.Sprintf("boards of %[1]dx%[1]d tiles, at scale %g", c.Side, c.Scale))
	if err := sweep.Run(ctx, config, report); err != nil {
		return err
	}
	return out.finish(report)
}
