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
	// The pause between two rounds of probes is roundPauseMin, plus a random time of up to roundPauseJitter.
	// With a fixed pause, the probes could keep missing a host that stalls periodically.
	roundPauseMin    = 800 * time.Millisecond
	roundPauseJitter = 400 * time.Millisecond
	// probeTimeout is longer than Cassandra's own timeout. So a host that cannot reach the other hosts has the time to
	// say so, and is not mistaken for a host that does not answer.
	probeTimeout = TimeoutDefault
)

// hostProber probes all hosts in the background, so that no player's request has to find out whether a host works.
// A probe is one read through one host, see Store.probeHost. A round starts a probe for each host.
type hostProber struct {
	policy *avoidPolicy
	hosts  func() []*gocql.HostInfo
	probe  func(context.Context, *gocql.HostInfo) error
	log    *slog.Logger

	// loggedAvoided has the hosts that were logged as avoided, and not yet as used again. Only round uses it,
	// and rounds never start concurrently.
	loggedAvoided []*gocql.HostInfo

	cancel  context.CancelFunc
	running sync.WaitGroup
}

// start begins the probing, which goes on until stop is called. start waits until one host has passed its probe, all
// hosts have failed, or ctx ends. So even the first request goes to a host that works. A ring of a single host is
// never probed, and start then returns at once.
func (p *hostProber) start(ctx context.Context) {
	background, cancel := context.WithCancel(context.WithoutCancel(ctx))
	p.cancel = cancel
	results, probes := p.round(background)
	p.running.Go(func() { p.run(background) })
	for range probes {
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

// round starts the probes that are due. They start together, so that they meet the same load.
// It returns a channel that receives the result of each probe, and the number of probes.
func (p *hostProber) round(ctx context.Context) (<-chan error, int) {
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
	return results, len(due)
}

// logChanges logs one line when a host becomes avoided, and one line when the host works again.
func (p *hostProber) logChanges(hosts []*gocql.HostInfo) {
	var loggedAvoided []*gocql.HostInfo
	for _, host := range hosts {
		cause, probeErr := p.policy.verdict(host)
		isAvoided := cause != ""
		wasLogged := slices.Contains(p.loggedAvoided, host)
		// If all hosts fail, none is avoided. So a host has recovered only if its probe has also succeeded.
		recovered := !isAvoided && probeErr == nil
		switch {
		case wasLogged && recovered:
			p.log.Info("using a Cassandra host again", "host", host.ConnectAddressAndPort())
		case wasLogged:
			loggedAvoided = append(loggedAvoided, host)
		case isAvoided:
			details := []any{"host", host.ConnectAddressAndPort(), "cause", cause}
			if probeErr != nil {
				details = append(details, "error", oneLine(probeErr.Error()))
			}
			p.log.Warn("avoiding a Cassandra host", details...)
			loggedAvoided = append(loggedAvoided, host)
		}
	}
	p.loggedAvoided = loggedAvoided
}

// hostProbeRead reads the host's clock. count(*) makes Cassandra return a row although no row matches the key.
const hostProbeRead = "SELECT count(*), currentTimestamp() FROM KEYSPACE.board WHERE id = ?"

// probeHost makes a serial read through one host, and checks the host's clock.
//
// Like a commit, a serial read asks all replicas, and needs only the fastest quorum and their commit logs. A plain read
// asks only some replicas. If one of those were frozen, a healthy host would look slow.
//
// The row does not exist. Its key differs for each store and host, so that a probe competes with no other request.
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
	connectErr := s.session.addresses.failure(host)
	if errors.Is(err, gocql.ErrNoConnections) && connectErr != nil {
		return fmt.Errorf("%w: %w", err, connectErr)
	}
	return err
}
