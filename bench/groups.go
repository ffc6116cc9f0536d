package main

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/placed-board/placed/bench/load"
	"github.com/placed-board/placed/bench/measure"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/wire"
)

// groupsEditWithin limits the time until the last follower has an edit, during a storm.
const groupsEditWithin = 5 * time.Second

type groupsCommand struct {
	binaryFlag
	resultsFlag
	storeFlags
	Followers int           `help:"Connected players who follow one group." default:"10000"`
	Whole     bool          `help:"Followers watch the whole board instead of one chunk. Sending and reading their frames then dominates both storms."`
	Rate      float64       `help:"Placements per second, and as many reservations." default:"333"`
	Rankings  float64       `help:"Players per second who ask for the rankings and for their own ranks." default:"100"`
	EditEvery time.Duration `help:"Time between two moves of the group's template." default:"10s"`
	Duration  time.Duration `help:"Measured time of each storm." default:"20s"`
	Pairs     int           `help:"Pairs of storms (with groups and rankings turned off, then on)." default:"5"`
	Seed      uint64        `help:"Random seed for the placements." default:"1"`
}

// groupsRun is a board with one group and its followers.
type groupsRun struct {
	*groupsCommand
	srv       *server
	editor    *client.API
	group     board.Group
	followers *load.Followers
}

func (c *groupsCommand) Run(ctx context.Context, out *output) (err error) {
	if c.Followers < 1 || c.Pairs < 1 || c.Rate <= 0 || c.Duration <= 0 || c.EditEvery <= 0 {
		return usageError(errors.New("--followers, --pairs, --rate, --duration and --edit-every must be above 0"))
	}
	out.results = c.Results
	srv, err := (&targetFlags{Placed: c.Placed, storeFlags: c.storeFlags, Width: boardSide, Height: boardSide}).open(ctx)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, srv.close()) }()
	report := out.start(srv.describe(), fmt.Sprintf("storms of %g/s for %v beside %d sessions; every other storm has groups and rankings on", c.Rate, c.Duration, c.Followers))
	r := &groupsRun{groupsCommand: c, srv: srv}
	if err := r.found(ctx); err != nil {
		return fmt.Errorf("found a group: %w", err)
	}
	out.logf("connecting %d followers", c.Followers)
	r.followers, err = load.Follow(ctx, srv.urls(), r.group.ID, c.Followers, client.Options{Whole: c.Whole, Chunks: wire.ChunkRect{Cols: 1, Rows: 1}})
	if err != nil {
		return err
	}
	defer r.followers.Close()
	if err := r.runPairs(ctx, report); err != nil {
		return err
	}
	return out.finish(report)
}

func (r *groupsRun) runPairs(ctx context.Context, report *measure.Report) error {
	acks := report.AddTable("acknowledgements of the storm", measure.SummaryColumns("run", "server CPU"))
	var ratios, ackP99s []float64
	var checks [][]measure.Check
	for pair := range r.Pairs {
		var p99 [2]time.Duration
		for i, label := range []string{"off", "on"} {
			run, err := r.storm(ctx, pair, label == "on")
			if err != nil {
				return err
			}
			response := run.latencies.Response.Summary()
			p99[i], checks = response.P99, append(checks, run.checks)
			acks.AddSummary(fmt.Sprintf("%d, %s", pair+1, label), response, run.serverCPU)
		}
		ackP99s = append(ackP99s, float64(p99[1]))
		ratios = append(ratios, float64(p99[1])/float64(max(1, p99[0])))
	}
	fetched := r.followers.Fetched.Summary()
	report.AddTable("from an edit until a follower has fetched it", measure.SummaryColumns("edits")).AddSummary("all", fetched)
	report.Figures["groupsEditMaxNs"] = float64(fetched.Max)
	report.Figures["groupsStormRatio"] = measure.Median(ratios)
	report.AddChecks(mergeChecks(checks)...)
	report.AddChecks(
		measure.Zero("failed requests of followers", int(r.followers.Failed.Load()), ""),
		measure.Within("time until the last follower has an edit", fetched.Max, groupsEditWithin),
		measure.AnswerP99("with groups and rankings", ackP99s),
		measure.Plain(fmt.Sprintf("acknowledgement p99: groups and rankings on / off, median of %d pairs", r.Pairs),
			measure.Median(ratios)))
	return nil
}

// found lets the editor place the tiles that a founder needs, and found a group with one template.
func (r *groupsRun) found(ctx context.Context) error {
	const tilesToFound = 5
	session, err := client.Dial(ctx, r.srv.url, client.Options{Name: "editor"})
	if err != nil {
		return err
	}
	defer session.Close()
	r.editor = session.HTTP()
	for i := 0; i < tilesToFound && err == nil; i++ {
		_, err = session.Place(ctx, board.Point{X: i}, 1)
	}
	if err == nil {
		r.group, err = r.editor.FoundGroup(ctx, "bench")
	}
	if err == nil {
		picture := &board.Picture{Width: 1, Height: 1, Tiles: []byte{0}, Palette: []uint32{r.srv.settings.Palette[0].RGB}}
		r.group, err = r.editor.PutTemplate(ctx, r.group.ID, "dot", board.TemplateEdit{Picture: picture})
	}
	return err
}

// storm turns groups and rankings on or off, and runs one storm. While they are on, the followers and the editor use them.
func (r *groupsRun) storm(ctx context.Context, pair int, on bool) (*stormRun, error) {
	settings, err := r.srv.admin.Settings(ctx)
	if err == nil {
		_, err = r.srv.admin.Change(ctx, client.SettingsChange{Base: settings.Version, Patch: &board.SettingsPatch{GroupsOff: new(!on), RankingsOff: new(!on)}})
	}
	storm, options, version := lightStorm(r.Seed+uint64(pair), r.Duration), stormOptions{name: fmt.Sprintf("groups%d-%v", pair, on)}, uint64(0)
	storm.Rate = r.Rate
	if on {
		version = r.group.Version
		options.background = func(ctx context.Context, s *load.Storm) error {
			var asking sync.WaitGroup
			defer asking.Wait()
			asking.Go(func() { r.followers.Ask(ctx, storm.Warmup+r.Duration, r.Rate, r.Rankings) })
			return r.edit(ctx, s.Start().Add(storm.Warmup))
		}
	}
	if err == nil {
		err = r.followers.Await(ctx, version)
	}
	if err != nil {
		return nil, err
	}
	return storm.storm(ctx, r.srv, options)
}

// edit moves the template throughout the measured time, which begins at start. Then it waits until all followers have the last move.
func (r *groupsRun) edit(ctx context.Context, start time.Time) (err error) {
	for after := time.Duration(0); after < r.Duration; after += r.EditEvery {
		if err := measure.TimerWait(ctx, start.Add(after)); err != nil {
			return err
		}
		r.followers.Editing(r.group.Version + 1)
		move := board.TemplateEdit{Version: r.group.Version, X: 1 - r.group.Templates[0].X}
		if r.group, err = r.editor.PutTemplate(ctx, r.group.ID, "dot", move); err != nil {
			return fmt.Errorf("move the template: %w", err)
		}
	}
	return r.followers.Await(ctx, r.group.Version)
}
