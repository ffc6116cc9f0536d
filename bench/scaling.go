package main

import (
	"context"
	"errors"
	"fmt"
	"io"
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
	pastBoards    = 5   // that each binary serves after its first one; the median counts
	placersMax    = 256 // players who are signing in or placing at once
	placeAttempts = 20  // of one placement; then the run fails
)

type scalingCommand struct {
	resultsFlag
	binaryFlag
	CassandraHosts []string      `help:"Running Cassandra nodes, as host or host:port." default:"127.0.0.1"`
	Keyspace       string        `help:"Prefix of the keyspaces. Each board leaves a new one behind." default:"placed_bench"`
	Parts          []string      `help:"What to measure, of ${enum}." enum:"requests,past,names" default:"requests,past,names"`
	AgainstPlaced  string        `help:"Parts past and names: a binary of release 0.3.0, to compare with." placeholder:"FILE"`
	Nodes          int           `help:"Part requests: size of the cluster to compare with a single node." default:"6"`
	Rate           float64       `help:"Part requests: new players per second." default:"333"`
	Duration       time.Duration `help:"Part requests: measured time. Nodes do some of their work once a minute." default:"90s"`
	Placements     int64         `help:"Part past: placements in the board's history." default:"1600000"`
}

func (c *scalingCommand) Run(ctx context.Context, out *output) error {
	if c.Nodes < 2 || c.Rate*c.Duration.Seconds() < 1 || c.Placements < fill.PlayersMin {
		return usageError(fmt.Errorf("use at least 2 nodes, %d placements, and a rate and duration above 0", fill.PlayersMin))
	}
	if c.AgainstPlaced == "" && !slices.Equal(c.Parts, []string{"requests"}) {
		return usageError(errors.New("the parts past and names need --against-placed FILE (a binary of release 0.3.0)"))
	}
	out.results = c.Results
	report := out.start()
	parts := map[string]func(context.Context, *measure.Report, *output) error{
		"requests": c.compareRequests, "past": c.comparePast, "names": c.compareNames,
	}
	for _, part := range c.Parts {
		if err := parts[part](ctx, report, out); err != nil {
			return fmt.Errorf("part %s: %w", part, err)
		}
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
				if err == nil || attempt == placeAttempts || sleep(ctx, time.Second) != nil {
					return err
				}
			}
		})
	}
	return players.Wait()
}

// comparePast paints a board, and lets each binary serve its past.
func (c *scalingCommand) comparePast(ctx context.Context, report *measure.Report, out *output) error {
	flags := c.board(1)
	flags.Placed = c.AgainstPlaced // the new binary can serve the old one's board
	srv, err := flags.open(ctx)
	if err != nil {
		return err
	}
	history := fill.NewHistory(fill.Size{
		Side: scalingSide, Colours: len(srv.settings.Palette), Players: max(fill.PlayersMin, int(c.Placements*players2022/placements2022)),
		Placements: c.Placements, EndMs: time.Now().UnixMilli(),
	})
	location := fill.Location{Hosts: c.CassandraHosts, Keyspace: flags.Keyspace}
	err = errors.Join(srv.close(), location.Paint(ctx, history, "", func(step string) { out.logf("painting the board: %s", step) }))
	table := report.AddTable("past boards, each at another time", []string{"binary", "first ms", "then: median ms", "requests"})
	var took [2]float64
	for i, binary := range []string{c.Placed, c.AgainstPlaced} {
		if flags.Placed = binary; err == nil {
			took[i], err = timePast(ctx, flags, history, [...]string{"new", "old"}[i], table)
		}
	}
	report.Figures["pastTimeRatio"] = took[0] / took[1]
	report.AddChecks(measure.Plain("time of a past board: new / old", took[0]/took[1]))
	return err
}

// timePast starts a node, and returns the median time in which it serves a past board that nobody has asked for yet.
func timePast(ctx context.Context, flags targetFlags, history *fill.History, label string, table *measure.Table) (_ float64, err error) {
	srv, err := flags.open(ctx)
	if err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, srv.close()) }()
	config, err := srv.api.Config(ctx)
	var times, requests []float64
	for n := int64(1); n <= 1+pastBoards && err == nil; n++ {
		atMs := history.AtMs(history.Placements*n/(2+pastBoards)) / 1000 * 1000
		begin, count := time.Now(), 0
		_, count, err = countRequests(ctx, srv, func() error {
			return download(ctx, fmt.Sprintf("%s/api/v1/past/%s/board?at_ms=%d", srv.url, config.Epoch, atMs))
		})
		times, requests = append(times, float64(time.Since(begin).Milliseconds())), append(requests, float64(count))
	}
	if err != nil {
		return 0, err
	}
	table.Add(label, times[0], measure.Median(times[1:]), measure.Median(requests[1:]))
	return measure.Median(times[1:]), nil
}

// errBusy says that a node is still computing an answer.
var errBusy = errors.New("the node is busy")

// download fetches a past board. A node answers "busy" after five seconds, but goes on computing, so download asks again.
func download(ctx context.Context, url string) error {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Minute)
	defer cancel()
	for {
		if err := downloadOnce(ctx, url); !errors.Is(err, errBusy) {
			return err
		}
	}
}

func downloadOnce(ctx context.Context, url string) error {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return err
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if _, err := io.Copy(io.Discard, response.Body); err != nil || response.StatusCode == http.StatusOK {
		return err
	}
	if response.StatusCode == http.StatusServiceUnavailable {
		return errBusy
	}
	return fmt.Errorf("GET %s: %s", url, response.Status)
}

func (c *scalingCommand) compareNames(ctx context.Context, report *measure.Report, out *output) error {
	people := peopleCommand{binaryFlag: c.binaryFlag, AgainstPlaced: c.AgainstPlaced, Connections: 64, Pairs: 3}
	people.Warmup, people.Duration = 3*time.Second, 5*time.Second
	board := func() targetFlags { return c.board(claimsNodes) }
	return people.compare(ctx, comparison{"three nodes on Cassandra", "claimsRatio", board}, report, out)
}
