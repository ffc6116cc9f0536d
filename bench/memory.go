package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/placed-board/placed/bench/internal/target"
	"github.com/placed-board/placed/bench/load"
	"github.com/placed-board/placed/bench/measure"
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

func (c *memoryCommand) Run(ctx context.Context, out *output) (err error) {
	if c.Sessions < 1 || c.Users < 0 || c.Idle < 0 {
		return usageError(errors.New("--sessions must be above 0; --users and --idle must not be negative"))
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
	if err := load.Sleep(ctx, c.Idle); err != nil {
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
	name := fmt.Sprintf("peak resident MiB, %d users and %d sessions", c.Users, c.Sessions)
	report.AddChecks(measure.AtMost(name, mib, peakMemoryMax, "%.0f"))
	return nil
}

// memory returns the resident bytes of all nodes after a garbage collection and a wait of settle.
func (srv *server) memory(ctx context.Context, settle time.Duration) (int64, error) {
	for range 2 { // the second collection frees what finalizers held
		for _, n := range srv.node.Nodes() {
			if err := freeMemory(ctx, n); err != nil {
				return 0, err
			}
		}
	}
	if err := load.Sleep(ctx, settle); err != nil {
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
	request.Close = true // the node may close an idle connection just as the next call uses it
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
