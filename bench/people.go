package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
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
	Parts          []string      `help:"Run only these parts: names, embedded, cassandra, storm." enum:"names,embedded,cassandra,storm" placeholder:"PART"`
	Connections    int           `help:"Claims in flight at once." default:"64"`
	Names          int           `help:"Part names: names to claim on one embedded node." default:"1000000"`
	DataDir        string        `help:"Part names: an empty data folder for that node. The default is a temporary one." placeholder:"DIR"`
	Repeats        int           `help:"Part names: restarts with and without the names; the medians count." default:"9"`
	Idle           time.Duration `help:"Part names: time from a restart until memory is measured." default:"2s"`
	AgainstPlaced  string        `help:"Parts embedded and cassandra: a binary of release 0.2.0, to compare with." placeholder:"FILE"`
	CassandraHosts []string      `help:"Part cassandra: running Cassandra nodes, as host or host:port." placeholder:"HOST"`
	Keyspace       string        `help:"Part cassandra: prefix of the keyspaces. Each round leaves a new one behind." default:"placed_bench"`
	Pairs          int           `help:"Pairs of rounds in the parts embedded, cassandra and storm." default:"5"`
	ClaimRate      float64       `help:"Part storm: claims per second." default:"500"`
	Seed           uint64        `help:"Seed of the placements and of the sample of names." default:"1"`
}

// peoplePart is a measurement that starts its own nodes.
type peoplePart struct {
	name    string
	missing string // the flags that it needs and lacks
	run     func(context.Context, *measure.Report, *output) error
}

// parts returns the parts that the flags select.
func (c *peopleCommand) parts() []peoplePart {
	var binary, cassandra string
	if c.AgainstPlaced == "" {
		binary = " --against-placed FILE (a binary of release 0.2.0; see docs/contributing/benchmarks.md)"
	}
	if len(c.CassandraHosts) == 0 {
		cassandra = " --cassandra-hosts 127.0.0.1 (make cassandra starts one)"
	}
	parts := []peoplePart{
		{"names", "", c.runNames},
		{"embedded", binary, c.compareEmbedded},
		{"cassandra", binary + cassandra, c.compareCassandra},
		{"storm", "", c.runStorms},
	}
	return slices.DeleteFunc(parts, func(p peoplePart) bool { return len(c.Parts) > 0 && !slices.Contains(c.Parts, p.name) })
}

func (c *peopleCommand) validate() error {
	if c.Names < windowsMin || c.Names > load.NamesMax {
		return usageError(fmt.Errorf("names %d must be from %d to %d", c.Names, windowsMin, load.NamesMax))
	}
	if c.Connections < 1 || c.Repeats < 1 || c.Pairs < 1 || c.ClaimRate <= 0 {
		return usageError(errors.New("--connections, --repeats, --pairs and --claim-rate must be above 0"))
	}
	if _, err := os.Stat(c.AgainstPlaced); c.AgainstPlaced != "" && err != nil {
		return usageError(fmt.Errorf("--against-placed: %w", err))
	}
	for _, part := range c.parts() {
		if part.missing != "" && len(c.Parts) > 0 {
			return usageError(fmt.Errorf("the part %s needs%s", part.name, part.missing))
		}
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
	notes := []string{fmt.Sprintf("a claim is an anonymous sign-in, then a sign-in with a name; %d connections", c.Connections)}
	for _, part := range c.parts() {
		if part.missing != "" {
			notes = append(notes, fmt.Sprintf("SKIPPED: claims/s, new / old, %s. It needs%s", part.name, part.missing))
		}
	}
	report := out.start(notes...)
	for _, part := range c.parts() {
		if part.missing != "" {
			continue
		}
		if err := part.run(ctx, report, out); err != nil { // the figures of the other parts are still worth printing
			check := measure.NotMeasured("part "+part.name, "no error", err.Error())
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
