package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/placed-board/placed/bench/load"
	"github.com/placed-board/placed/bench/measure"
)

// A round ends early at these numbers of names, because release 0.2.0 refuses more than 99,000.
const (
	warmupNamesMax   = 9_000
	measuredNamesMax = 89_000
)

// claimsNodes is how many nodes share a Cassandra.
const claimsNodes = 3

// comparison is a setting in which two binaries are compared.
type comparison struct {
	where    string             // for the output
	figure   string             // key of the ratio in the report
	newBoard func() targetFlags // is called for each round
}

func (c *peopleCommand) compareEmbedded(ctx context.Context, report *measure.Report, out *output) error {
	return c.compare(ctx, comparison{"one embedded node", "claimsEmbeddedRatio", c.board}, report, out)
}

func (c *peopleCommand) compareCassandra(ctx context.Context, report *measure.Report, out *output) error {
	board := func() targetFlags {
		flags := c.board()
		flags.storeFlags = storeFlags{
			Store: storeCassandra, CassandraHosts: c.CassandraHosts, Nodes: claimsNodes, Keyspace: fmt.Sprintf("%s_%x", c.Keyspace, time.Now().UnixMilli()),
		}
		return flags
	}
	return c.compare(ctx, comparison{fmt.Sprintf("%d nodes on Cassandra", claimsNodes), "claimsCassandraRatio", board}, report, out)
}

// compare alternates rounds of the new and the old binary, and reports the median ratio of their rates.
// The new binary goes first, so that a Cassandra that is still warming up cannot favour it.
func (c *peopleCommand) compare(ctx context.Context, setting comparison, report *measure.Report, out *output) error {
	table := report.AddTable(fmt.Sprintf("claims on %s, each round on a new board", setting.where), claimColumns("round"))
	var ratios []float64
	for pair := range c.Pairs {
		var rates [2]float64
		for i, binary := range []string{c.Placed, c.AgainstPlaced} {
			label := fmt.Sprintf("%d, %s", pair+1, [...]string{"new", "old"}[i])
			out.logf("%s: round %s", setting.where, label)
			flags := setting.newBoard()
			flags.Placed = binary
			claimed, err := c.round(ctx, flags)
			if err != nil {
				return fmt.Errorf("round %s: %w", label, err)
			}
			addClaims(table, label, claimed)
			rates[i] = claimed.PerSecond()
		}
		ratios = append(ratios, rates[0]/rates[1])
	}
	ratio := measure.Median(ratios)
	report.Figures[setting.figure] = ratio
	name := fmt.Sprintf("claims/s, %s: new / old, median of %d pairs", setting.where, c.Pairs)
	report.AddChecks(measure.Plain(name, ratio))
	return nil
}

// round starts a board, and claims names for the warm-up and the measured time. It returns the claims of the latter.
func (c *peopleCommand) round(ctx context.Context, flags targetFlags) (claimed load.Claimed, err error) {
	srv, err := flags.open(ctx)
	if err != nil {
		return claimed, err
	}
	defer func() { err = errors.Join(err, srv.close()) }()
	if c.Warmup > 0 {
		warmup := c.claims(srv, 0, warmupNamesMax)
		warmup.Duration = c.Warmup
		if claimed, err = warmup.Run(ctx); err != nil {
			return claimed, err
		}
	}
	claims := c.claims(srv, claimed.Names, measuredNamesMax)
	claims.Duration = c.Duration
	if claimed, err = claims.Run(ctx); err != nil {
		return claimed, err
	}
	if claimed.Names == 0 {
		return claimed, errors.New("no claim began in the measured time: raise --duration")
	}
	for _, address := range srv.addresses() { // a node that only lends its names would be faster
		if err := load.CheckTaken(ctx, address, load.PlayerName(claims.First+claimed.Names-1)); err != nil {
			return claimed, err
		}
	}
	return claimed, nil
}
