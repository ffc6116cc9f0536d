package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/placed-board/placed/bench/load"
	"github.com/placed-board/placed/bench/measure"
	"github.com/placed-board/placed/client"
)

// Limits for a node with many names.
const (
	lastClaimsMin   = 0.8 // rate of the last window, as a multiple of the first one's
	namesRestartMax = 1.5 // start-up time and resident memory, as a multiple of those without names
)

// Names are claimed in windows of windowNames. A smaller run has windowsMin shorter ones.
const (
	windowNames = 100_000
	windowsMin  = 10
)

// randomSamples is how many names are checked besides the first and the last.
const randomSamples = 30

// sample holds the tokens of the players whose names are checked. The keys are fixed beforehand, so goroutines can fill it without a lock.
type sample map[int]*string

func newSample(players int, seed uint64) sample {
	s := sample{0: new(""), players - 1: new("")}
	random := rand.New(rand.NewPCG(seed, 0))
	for range randomSamples {
		s[random.IntN(players)] = new("")
	}
	return s
}

func (s sample) keep(player int, token string) {
	if kept := s[player]; kept != nil {
		*kept = token
	}
}

// runNames fills an embedded node with names, restarts it, and checks a sample of them.
func (c *peopleCommand) runNames(ctx context.Context, report *measure.Report, out *output) (err error) {
	flags := c.board()
	flags.DataDir = c.DataDir
	srv, err := flags.open(ctx)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, srv.close()) }()
	players := newSample(c.Names, c.Seed)
	if err := c.fill(ctx, srv, players, report, out); err != nil {
		return err
	}
	if err := c.restarts(ctx, srv, report, out); err != nil {
		return err
	}
	if err := srv.node.Start(ctx); err != nil {
		return err
	}
	out.logf("checking %d names", len(players))
	players.check(ctx, srv, report)
	return nil
}

// fill claims all names, and compares the last window with the first.
func (c *peopleCommand) fill(ctx context.Context, srv *server, players sample, report *measure.Report, out *output) error {
	window := min(windowNames, c.Names/windowsMin)
	var first, last, all load.Claimed
	for all.Names < c.Names {
		count := window
		if beforeLast := c.Names - window - all.Names; beforeLast > 0 {
			count = min(window, beforeLast)
		}
		claims := c.claims(srv, all.Names, count)
		claims.OnClaimed = players.keep
		var err error
		if last, err = claims.Run(ctx); err != nil {
			return err
		}
		first = cmp.Or(first, last)
		all = load.Claimed{Names: all.Names + last.Names, Busy: all.Busy + last.Busy, Took: all.Took + last.Took}
		resident, _ := measure.ProcessRSS(srv.node.PID())
		out.logf("%d of %d names, %.0f claims/s, node resident %s MiB", all.Names, c.Names, last.PerSecond(), formatMiB(resident))
	}
	table := report.AddTable("claims on one embedded node", claimColumns("window"))
	addClaims(table, "first", first)
	addClaims(table, "last", last)
	addClaims(table, "all", all)
	ratio := last.PerSecond() / first.PerSecond()
	report.Figures["names"] = float64(all.Names)
	report.Figures["claimsPerSecond"] = all.PerSecond()
	report.Figures["lastClaimsRatio"] = ratio
	report.AddChecks(
		measure.AtLeast("names on one embedded node", float64(all.Names), float64(c.Names), "%.0f"),
		measure.AtLeast(fmt.Sprintf("claims/s: the last %d / the first", window), ratio, lastClaimsMin, "%.3f"))
	return nil
}

// restarts starts a node without names and the full one in turn. Only one runs at a time, and neither runs afterwards.
func (c *peopleCommand) restarts(ctx context.Context, full *server, report *measure.Report, out *output) (err error) {
	if err := full.node.Stop(); err != nil {
		return err
	}
	flags := c.board()
	empty, err := flags.open(ctx)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, empty.close()) }()
	if err := empty.node.Stop(); err != nil {
		return err
	}
	table := report.AddTable(fmt.Sprintf("restarts; memory %v after the board was fetched", c.Idle), []string{"restart", "names", "ready ms", "resident MiB"})
	var ready, resident [2][]float64
	for repeat := range c.Repeats {
		out.logf("restart %d of %d", repeat+1, c.Repeats)
		for i, srv := range []*server{empty, full} {
			if err := srv.node.Start(ctx); err != nil {
				return err
			}
			if _, err := srv.api.Board(ctx); err != nil {
				return fmt.Errorf("fetch the board: %w", err)
			}
			if err := load.Sleep(ctx, c.Idle); err != nil {
				return err
			}
			bytes, err := measure.ProcessRSS(srv.node.PID())
			if err := errors.Join(err, srv.node.Stop()); err != nil {
				return err
			}
			ready[i], resident[i] = append(ready[i], float64(srv.node.ReadyAfter)), append(resident[i], float64(bytes))
			table.Add(repeat+1, i*c.Names, measure.Millis(srv.node.ReadyAfter), formatMiB(bytes))
		}
	}
	compare := func(figure, what string, values [2][]float64) {
		ratio := measure.Median(values[1]) / measure.Median(values[0])
		report.Figures[figure] = ratio
		report.AddChecks(measure.AtMost(fmt.Sprintf("%s: with the names / with none, medians of %d", what, c.Repeats), ratio, namesRestartMax, "%.3f"))
	}
	compare("namesReadyRatio", "start-up time", ready)
	compare("namesResidentRatio", "resident memory", resident)
	return nil
}

// check reports whether the node still knows who owns each name of the sample, and how long it takes to say so.
func (s sample) check(ctx context.Context, srv *server, report *measure.Report) {
	table := report.AddTable("sample of names after the restarts", measure.SummaryColumns("check"))
	for _, question := range []struct {
		label, failures string
		ask             func(name, token string) error
	}{
		{"a stranger's claim", "names not refused to a stranger", func(name, _ string) error { return load.CheckTaken(ctx, srv.addresses()[0], name) }},
		{"the owner's token", "tokens that do not give their name", func(name, token string) error { return srv.checkToken(ctx, name, token) }},
		{"a search", "names that a search does not find", func(name, _ string) error { return srv.checkListed(ctx, name) }},
	} {
		took := measure.NewRecorder()
		failed, example := 0, ""
		for player, token := range s {
			begin := time.Now()
			if err := question.ask(load.PlayerName(player), *token); err != nil {
				failed, example = failed+1, err.Error()
			}
			took.Record(0, time.Since(begin))
		}
		table.AddSummary(question.label, took.Summary())
		check := measure.Zero(question.failures, failed, example)
		check.Value += fmt.Sprintf(" of %d", len(s))
		report.AddChecks(check)
	}
}

// checkToken returns an error unless the token signs in under the name.
func (srv *server) checkToken(ctx context.Context, name, token string) error {
	api := &client.API{URL: srv.url}
	api.SetToken(token)
	me, err := api.Me(ctx)
	if err == nil && string(me.User) != name {
		return fmt.Errorf("the token of %s gives %q", name, me.User)
	}
	return err
}

// checkListed returns an error unless the first page of a search for the name lists it.
func (srv *server) checkListed(ctx context.Context, name string) error {
	page, err := srv.admin.People(ctx, name, "")
	if err == nil && !slices.ContainsFunc(page.People, func(p client.Invitation) bool { return string(p.Name) == name }) {
		return fmt.Errorf("a search for %s lists %d people, and none has that name", name, len(page.People))
	}
	return err
}
