package cassandra

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/gocql/gocql"
)

const (
	// Rounds of probes are roundPauseMin apart, plus a random part of roundPauseJitter. A fixed period could keep missing the
	// pauses of a host that stalls periodically.
	roundPauseMin    = 800 * time.Millisecond
	roundPauseJitter = 400 * time.Millisecond
	// probeTimeout bounds a probe. It outlasts Cassandra's own timeout, which tells a cut-off host from a silent one.
	probeTimeout = TimeoutDefault
)

// hostProber probes all hosts in the background, so that no player's request has to find out whether a host works.
type hostProber struct {
	policy *avoidPolicy
	hosts  func() []*gocql.HostInfo
	probe  func(context.Context, *gocql.HostInfo) error
	log    *slog.Logger

	logged  []*gocql.HostInfo // the hosts that the log calls avoided
	cancel  context.CancelFunc
	running sync.WaitGroup
}

// start probes until stop is called. It returns when one host has passed its probe, all have failed, or ctx ends. So
// even the first request goes to a host that works.
func (p *hostProber) start(ctx context.Context) {
	background, cancel := context.WithCancel(context.WithoutCancel(ctx))
	p.cancel = cancel
	results := p.round(background)
	p.running.Go(func() { p.run(background) })
	for range cap(results) {
		select {
		case err := <-results:
			if err == nil {
				return
			}
		case <-ctx.Done():
			return
		}
	}
}

func (p *hostProber) stop() {
	p.cancel()
	p.running.Wait()
}

func (p *hostProber) run(ctx context.Context) {
	for {
		select {
		case <-time.After(roundPauseMin + rand.N(roundPauseJitter)):
			p.round(ctx)
		case <-ctx.Done():
			return
		}
	}
}

// round starts its probes together, so that they meet the same load. The channel's capacity is their number.
func (p *hostProber) round(ctx context.Context) <-chan error {
	hosts := p.hosts()
	due := p.policy.startRound(hosts)
	p.logChanges(hosts)
	results := make(chan error, len(due))
	for _, host := range due {
		p.running.Go(func() {
			ctx, cancel := context.WithTimeout(ctx, probeTimeout)
			defer cancel()
			err := p.probe(ctx, host)
			p.policy.probeEnded(host, err)
			results <- err
		})
	}
	return results
}

func (p *hostProber) logChanges(hosts []*gocql.HostInfo) {
	var logged []*gocql.HostInfo
	for _, host := range hosts {
		cause, err := p.policy.verdict(host)
		known := slices.Contains(p.logged, host)
		switch {
		case known && cause == "" && err == nil:
			p.log.Info("using a Cassandra host again", "host", host.ConnectAddressAndPort())
		case known:
			logged = append(logged, host)
		case cause != "":
			details := []any{"host", host.ConnectAddressAndPort(), "cause", cause}
			if err != nil {
				details = append(details, "error", oneLine(err.Error()))
			}
			p.log.Warn("avoiding a Cassandra host", details...)
			logged = append(logged, host)
		}
	}
	p.logged = logged
}

// hostProbeRead counts, so that the answer has the host's time although no row matches.
const hostProbeRead = "SELECT count(*), currentTimestamp() FROM KEYSPACE.board WHERE id = ?"

// probeHost makes a serial read through one host. Like a commit, that needs the fastest quorum of replicas and their
// commit logs. A plain read asks only some replicas, so a frozen replica would make a healthy host look slow.
//
// The row does not exist. Its key differs for each store and host, so that probes contend with nothing.
func (s *Store) probeHost(ctx context.Context, host *gocql.HostInfo) error {
	key := fmt.Sprintf("probe %x %s", s.probeID, host.HostID())
	var rows int64
	var hostTime time.Time
	sent := time.Now()
	err := s.serialQuery(onHost(ctx, host), hostProbeRead, key).Scan(&rows, &hostTime)
	s.metrics.purposes.WithLabelValues(purposeHealth, opProbeHost).Inc()
	if err == nil {
		return s.clocks.check(host.HostID(), sent, hostTime, time.Now())
	}
	if cause := s.session.addresses.failure(host); cause != nil && errors.Is(err, gocql.ErrNoConnections) {
		return fmt.Errorf("%w: %w", err, cause)
	}
	return err
}
