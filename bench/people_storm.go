package main

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/placed-board/placed/bench/load"
	"github.com/placed-board/placed/bench/measure"
)

// runStorms alternates storms without and with claims on one embedded node.
func (c *peopleCommand) runStorms(ctx context.Context, report *measure.Report, out *output) (err error) {
	flags := c.board()
	srv, err := flags.open(ctx)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, srv.close()) }()
	acks := report.AddTable("acknowledgements of players who own their names",
		measure.SummaryColumns("storm", "placements/s"))
	title := fmt.Sprintf("claims during those storms, %g/s offered", c.ClaimRate)
	claims := report.AddTable(title, claimColumns("pair"))
	var ratios, ackP99s, rates []float64
	var checks [][]measure.Check
	players := 0
	for pair := range c.Pairs {
		var p99 [2]time.Duration
		for i, label := range []string{"without claims", "with claims"} {
			out.logf("storm %d of %d, %s", pair+1, c.Pairs, label)
			claiming := i == 1
			run, claimed, err := c.storm(ctx, srv, pair, players, claiming)
			if err != nil {
				return err
			}
			players += run.flags.Users + claimed.Names
			response := run.latencies.Response.Summary()
			p99[i] = response.P99
			acks.AddSummary(fmt.Sprintf("%d, %s", pair+1, label), response, fmt.Sprintf("%.0f", run.result.PerSecond))
			checks = append(checks, run.checks)
			if claiming {
				addClaims(claims, fmt.Sprint(pair+1), claimed)
				rates = append(rates, claimed.PerSecond())
			}
		}
		ackP99s = append(ackP99s, float64(p99[1]))
		ratios = append(ratios, float64(p99[1])/float64(max(1, p99[0])))
	}
	ratio, slowest := measure.Median(ratios), slices.Min(rates)
	report.Figures["claimsStormRatio"] = ratio
	report.Figures["claimsInStormPerSecond"] = slowest
	report.AddChecks(mergeChecks(checks)...)
	report.AddChecks(srv.verify(ctx)...)
	name := fmt.Sprintf("acknowledgement p99: with claims / without, median of %d pairs", c.Pairs)
	report.AddChecks(
		measure.AtLeast("claims/s reached in the slowest storm", slowest, c.ClaimRate*measure.SentShareMin, "%.0f"),
		measure.AnswerP99("with claims", ackP99s),
		measure.Plain(name, ratio))
	return nil
}

// storm runs one storm of new players, numbered from first. With claiming, the players after them claim names at the
// same time.
func (c *peopleCommand) storm(
	ctx context.Context, srv *server, pair, first int, claiming bool,
) (run *stormRun, claimed load.Claimed, err error) {
	flags := lightStorm(c.Seed+uint64(pair), c.Duration)
	flags.Warmup, flags.CooldownAware = c.Warmup, true
	options := stormOptions{tokens: make([]string, flags.Users)}
	owners := c.claims(srv, first, flags.Users)
	owners.OnClaimed = func(player int, token string) { options.tokens[player-first] = token }
	if _, err := owners.Run(ctx); err != nil {
		return nil, claimed, err
	}
	if claiming {
		duration := c.Warmup + c.Duration
		claims := c.claims(srv, first+flags.Users, int(math.Ceil(c.ClaimRate*duration.Seconds())))
		claims.Rate, claims.Duration = c.ClaimRate, duration
		options.background = func(ctx context.Context, _ *load.Storm) (err error) {
			claimed, err = claims.Run(ctx)
			return err
		}
	}
	run, err = flags.storm(ctx, srv, options)
	return run, claimed, err
}
