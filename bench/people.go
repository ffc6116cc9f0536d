package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/placed-board/placed/bench/internal/target"
	"github.com/placed-board/placed/bench/load"
	"github.com/placed-board/placed/bench/measure"
)

// peopleCooldown is the cooldown of every board of the people command.
const peopleCooldown = 50 * time.Millisecond

type peopleCommand struct {
	resultsFlag
	binaryFlag
	loadFlags
	Parts       []string      `help:"Run only these parts: names, storm." enum:"names,storm" default:"names,storm" placeholder:"PART"`
	Connections int           `help:"Claims in flight at once." default:"64"`
	Names       int           `help:"Part names: names to claim on one embedded node." default:"1000000"`
	DataDir     string        `help:"Part names: an empty data folder for that node. The default is a temporary one." placeholder:"DIR"`
	Repeats     int           `help:"Part names: restarts with and without the names; the medians count." default:"9"`
	Idle        time.Duration `help:"Part names: time from a restart until memory is measured." default:"2s"`
	Pairs       int           `help:"Part storm: pairs of storms." default:"5"`
	ClaimRate   float64       `help:"Part storm: claims per second." default:"500"`
	Seed        uint64        `help:"Seed of the placements and of the sample of names." default:"1"`
}

func (c *peopleCommand) validate() error {
	if c.Names < windowsMin || c.Names > load.NamesMax {
		return usageError(fmt.Errorf("names %d must be from %d to %d", c.Names, windowsMin, load.NamesMax))
	}
	if c.Connections < 1 || c.Repeats < 1 || c.Pairs < 1 || c.ClaimRate <= 0 {
		return usageError(errors.New("--connections, --repeats, --pairs and --claim-rate must be above 0"))
	}
	return c.loadFlags.validate()
}

func (c *peopleCommand) Run(ctx context.Context, out *output) (err error) {
	if err := c.validate(); err != nil {
		return err
	}
	out.results = c.Results
	dir, err := os.MkdirTemp("", "bench-people-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	if c.Placed, err = target.Binary(ctx, c.Placed, dir); err != nil { // one build serves all nodes
		return err
	}
	const note = "a claim is an anonymous sign-in, then a sign-in with a name; %d connections"
	report := out.start(fmt.Sprintf(note, c.Connections))
	parts := map[string]func(context.Context, *measure.Report, *output) error{"names": c.runNames, "storm": c.runStorms}
	for _, part := range c.Parts {
		if err := parts[part](ctx, report, out); err != nil { // the figures of the other part are still worth printing
			check := measure.NotMeasured("part "+part, "no error", err.Error())
			check.Invariant = true
			report.AddChecks(check)
		}
		if ctx.Err() != nil {
			break
		}
	}
	return out.finish(report)
}

// board returns the flags of a new board with the embedded store.
func (c *peopleCommand) board() targetFlags {
	return targetFlags{Placed: c.Placed, Width: boardSide, Height: boardSide, Cooldown: peopleCooldown}
}

// claims returns a run in which count players claim their names as fast as they can.
func (c *peopleCommand) claims(srv *server, first, count int) load.Claims {
	return load.Claims{Addresses: srv.addresses(), Connections: c.Connections, First: first, Count: count}
}

// claimColumns returns the headings for addClaims.
func claimColumns(first string) []string {
	return []string{first, "names", "seconds", "claims/s", "busy answers"}
}

func addClaims(table *measure.Table, label string, c load.Claimed) {
	table.Add(label, c.Names, fmt.Sprintf("%.1f", c.Took.Seconds()), fmt.Sprintf("%.0f", c.PerSecond()), c.Busy)
}
