package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"

	"github.com/placed-board/placed/bench/baseline"
	"github.com/placed-board/placed/bench/measure"
)

type pebbleCommand struct {
	loadFlags
	resultsFlag
	Dir      string `help:"Directory on the disk to measure. The default is a temporary one." placeholder:"DIR"`
	InFlight []int  `help:"Placements in flight at once. Each number gets a run." default:"1,50,500,2000"`
	Slots    int    `help:"Commits in flight at once." default:"32"`
	Seed     uint64 `help:"Random seed." default:"1"`
}

func (c *pebbleCommand) Run(ctx context.Context, out *output) error {
	if err := c.validate(); err != nil {
		return err
	}
	if c.Slots < 1 || len(c.InFlight) == 0 || slices.Min(c.InFlight) < 1 {
		return usageError(errors.New("--slots and every number of --in-flight must be above 0"))
	}
	out.results = c.Results
	report := out.start("two synced commits per placement, in 64 shard and 100 block partitions")
	dir := cmp.Or(c.Dir, os.TempDir())
	fsync, err := baseline.Fsync(ctx, dir)
	if err != nil {
		return err
	}
	report.Figures["fsyncP50Ns"] = float64(fsync.P50)
	disk := report.AddTable("disk", measure.SummaryColumns("latency"))
	disk.AddSummary("append and fdatasync", fsync)
	columns := measure.SummaryColumns("in flight", "placements/s", "commits/s", "per commit")
	table := report.AddTable(fmt.Sprintf("pebble, %d slots", c.Slots), columns)
	for _, inFlight := range c.InFlight {
		result, err := baseline.Pebble(ctx, baseline.PebbleConfig{
			Dir: dir, InFlight: inFlight, Slots: c.Slots, Warmup: c.Warmup, Duration: c.Duration, Seed: c.Seed,
		})
		if err != nil {
			return err
		}
		table.AddSummary(fmt.Sprint(inFlight), result.Latency, fmt.Sprintf("%.0f", result.PerSecond),
			fmt.Sprintf("%.0f", result.CommitsPerSecond), fmt.Sprintf("%.1f", result.PlacementsPerCommit))
		report.Figures[fmt.Sprintf("pebblePlacementsPerSecondAt%d", inFlight)] = result.PerSecond
		report.AddChecks(checkNotEmpty(fmt.Sprintf("placements with %d in flight", inFlight), result.Latency.Count))
	}
	diskCheck, err := checkOnDisk(dir)
	if err != nil {
		return err
	}
	report.AddChecks(diskCheck)
	return out.finish(report)
}
