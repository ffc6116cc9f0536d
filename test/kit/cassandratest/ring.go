package cassandratest

import (
	"context"
	"errors"
	"fmt"
	"math"
	"path/filepath"
	"strconv"
	"strings"
	"time"
)

// RingNodes is the number of nodes of a ring.
const RingNodes = 3

const (
	agreeWaitMax  = 180 * time.Second // until all nodes see the same ones alive; about 10 s on a quiet machine
	agreePoll     = 200 * time.Millisecond
	ringPortTries = 20
)

// Ring is three Cassandra nodes that replicate one another's data, on 127.0.0.1, 127.0.0.2 and 127.0.0.3, with the same ports.
// Linux has these addresses; elsewhere they have to be added to the loopback interface.
type Ring struct {
	Nodes []*Node
}

// StartRing brings three nodes up, one after the other, and returns when each of them sees all three. opts.Dir gets a folder
// for each node; opts.ListenAddress is not used, and each node gets a free JMX port. When it fails, nothing is left running.
func StartRing(ctx context.Context, opts Options) (*Ring, error) {
	var hosts []string
	for i := range RingNodes {
		hosts = append(hosts, fmt.Sprintf("127.0.0.%d", i+1))
	}
	for _, port := range []*int{&opts.CQLPort, &opts.StoragePort} {
		if err := ringPort(hosts, port); err != nil {
			return nil, fmt.Errorf("cassandratest: ring: %w", err)
		}
	}
	return StartRingAt(ctx, opts, hosts)
}

// StartRingAt is StartRing for three other addresses. opts must have both ports.
func StartRingAt(ctx context.Context, opts Options, hosts []string) (*Ring, error) {
	if opts.Dir == "" {
		return nil, errors.New("cassandratest: Options.Dir is empty")
	}
	opts.ring = hosts
	r := &Ring{}
	dir := opts.Dir
	for i, host := range opts.ring {
		opts.Dir, opts.ListenAddress = filepath.Join(dir, "node"+strconv.Itoa(i+1)), host
		opts.token = math.MinInt64 + int64(i)*(math.MaxInt64/RingNodes*2)
		n, err := startWithJMX(ctx, opts)
		if err != nil {
			return nil, errors.Join(err, r.Kill())
		}
		r.Nodes = append(r.Nodes, n)
	}
	if err := r.Await(ctx, RingNodes); err != nil {
		return nil, errors.Join(err, r.Kill())
	}
	return r, nil
}

// ringPort finds a port that is free on every address, or checks that the given one is.
func ringPort(hosts []string, port *int) error {
	var err error
	for range ringPortTries {
		tried := *port
		release := func() {}
		for i := range hosts {
			var one func()
			if one, err = reservePorts(hosts[i], &tried); err != nil {
				break
			}
			before := release
			release = func() { one(); before() }
		}
		release()
		if err == nil {
			*port = tried
			return nil
		}
		if *port != 0 {
			return err
		}
	}
	return fmt.Errorf("no port is free on all of %s: %w", strings.Join(hosts, ", "), err)
}

// Hosts are the addresses for clients, as "host:port", running or not.
func (r *Ring) Hosts() []string {
	var hosts []string
	for _, n := range r.Nodes {
		hosts = append(hosts, n.Addr())
	}
	return hosts
}

// SetLogin gives Await and Restart another superuser, for a ring on which AdminUser may no longer log in.
func (r *Ring) SetLogin(user, password string) {
	for _, n := range r.Nodes {
		n.user, n.password = user, password
	}
}

// Await returns when every running node sees the given number of live nodes, itself included. That view, spread by gossip, decides
// which requests a node accepts. A node that died is noticed within about 20 s, one that came back sooner.
func (r *Ring) Await(ctx context.Context, alive int) error {
	ctx, cancel := context.WithTimeoutCause(ctx, agreeWaitMax, fmt.Errorf("not within %v", agreeWaitMax))
	defer cancel()
	tick := time.NewTicker(agreePoll)
	defer tick.Stop()
	for {
		why := r.findMismatch(ctx, alive)
		if why == "" {
			return nil
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("cassandratest: wait for %d nodes: %w: %s", alive, context.Cause(ctx), why)
		case <-tick.C:
		}
	}
}

func (r *Ring) findMismatch(ctx context.Context, alive int) (why string) {
	for _, n := range r.Nodes {
		if !n.running() {
			continue
		}
		sees, err := n.probe().alive(ctx)
		if err != nil {
			return fmt.Sprintf("%s: %v", n.Addr(), err)
		}
		if sees != alive {
			return fmt.Sprintf("%s sees %d", n.Addr(), sees)
		}
	}
	return ""
}

// Restart brings every node that is down up again, all at once, and returns when all three see each other.
func (r *Ring) Restart(ctx context.Context) error {
	if err := r.each(func(n *Node) error {
		if n.running() {
			return nil
		}
		return n.Restart(ctx)
	}); err != nil {
		return err
	}
	return r.Await(ctx, RingNodes)
}

// Stop shuts all nodes down gracefully.
func (r *Ring) Stop() error { return r.each((*Node).Stop) }

// Kill ends all nodes at once.
func (r *Ring) Kill() error { return r.each((*Node).Kill) }

// each calls f for all nodes at the same time.
func (r *Ring) each(f func(*Node) error) error {
	errs := make(chan error, len(r.Nodes))
	for _, n := range r.Nodes {
		go func() { errs <- f(n) }()
	}
	var all []error
	for range r.Nodes {
		all = append(all, <-errs)
	}
	return errors.Join(all...)
}
