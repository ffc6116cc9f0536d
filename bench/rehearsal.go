package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/placed-board/placed/bench/internal/target"
	"github.com/placed-board/placed/bench/measure"
	"github.com/placed-board/placed/bench/rehearsal"
)

// The size and the busiest hour of r/place 2022.
const (
	players2022    = 10_400_000
	placements2022 = 160_000_000
	rate2022       = 1640
)

type rehearsalCommand struct {
	binaryFlag
	resultsFlag
	storeFlags
	Full        bool          `help:"Rehearse r/place 2022: 10.4 million players, 160 million placements, 1,640 a second, for 30 minutes. It needs about 20 GB of disk."`
	Players     int           `help:"Players who have placed before (default: 104,000)."`
	Names       int           `help:"How many of them have chosen a name (default: a tenth)."`
	Placements  int64         `help:"Placements before the rehearsal (default: about 15 for each player)."`
	Side        int           `help:"Width and height of the board, in tiles." default:"2000"`
	Rate        float64       `help:"Placements per second (default: 333, or what the players' cooldown allows)."`
	Newcomers   float64       `help:"People per second who choose a name and place their first tile." default:"50"`
	Viewers     int           `help:"Websockets that watch the whole board." default:"2000"`
	Duration    time.Duration `help:"How long people place (default: 5m)."`
	MemoryMiB   int64         `name:"memory-mib" help:"The memory that the node may use, in MiB." default:"2048"`
	Parts       []string      `help:"What happens beside the placements, of ${enum} (default: all but film; resize only with several nodes)." enum:"none,newcomers,viewers,groups,rankings,cards,slider,pages,stream,moderator,kill,resize,film"`
	Board       string        `help:"Keep the painted board in this folder. Later runs start from a copy of it." placeholder:"DIR"`
	NodeCores   int           `help:"Pin the node to this many cores (default: all). Only on Linux."`
	NodeProfile string        `help:"Write the node's processor profile to this file, for go tool pprof." placeholder:"FILE"`
	NodeFlags   []string      `help:"Further flags of the node, separated by spaces." sep:" " placeholder:"FLAGS"`
}

// parts returns the parts that were given, or else the default ones.
func (c *rehearsalCommand) parts() []string {
	if c.Parts != nil {
		return c.Parts
	}
	parts := strings.Fields("newcomers viewers groups rankings cards slider pages stream moderator kill")
	if c.Nodes > 1 {
		parts = append(parts, string(rehearsal.Resize))
	}
	return parts
}

// config fills in the numbers that were not given.
func (c *rehearsalCommand) config() rehearsal.Config {
	players, rate, duration := players2022/100, 333.0, 5*time.Minute
	if c.Full {
		players, rate, duration = players2022, rate2022, 30*time.Minute
	}
	players = cmp.Or(c.Players, players)
	const waitsAtLeast = rehearsal.Cooldown + 10*time.Second
	config := rehearsal.Config{
		Node: target.Options{
			Binary: c.Placed, Store: c.Store, CassandraHosts: c.CassandraHosts, Keyspace: c.Keyspace, Nodes: c.Nodes, Flags: c.NodeFlags, Cores: c.NodeCores,
		},
		BoardDir: c.Board, Side: c.Side, Players: players, Names: cmp.Or(c.Names, players/10),
		Placements: cmp.Or(c.Placements, int64(players)*placements2022/players2022),
		Rate:       cmp.Or(c.Rate, min(rate, float64(max(1, players/int(waitsAtLeast.Seconds()))))),
		Duration:   cmp.Or(c.Duration, duration), Newcomers: c.Newcomers, Viewers: c.Viewers,
		MemoryMax: c.MemoryMiB << 20, ProfileFile: c.NodeProfile, SinkArgs: sinkArgs,
	}
	for _, part := range c.parts() {
		config.Parts = append(config.Parts, rehearsal.Part(part))
	}
	return config
}

func (c *rehearsalCommand) Run(ctx context.Context, out *output) error {
	config := c.config()
	if err := config.Validate(); err != nil {
		return usageError(err)
	}
	if c.Store == "mem" || c.Store == storeCassandra && c.Board != "" {
		return usageError(errors.New("a rehearsal needs --store pebble or cassandra, and --board needs pebble"))
	}
	out.results, config.Logf = c.Results, out.logf
	report := out.start(fmt.Sprintf("board %[1]dx%[1]d with %d placements by %d players; %g placements a second for %v; with %s",
		config.Side, config.Placements, config.Players, config.Rate, config.Duration, strings.Join(c.parts(), ", ")))
	if err := rehearsal.Run(ctx, config, report); err != nil {
		return err
	}
	if err := out.finish(report); err != nil {
		return err
	}
	_, err := fmt.Fprintf(out.out, "\n%s\n", advice(report))
	return err
}

// advice says plainly whether the machine will do.
func advice(report *measure.Report) string {
	broken := func(check measure.Check) bool { return check.Invariant && check.Outcome == measure.Fail }
	switch {
	case slices.ContainsFunc(report.Checks, broken):
		return "placed has made a mistake, which no larger machine would prevent. Please report it with the lines above."
	case report.ExitCode == measure.ExitPass:
		return "This machine will do for such an event."
	case report.ExitCode == measure.ExitInvalid:
		return "This machine could not carry the node and the simulated people together. Stop other programs, or try more cores."
	}
	return "This machine will not do for such an event. The lines with FAIL say what falls short."
}
