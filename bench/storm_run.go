package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"runtime"
	"strings"
	"sync"
	"time"

	"github.com/placed-board/placed/bench/load"
	"github.com/placed-board/placed/bench/load/ledger"
	"github.com/placed-board/placed/bench/measure"
	"github.com/placed-board/placed/board"
)

// lightStormUsers is the number of users in a lightStorm.
const lightStormUsers = 100

// lightStorm returns the load of commands that measure frames: 333 placements per second, without duplicates or retries.
func lightStorm(seed uint64, duration time.Duration) stormFlags {
	return stormFlags{
		loadFlags: loadFlags{Duration: duration, Warmup: time.Second}, Rate: 333, Users: lightStormUsers, Seed: seed,
		HotShare: 0.8, HotArea: 0.1, Connections: 1,
	}
}

// stormRun holds the results of one storm.
type stormRun struct {
	flags     *stormFlags
	result    load.Result
	latencies *measure.Latencies
	fanout    measure.Summary
	listeners load.ListenerStats
	serverCPU time.Duration // within the measured time
	clientCPU time.Duration
	churned   int64
	lost      int // connections of users and listeners that broke
	checks    []measure.Check
	curves    *curves

	acceptedByBlock map[board.BlockID]int // warm-up and end included
}

// catchUpTimeout is how long listeners may take to catch up after the last placement.
const catchUpTimeout = 15 * time.Second

// stormOptions customize a storm. All fields are optional.
type stormOptions struct {
	events     *history                                       // replaces the plan's placements
	name       string                                         // tells the users of several storms on one board apart
	tokens     []string                                       // of users who own their names
	dial       func(listener int) load.DialFunc               // opens a listener's connection
	balancer   load.Balancer                                  // moves sessions away from a dead node
	healthy    func(listener int) bool                        // selects the listeners whose latency counts
	background func(ctx context.Context, s *load.Storm) error // runs concurrently; the storm waits for it
	atEnd      func(*load.Listeners)                          // runs when the last placement is answered
	impatient  bool                                           // see load.Config
	retryAudit bool                                           // repeats the final check if a request fails
}

// storm connects users and listeners, sends the load, and checks the answers against the board.
func (f *stormFlags) storm(ctx context.Context, srv *server, options stormOptions) (_ *stormRun, err error) {
	plan := f.plan(srv)
	prefix := fmt.Sprintf("bench%s-%x", options.name, time.Now().UnixNano())
	listenOptions := load.ListenOptions{Dial: options.dial, Balancer: options.balancer}
	if srv.needsInvites {
		guests := &guests{admin: srv.admin, url: srv.url, prefix: prefix, stay: plan.Warmup + plan.Duration}
		defer func() { err = errors.Join(err, guests.revoke(ctx)) }()
		tokens, err := guests.invite(ctx, f.Users+f.Listeners)
		if err != nil {
			return nil, err
		}
		options.tokens, listenOptions.Tokens = tokens[:f.Users], tokens[f.Users:]
		srv.api.SetToken(tokens[0]) // for a private board
	}
	before, err := srv.api.Board(ctx)
	if err != nil {
		return nil, fmt.Errorf("fetch the board: %w", err)
	}
	listeners, err := load.Listen(ctx, srv.urls(), &srv.settings, f.Listeners, listenOptions)
	if err != nil {
		return nil, err
	}
	defer listeners.Close()
	config := load.Config{
		Plan: plan, Closed: f.ClosedLoop, Cooldown: srv.cooldown(), SavedTurns: srv.settings.SavedTurns, Connections: f.Connections, Wait: measure.PreciseWait,
	}
	if options.events != nil {
		config.Events = options.events.Events()
	}
	if options.impatient {
		config.Impatient, config.RefusalsMax = true, 1
	}
	s := load.New(config)
	run := &stormRun{flags: f, curves: newCurves(s)}
	sessionOptions := load.SessionOptions{Prefix: prefix, Tokens: options.tokens, Balancer: options.balancer}
	sessions, err := load.OpenSessions(ctx, s, srv.urls(), sessionOptions)
	if err != nil {
		return nil, srv.adviseOnSignIn(err)
	}
	defer sessions.Close()

	if !f.ClosedLoop {
		// The thread that paces an open loop sleeps in the kernel. An extra processor keeps it from delaying the readers.
		processors := runtime.GOMAXPROCS(0)
		runtime.GOMAXPROCS(processors + 1)
		if options.impatient {
			runtime.GOMAXPROCS(processors + load.ImpatientSenders)
		}
		defer runtime.GOMAXPROCS(processors)
	}
	if err := run.sendLoad(ctx, srv.cpu, s, sessions, options); err != nil {
		return nil, err
	}
	if options.atEnd != nil {
		options.atEnd(listeners)
	}
	audit, err := s.Audit(ctx, srv.api, listeners, catchUpTimeout)
	if err != nil && options.retryAudit {
		audit, _, err = auditPatiently(ctx, srv, s, listeners)
	}
	if err != nil {
		return nil, err
	}
	run.result, run.latencies, run.listeners = s.Result(), s.Latencies, listeners.Stats()
	run.acceptedByBlock = acceptedByBlock(s.Ledger)
	run.lost = int(sessions.Losses() + run.listeners.Losses)
	run.fanout = listeners.Fanout(s.Ledger, load.FanoutConfig{
		Start: s.Start(), From: plan.Warmup, To: plan.Warmup + plan.Duration, Listener: options.healthy,
		User:     func(user int) bool { return user >= plan.Doublers }, // doublers cause their own delays
		Timeline: &run.curves.fanout,
	})
	evidence := ledger.Evidence{After: audit.After, Stale: audit.Stale, Sole: srv.exclusive, Seen: listeners.Seen()}
	if evidence.Before, err = load.Board(before); err != nil {
		return nil, err
	}
	run.check(s, evidence, audit.Divergent, options.events)
	return run, nil
}

// sendLoad sends the storm's placements. Meanwhile it churns connections, measures CPU time, and runs the command's background task.
// usedCPU returns the CPU time that the server has used so far.
func (r *stormRun) sendLoad(ctx context.Context, usedCPU func() time.Duration, s *load.Storm, sessions *load.Sessions, options stormOptions) error {
	s.Begin()
	from := s.Start().Add(r.flags.Warmup)
	to := from.Add(r.flags.Duration)
	var tasks sync.WaitGroup
	churnCtx, stopChurn := context.WithCancel(ctx)
	tasks.Go(func() { r.churned, _ = sessions.Churn(churnCtx) })
	cpuCtx, stopCPU := context.WithCancel(ctx) // outlives s.Run, since the last answer may come before the measured time ends
	defer stopCPU()
	tasks.Go(func() { r.serverCPU, r.clientCPU = cpuDuring(cpuCtx, usedCPU, from, r.flags.Duration) })
	var backgroundErr error
	if options.background != nil {
		tasks.Go(func() { backgroundErr = options.background(ctx, s) })
	}
	err := s.Run(ctx)
	stopChurn()
	endedEarly := r.flags.ClosedLoop && time.Now().Before(to)
	if err != nil || endedEarly {
		stopCPU()
	}
	tasks.Wait()
	return errors.Join(err, backgroundErr)
}

// auditTimeout is how long auditPatiently tries.
const auditTimeout = time.Minute + catchUpTimeout

// auditPatiently repeats a storm's audit while its requests fail. It also returns the number of failures.
func auditPatiently(ctx context.Context, srv *server, s *load.Storm, l *load.Listeners) (load.Audit, int, error) {
	ctx, cancel := context.WithTimeout(ctx, auditTimeout)
	defer cancel()
	for failures := 0; ; failures++ {
		audit, err := s.Audit(ctx, srv.api, l, catchUpTimeout)
		if err == nil || load.Sleep(ctx, time.Second) != nil {
			return audit, failures, err
		}
	}
}

// invariants returns the run's checks of correctness.
func (r *stormRun) invariants() []measure.Check {
	var invariants []measure.Check
	for _, check := range r.checks {
		if check.Invariant {
			invariants = append(invariants, check)
		}
	}
	return invariants
}

// boardChecks checks that a storm's answers, the board and the listeners agree.
func boardChecks(s *load.Storm, evidence ledger.Evidence, divergent []string, l load.ListenerStats) []measure.Check {
	return append(s.Ledger.Verdict(evidence),
		evidence.StaleCheck(),
		measure.Zero("divergent boards", len(divergent), strings.Join(divergent[:min(len(divergent), 3)], "; ")),
		measure.Zero("heartbeats that disagree with a mirror", int(l.Divergences), ""),
		measure.Zero("placements never answered", s.Unanswered(), ""))
}

// check sets r.checks.
func (r *stormRun) check(s *load.Storm, evidence ledger.Evidence, divergent []string, events *history) {
	r.checks = append(boardChecks(s, evidence, divergent, r.listeners),
		measure.AtLeast("placements on the board within the measured time", float64(r.result.InWindow), 1, "%.0f"))
	switch {
	case r.flags.ClosedLoop:
	case events != nil:
		r.checks = append(r.checks, measure.ScheduleOf(r.latencies, events.sent))
	default:
		r.checks = append(r.checks, measure.Schedule(r.latencies))
	}
}

// cpuDuring waits until from. It returns the CPU time that the server and this process use in the next d, or zeros if ctx ends first.
func cpuDuring(ctx context.Context, usedCPU func() time.Duration, from time.Time, d time.Duration) (serverCPU, clientCPU time.Duration) {
	if measure.TimerWait(ctx, from) != nil {
		return 0, 0
	}
	clientBefore, _ := measure.ProcessCPU(os.Getpid())
	serverBefore := usedCPU()
	if load.Sleep(ctx, d) != nil {
		return 0, 0
	}
	clientAfter, _ := measure.ProcessCPU(os.Getpid())
	return usedCPU() - serverBefore, clientAfter - clientBefore
}
