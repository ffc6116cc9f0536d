package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/placed-board/placed/bench/internal/fill"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/internal/load"
	"github.com/placed-board/placed/internal/load/ledger"
	"github.com/placed-board/placed/internal/measure"
)

// Limits of a restart, from the start of the process to the first 200 of /readyz.
const (
	restartCleanMax = time.Second
	restartKillMax  = 2 * time.Second
	// restartCassandraMax also includes fetching the whole board.
	restartCassandraMax = 5 * time.Second
)

// Traffic of the restart command.
const (
	fillUsers     = 2000
	fillWait      = 30 * time.Minute // for all placements
	fillPollEvery = 20 * time.Millisecond
	killUsers     = 200
	killDuration  = 6 * time.Second
	killAfter     = 2 * time.Second // from the start of the storm
)

type restartCommand struct {
	targetOwnFlags
	cassandraFlags
	resultsFlag
	DataDir    string `help:"Data folder of the node that bench starts. The default is a temporary one." placeholder:"DIR"`
	Placements int64  `help:"Placements in the journals before the restarts." default:"1000000"`
	Repeats    int    `help:"Restarts of each kind; the worst counts." default:"3"`
	Seed       uint64 `help:"Random seed for the placements." default:"1"`
}

func (c *restartCommand) Run(ctx context.Context, out *output) (err error) {
	if c.Placements < 1 || c.Repeats < 1 {
		return usageError(fmt.Errorf("placements %d and repeats %d must be at least 1", c.Placements, c.Repeats))
	}
	if c.Store == "mem" {
		return usageError(errors.New("--store mem loses the board in a restart: choose pebble or cassandra"))
	}
	out.results = c.Results
	flags := targetFlags{Placed: c.Placed, DataDir: c.DataDir, cassandraFlags: c.cassandraFlags, Width: boardSide, Height: boardSide}
	st, err := flags.open(ctx)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, st.close()) }()
	report := out.start(st.note(), fmt.Sprintf("time until all %d node(s) are ready, and until each has served its full board; worst of %d",
		len(st.urls()), c.Repeats))
	table := report.AddTable(fmt.Sprintf("restart with %d placements", c.Placements), []string{"after", "ready ms", "board complete ms"})
	if err := c.fill(ctx, st, report, table, out); err != nil {
		return err
	}
	worst := map[string]restarted{}
	note := func(after string, r restarted) {
		table.Add(after, measure.Millis(r.ready), measure.Millis(r.complete))
		worst[after] = restarted{ready: max(worst[after].ready, r.ready), complete: max(worst[after].complete, r.complete)}
	}
	notBack := 0
	example := ""
	for range c.Repeats {
		r, err := st.restart(ctx)
		if err != nil {
			return err
		}
		if r.difference != "" {
			notBack, example = notBack+1, r.difference
		}
		note(afterStop, r)
	}
	report.AddChecks(measure.Zero("boards that differ after a clean restart", notBack, example))
	for i := range c.Repeats {
		out.say("kill %d of %d in a storm", i+1, c.Repeats)
		run, r, err := c.killInAStorm(ctx, st, fmt.Sprintf("kill%d", i))
		if err != nil {
			return err
		}
		note(afterKill, r)
		for _, check := range run.checks {
			if check.Outcome != measure.Pass {
				check.Name += fmt.Sprintf(", kill %d", i+1)
				report.AddChecks(check)
			}
		}
	}
	report.Figures["readyAfterCleanStopNs"] = float64(worst[afterStop].ready)
	report.Figures["readyAfterKillNs"] = float64(worst[afterKill].ready)
	report.Figures["completeAfterCleanStopNs"] = float64(worst[afterStop].complete)
	report.Figures["completeAfterKillNs"] = float64(worst[afterKill].complete)
	report.AddChecks(st.verify(ctx)...)
	report.AddChecks(c.limits(worst)...)
	return out.finish(report)
}

// Labels for what preceded a restart.
const (
	afterFill = "the fill, without snapshots"
	afterStop = "a clean stop"
	afterKill = "kill -9 in a storm"
)

// limits checks the slowest restarts against the limits for the store.
func (c *restartCommand) limits(worst map[string]restarted) []measure.Check {
	if c.Store == storeCassandra {
		return []measure.Check{
			measure.Within("board complete after a clean stop", worst[afterStop].complete, restartCassandraMax),
			measure.Within("board complete after kill -9", worst[afterKill].complete, restartCassandraMax),
		}
	}
	return []measure.Check{
		measure.Within("ready after a clean stop", worst[afterStop].ready, restartCleanMax),
		measure.Within("ready after kill -9", worst[afterKill].ready, restartKillMax),
	}
}

// restarted is the result of one restart.
type restarted struct {
	ready      time.Duration // until every node's /readyz returned 200
	complete   time.Duration // until every node had served its full board
	difference string        // from the board before the stop; empty if all are equal
}

// restart stops all nodes gracefully and starts them again.
func (st *stage) restart(ctx context.Context) (restarted, error) {
	before, err := st.board(ctx)
	if err != nil {
		return restarted{}, err
	}
	if err := st.node.StopAll(); err != nil {
		return restarted{}, err
	}
	r, boards, err := st.start(ctx)
	for _, after := range boards {
		r.difference = cmp.Or(r.difference, ledger.Divergence(before, after))
	}
	return r, err
}

// start starts all nodes, and fetches each one's board as soon as all say that they are ready.
func (st *stage) start(ctx context.Context) (r restarted, boards []ledger.Board, err error) {
	begin := time.Now()
	if err := st.node.StartAll(ctx); err != nil {
		return r, nil, err
	}
	r.ready = time.Since(begin)
	for _, url := range st.urls() {
		body, err := (&client.API{URL: url}).Board(ctx)
		if err != nil {
			return r, nil, fmt.Errorf("fetch the board: %w", err)
		}
		r.complete = time.Since(begin)
		one, err := load.Board(body)
		if err != nil {
			return r, nil, err
		}
		boards = append(boards, one)
	}
	return r, boards, nil
}

// board fetches the board.
func (st *stage) board(ctx context.Context) (ledger.Board, error) {
	body, err := st.api.Board(ctx)
	if err != nil {
		return nil, fmt.Errorf("fetch the board: %w", err)
	}
	return load.Board(body)
}

// fill fills the journals. Cassandra is written directly, so the next start finds no snapshots. The embedded store is filled by a storm.
func (c *restartCommand) fill(ctx context.Context, st *stage, report *measure.Report, table *measure.Table, out *output) error {
	if c.Store == storeCassandra {
		return c.fillCassandra(ctx, st, report, table, out)
	}
	flags := quietStorm(c.Seed, fillWait)
	flags.Users, flags.ClosedLoop = fillUsers, true
	run, err := flags.storm(ctx, st, stormExtras{name: "fill", beside: endAfter(c.Placements)})
	if err != nil {
		return fmt.Errorf("fill the journals: %w", err)
	}
	report.AddChecks(run.checks...)
	return nil
}

// endAfter returns a task that ends a closed-loop storm once n placements are accepted.
func endAfter(n int64) func(context.Context, *load.Storm) error {
	return func(ctx context.Context, s *load.Storm) error {
		defer s.EndEarly()
		for s.Accepted() < n {
			if err := pause(ctx, fillPollEvery); err != nil {
				return err
			}
		}
		return nil
	}
}

func (c *restartCommand) fillCassandra(ctx context.Context, st *stage, report *measure.Report, table *measure.Table, out *output) error {
	if err := st.node.StopAll(); err != nil {
		return err
	}
	begin := time.Now()
	err := fill.Cassandra(ctx, fill.Config{
		Hosts: c.CassandraHosts, Keyspace: c.Keyspace, Width: st.settings.Width, Height: st.settings.Height, Colours: openColours(st),
		Placements: c.Placements, Seed: c.Seed, Progress: func(done, total int64) { out.say("filling the journals: %d of %d placements", done, total) },
	})
	if err != nil {
		return err
	}
	out.say("filled within %v", time.Since(begin).Round(time.Second))
	r, boards, err := st.start(ctx)
	if err != nil {
		return err
	}
	table.Add(afterFill, measure.Millis(r.ready), measure.Millis(r.complete))
	for _, one := range boards {
		on := int64(0)
		for _, chunk := range one {
			on += int64(chunk.Sequence)
		}
		report.AddChecks(measure.Zero("placements missing on a board after the fill", int(c.Placements-on), ""))
	}
	return nil
}

// killInAStorm kills all nodes while users place, starts them again, and lets the storm end.
func (c *restartCommand) killInAStorm(ctx context.Context, st *stage, name string) (*stormRun, restarted, error) {
	flags := quietStorm(c.Seed, killDuration)
	flags.Users, flags.ClosedLoop = killUsers, true
	var back restarted
	run, err := flags.storm(ctx, st, stormExtras{name: name, beside: func(ctx context.Context, _ *load.Storm) error {
		if err := errors.Join(pause(ctx, killAfter), st.node.KillAll()); err != nil {
			return err
		}
		var err error
		back, _, err = st.start(ctx)
		return err
	}})
	if err != nil {
		return nil, back, fmt.Errorf("kill in a storm: %w", err)
	}
	return run, back, nil
}
