package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/placed-board/placed/bench/internal/target"
	"github.com/placed-board/placed/internal/measure"
)

// sessionMemoryMax is the resident memory that an idle session may cost, in KiB.
const sessionMemoryMax = 6.0

// reclaimDelay is how long to wait for the OS to reclaim freed memory.
const reclaimDelay = 5 * time.Second

// peakMemoryMax limits a node's peak resident memory with up to 100,000 users, in MiB.
const peakMemoryMax = 1024.0

type memoryCommand struct {
	binaryFlag
	resultsFlag
	storeFlags
	Sessions   int           `help:"Idle sessions." default:"10000"`
	Users      int           `help:"Users who first sign in and place one tile each. If set, peak memory is checked too." default:"0"`
	Idle       time.Duration `help:"How long the sessions do nothing before they count as idle." default:"45s"`
	Spectators bool          `help:"Do not sign the sessions in. By default, each one is a different user."`
}

// binaryFlag is part of commands that start their own node.
type binaryFlag struct {
	Placed string `help:"The placed binary to run. By default, bench builds it from this module." placeholder:"FILE" env:"BENCH_PLACED"`
}

// open starts the node.
func (f *binaryFlag) open(ctx context.Context, width, height int, cooldown time.Duration) (*server, error) {
	return (&targetFlags{Placed: f.Placed, Width: width, Height: height, Cooldown: cooldown}).open(ctx)
}

func (c *memoryCommand) Run(ctx context.Context, out *output) (err error) {
	if c.Sessions < 1 || c.Users < 0 || c.Idle < 0 {
		return usageError(fmt.Errorf("sessions %d must be above 0; users %d and idle time %v must not be negative", c.Sessions, c.Users, c.Idle))
	}
	out.results = c.Results
	flags := targetFlags{Placed: c.Placed, storeFlags: c.storeFlags, Width: boardSide, Height: boardSide, Cooldown: time.Second}
	srv, err := flags.open(ctx)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, srv.close()) }()
	report := out.start(srv.describe(), fmt.Sprintf("resident memory of the server's process after %v of idling and a garbage collection, whole-board sessions without traffic", c.Idle))
	if err := createUsers(ctx, srv, c.Users, out); err != nil {
		return err
	}
	before, err := srv.memory(ctx, reclaimDelay)
	if err != nil {
		return err
	}
	slabBefore, err := measure.KernelSlab()
	if err != nil {
		return err
	}
	sinks, err := openSinks(ctx, srv, c.Sessions, !c.Spectators, "idle")
	if err != nil {
		return err
	}
	defer sinks.Close()
	busy, err := srv.resident()
	if err != nil {
		return err
	}
	if err := sleep(ctx, c.Idle); err != nil {
		return err
	}
	after, err := srv.memory(ctx, reclaimDelay)
	if err != nil {
		return err
	}
	slabAfter, err := measure.KernelSlab()
	if err != nil {
		return err
	}
	stats, err := sinks.Stats(ctx)
	if err != nil {
		return err
	}
	perSession := func(bytes int64) float64 { return float64(bytes) / 1024 / float64(c.Sessions) }
	table := report.AddTable("memory", []string{"what", "MiB", "KiB per session"})
	addCost := func(what string, bytes int64) {
		table.Add(what, formatMiB(bytes), fmt.Sprintf("%.2f", perSession(bytes)))
	}
	table.Add("server without sessions", formatMiB(before), "")
	table.Add(fmt.Sprintf("server with %d sessions", stats.Connected), formatMiB(after), "")
	addCost("sessions, resident memory", after-before)
	addCost("sessions, right after they connected", busy-before)
	addCost("kernel, both ends of the sockets", slabAfter-slabBefore)
	report.Figures["residentKiBPerSession"] = perSession(after - before)
	if err := c.peak(srv, report, table); err != nil {
		return err
	}
	report.Figures["kernelKiBPerConnectionBothEnds"] = perSession(slabAfter - slabBefore)
	report.AddChecks(
		measure.Zero("disconnected sessions", c.Sessions-stats.Connected, ""),
		measure.AtMost("resident KiB per idle session", perSession(after-before), sessionMemoryMax, "%.2f"))
	return out.finish(report)
}

func formatMiB(bytes int64) string { return fmt.Sprintf("%.1f", float64(bytes)/(1<<20)) }

// peak checks the peak resident memory against its limit, if the run has users.
func (c *memoryCommand) peak(srv *server, report *measure.Report, table *measure.Table) error {
	if c.Users == 0 {
		return nil
	}
	peak, err := measure.ProcessPeakRSS(srv.node.PID())
	if err != nil {
		return err
	}
	mib := float64(peak) / (1 << 20)
	table.Add("peak", formatMiB(peak), "")
	report.Figures["residentPeakMiB"] = mib
	report.AddChecks(
		measure.AtMost(fmt.Sprintf("peak resident MiB, %d users and %d sessions", c.Users, c.Sessions), mib, peakMemoryMax, "%.0f"))
	return nil
}

// boardSide is the side of the board of 2017, in tiles.
const boardSide = 1000

// memory returns the resident bytes of all nodes after a garbage collection and a wait of settle.
func (srv *server) memory(ctx context.Context, settle time.Duration) (int64, error) {
	for range 2 { // the second collection frees what finalizers held
		for _, n := range srv.node.Nodes() {
			if err := freeMemory(ctx, n); err != nil {
				return 0, err
			}
		}
	}
	if err := sleep(ctx, settle); err != nil {
		return 0, err
	}
	return srv.resident()
}

// resident returns the resident bytes of all nodes.
func (srv *server) resident() (total int64, err error) {
	for _, n := range srv.node.Nodes() {
		bytes, err := measure.ProcessRSS(n.PID())
		if err != nil {
			return 0, err
		}
		total += bytes
	}
	return total, nil
}

// freeMemory has the node collect its garbage and give free memory back to the system.
func freeMemory(ctx context.Context, n *target.Node) error {
	admin, err := n.Admin()
	if err != nil {
		return err
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, admin.URL+"/debug/free-memory", nil)
	if err != nil {
		return fmt.Errorf("collect garbage: %w", err)
	}
	request.Header.Set("Authorization", "Bearer "+admin.Token)
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return fmt.Errorf("collect garbage: %w", err)
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusNoContent {
		return fmt.Errorf("collect garbage: %s", response.Status)
	}
	return nil
}

func sleep(ctx context.Context, d time.Duration) error {
	return measure.TimerWait(ctx, time.Now().Add(d))
}

type bigBoardCommand struct {
	binaryFlag
	resultsFlag
	Side    int     `help:"Width and height of the large board, in tiles." default:"10000"`
	Touched float64 `help:"Fraction of its blocks that get placements." default:"0.01"`
	Seed    uint64  `help:"Random seed for the placements." default:"1"`
}

// Limits of a large board that is hardly used, against a small board with as many touched blocks.
const (
	bigBoardExtraMax = 16.0 // MiB
	blockSide        = 100  // tiles
	// bigBoardRate is high enough to reach every touched block many times.
	bigBoardRate     = 2000
	bigBoardDuration = 5 * time.Second
)

// Run compares a large board with a small one on which as many blocks are touched.
func (c *bigBoardCommand) Run(ctx context.Context, out *output) error {
	if c.Side < 2*blockSide || !(c.Touched > 0 && c.Touched <= 1) {
		return usageError(fmt.Errorf("side %d must be at least %d, and touched %v above 0 and at most 1", c.Side, 2*blockSide, c.Touched))
	}
	out.results = c.Results
	report := out.start("resident memory after a garbage collection, placements on a square of blocks only")
	table := report.AddTable("large board", []string{"board", "before MiB", "after MiB", "after a restart MiB", "ready after ms"})
	blocks := max(1, int(float64(c.Side/blockSide)*float64(c.Side/blockSide)*c.Touched))
	smallSide := blockSide
	for (smallSide/blockSide)*(smallSide/blockSide) < blocks {
		smallSide += blockSide
	}
	var residentMiB [2]float64
	for i, side := range []int{smallSide, c.Side} {
		area := float64(smallSide) / float64(side)
		mib, err := c.board(ctx, table, side, area*area)
		if err != nil {
			return err
		}
		residentMiB[i] = mib
	}
	report.Figures["bigBoardExtraMiB"] = residentMiB[1] - residentMiB[0]
	report.AddChecks(
		measure.AtMost(fmt.Sprintf("extra MiB of %dx%d tiles, compared to %dx%d with as many touched blocks", c.Side, c.Side, smallSide, smallSide),
			residentMiB[1]-residentMiB[0], bigBoardExtraMax, "%.1f"))
	return out.finish(report)
}

// board runs one node and returns its resident memory at the end, in MiB.
func (c *bigBoardCommand) board(ctx context.Context, table *measure.Table, side int, hotArea float64) (mib float64, err error) {
	srv, err := c.open(ctx, side, side, 0)
	if err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, srv.close()) }()
	empty, err := srv.memory(ctx, reclaimDelay)
	if err != nil {
		return 0, err
	}
	storm := lightStorm(c.Seed, bigBoardDuration)
	storm.Rate, storm.HotShare, storm.HotArea = bigBoardRate, 1, hotArea
	if _, err := storm.storm(ctx, srv, stormOptions{}); err != nil {
		return 0, err
	}
	painted, err := srv.memory(ctx, reclaimDelay)
	if err != nil {
		return 0, err
	}
	if err := errors.Join(srv.node.Stop(), srv.node.Start(ctx)); err != nil {
		return 0, err
	}
	reloaded, err := srv.memory(ctx, reclaimDelay)
	if err != nil {
		return 0, err
	}
	table.Add(fmt.Sprintf("%dx%d", side, side), formatMiB(empty), formatMiB(painted), formatMiB(reloaded), measure.Millis(srv.node.ReadyAfter))
	return float64(reloaded) / (1 << 20), nil
}
