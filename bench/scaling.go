package main

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/placed-board/placed/bench/internal/fill"
	"github.com/placed-board/placed/bench/load"
	"github.com/placed-board/placed/bench/measure"
	"github.com/placed-board/placed/client"
)

// Limits of a board on Cassandra.
const (
	placementRequestsMax = 4.5 // for a new player's placement, with one node
	clusterRequestsMax   = 1.2 // the same with several nodes, as a multiple
)

const (
	scalingSide   = 2000
	placersMax    = 256 // players who are signing in or placing at once
	placeAttempts = 20  // of one placement; then the run fails
)

type scalingCommand struct {
	resultsFlag
	binaryFlag
	CassandraHosts []string      `help:"Running Cassandra nodes, as host or host:port." default:"127.0.0.1"`
	Keyspace       string        `help:"Prefix of the keyspaces. Each board leaves a new one behind." default:"placed_bench"`
	Nodes          int           `help:"Size of the cluster to compare with a single node." default:"6"`
	Rate           float64       `help:"New players per second." default:"333"`
	Duration       time.Duration `help:"Measured time. Nodes do some of their work once a minute." default:"90s"`
}

func (c *scalingCommand) Run(ctx context.Context, out *output) error {
	if c.Nodes < 2 || c.Rate*c.Duration.Seconds() < 1 {
		return usageError(errors.New("use at least 2 nodes, and a rate and duration above 0"))
	}
	out.results = c.Results
	report := out.start()
	if err := c.compareRequests(ctx, report, out); err != nil {
		return err
	}
	return out.finish(report)
}

// board returns the flags of a board in a new keyspace.
func (c *scalingCommand) board(nodes int) targetFlags {
	flags := targetFlags{Placed: c.Placed, Width: scalingSide, Height: scalingSide, Cooldown: 5 * time.Minute}
	flags.Store, flags.CassandraHosts, flags.Nodes = storeCassandra, c.CassandraHosts, nodes
	flags.Keyspace = fmt.Sprintf("%s_%x", c.Keyspace, time.Now().UnixMilli())
	return flags
}

// countRequests runs do, and returns how many requests all nodes have sent to Cassandra meanwhile, by operation and in all.
func countRequests(ctx context.Context, srv *server, do func() error) (byOp map[string]int, total int, _ error) {
	byOp = map[string]int{}
	add := func(sign int) error {
		for _, node := range srv.node.Nodes() {
			counts, err := node.CassandraRequests(ctx)
			if err != nil {
				return err
			}
			for op, count := range counts {
				byOp[op], total = byOp[op]+sign*count, total+sign*count
			}
		}
		return nil
	}
	err := errors.Join(add(-1), do(), add(1))
	return byOp, total, err
}

func (c *scalingCommand) compareRequests(ctx context.Context, report *measure.Report, out *output) error {
	table := report.AddTable("requests to Cassandra for a new player's placement", []string{"nodes", "placements/s", "all", "by operation"})
	var costs [2]float64
	for i, nodes := range []int{1, c.Nodes} {
		out.logf("new players place through %d node(s)", nodes)
		var err error
		if costs[i], err = c.placementRequests(ctx, nodes, table); err != nil {
			return err
		}
	}
	report.Figures["requestsPerPlacement"], report.Figures["clusterRequestsRatio"] = costs[0], costs[1]/costs[0]
	report.AddChecks(
		measure.AtMost("requests for a new player's placement", costs[0], placementRequestsMax, "%.2f"),
		measure.AtMost(fmt.Sprintf("the same, %d nodes / one node", c.Nodes), costs[1]/costs[0], clusterRequestsMax, "%.2f"))
	return nil
}

// placementRequests lets new players sign in and place one tile each. It returns the requests for each, with all background work.
func (c *scalingCommand) placementRequests(ctx context.Context, nodes int, table *measure.Table) (_ float64, err error) {
	flags := c.board(nodes)
	srv, err := flags.open(ctx)
	if err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, srv.close()) }()
	claim := load.Claims{Addresses: srv.addresses(), Connections: 1, Count: 1} // a board without any name never looks for one
	if _, err := claim.Run(ctx); err != nil {
		return 0, err
	}
	if err := c.welcome(ctx, srv, 0, int(c.Rate*c.Duration.Seconds()/10)); err != nil { // loads the shards and most blocks
		return 0, err
	}
	count, begin := int(c.Rate*c.Duration.Seconds()), time.Now()
	byOp, total, err := countRequests(ctx, srv, func() error { return c.welcome(ctx, srv, count, count) })
	var details []string
	for _, op := range slices.Sorted(maps.Keys(byOp)) {
		if share := float64(byOp[op]) / float64(count); share >= 0.005 {
			details = append(details, fmt.Sprintf("%s %.2f", op, share))
		}
	}
	cost := float64(total) / float64(count)
	table.Add(nodes, int(float64(count)/time.Since(begin).Seconds()), fmt.Sprintf("%.2f", cost), strings.Join(details, ", "))
	return cost, err
}

// welcome lets new players make count placements of a history, from the number first on.
func (c *scalingCommand) welcome(ctx context.Context, srv *server, first, count int) error {
	history := fill.NewHistory(fill.Size{Side: scalingSide, Colours: len(srv.settings.Palette), Players: fill.PlayersMin})
	pool := &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: placersMax}}
	defer pool.CloseIdleConnections()
	players, ctx := errgroup.WithContext(ctx)
	players.SetLimit(placersMax)
	urls, begin := srv.urls(), time.Now()
	for n := 0; n < count && measure.TimerWait(ctx, begin.Add(time.Duration(float64(n)/c.Rate*float64(time.Second)))) == nil; n++ {
		players.Go(func() error {
			api := &client.API{URL: urls[n%len(urls)], HTTPClient: pool}
			if _, err := api.Anonymous(ctx); err != nil {
				return err
			}
			at, colour := history.Paint(int64(first + n))
			for attempt := 1; ; attempt++ { // a busy node answers that the outcome is not known yet
				_, err := api.PostPlacement(ctx, "tile", client.PostRequest{X: at.X, Y: at.Y, Colour: int(colour)})
				if err == nil || attempt == placeAttempts || load.Sleep(ctx, time.Second) != nil {
					return err
				}
			}
		})
	}
	return players.Wait()
}
