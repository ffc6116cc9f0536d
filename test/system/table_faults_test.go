//go:build integration && unix

package system

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/placed-board/placed/bench/load"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/test/kit/cassandratest"
	"github.com/placed-board/placed/test/kit/testprogram"
)

// Each function in this file begins a fault on a site's faulty machine, and returns the function that ends it.

const (
	// A slow machine runs for slowRun, and then stands still for slowStop.
	slowRun, slowStop = 50 * time.Millisecond, 850 * time.Millisecond
	// flapEvery is how long a flapping machine is away, and how long it is back.
	flapEvery = 3 * time.Second
)

// repeat calls step again and again in the background, until stop is called.
func (tr *trial) repeat(step func(ctx context.Context)) (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() {
		for ctx.Err() == nil {
			step(ctx)
		}
	})
	stop = func() {
		cancel()
		running.Wait()
	}
	tr.t.Cleanup(stop)
	return stop
}

func (s *site) signal(signal syscall.Signal) {
	if s.faulty != nil {
		s.faulty.signal(signal)
	} else if pid := s.ring.faulty().PID(); pid > 0 {
		s.must(syscall.Kill(pid, signal))
	}
}

func (s *site) kill() {
	if s.faulty == nil {
		s.must(s.ring.faulty().Kill())
	} else if s.faulty.running() {
		_ = s.faulty.process.Kill() // it may just have exited
	}
}

// restart kills the program if it runs, and starts it. It returns when the program answers.
func (s *site) restart() {
	s.kill()
	if s.faulty == nil {
		s.must(s.ring.faulty().Restart(s.t.Context()))
		return
	}
	s.faulty.start()
}

// direction says which traffic of a machine is dropped.
type direction int

const (
	bothWays direction = iota
	inbound
	outbound
)

func cutFrom(others func(*site) []string, d direction) func(*site) func() {
	return func(s *site) func() {
		var drops []drop
		for _, address := range others(s) {
			if d != outbound {
				drops = append(drops, drop{node: s.faultyAt, in: true, peer: address})
			}
			if d != inbound {
				drops = append(drops, s.dropTowards(address))
			}
		}
		s.network.cut(drops...)
		return func() { s.network.cut() }
	}
}

// dropTowards drops the faulty machine's packets to an address. A receiver with a namespace drops them itself, because
// a sender's firewall would report an error for UDP.
func (s *site) dropTowards(address string) drop {
	if i := slices.Index(s.network.addresses(0, s.network.nodes), address); i >= 0 {
		return drop{node: i, in: true, peer: s.network.address(s.faultyAt)}
	}
	return drop{node: s.faultyAt, peer: address}
}

func (s *site) unplug() (plugIn func()) { return cutFrom((*site).allAddresses, bothWays)(s) }

// powerOff closes no connection, unlike the death of a process.
func (s *site) powerOff() func() {
	plugIn := s.unplug()
	s.kill()
	return func() {
		plugIn()
		s.restart()
	}
}

func (s *site) freeze() func() {
	s.signal(syscall.SIGSTOP)
	return func() { s.signal(syscall.SIGCONT) }
}

func (s *site) slowDown() func() { return s.starve(s.signal) }

// starve slows down the process that gets the signals.
func (s *site) starve(signal func(syscall.Signal)) func() {
	return s.repeat(func(ctx context.Context) {
		signal(syscall.SIGSTOP)
		load.Sleep(ctx, slowStop)
		signal(syscall.SIGCONT)
		load.Sleep(ctx, slowRun)
	})
}

func (s *site) flapNetwork() func() {
	return s.repeat(func(ctx context.Context) {
		plugIn := s.unplug()
		load.Sleep(ctx, flapEvery)
		plugIn()
		load.Sleep(ctx, flapEvery)
	})
}

func (s *site) crashRepeatedly() func() {
	return s.repeat(func(ctx context.Context) {
		s.restart()
		load.Sleep(ctx, flapEvery)
	})
}

func (s *site) fillDisk() func() {
	if s.faulty != nil {
		return s.fill(s.faulty.dir)
	}
	free := s.fill(s.ring.disk)
	return func() {
		free()
		s.restart() // Cassandra stops serving when its commit log fails
	}
}

func (s *site) fill(disk string) (free func()) {
	filler, err := os.Create(filepath.Join(disk, "filler"))
	s.must(err)
	defer filler.Close()
	for zeros := make([]byte, 1<<20); err == nil; {
		_, err = filler.Write(zeros)
	}
	if !errors.Is(err, syscall.ENOSPC) {
		s.t.Fatal(err)
	}
	return func() { s.must(os.Remove(filler.Name())) }
}

// shiftClock makes the clock of the jobs node jump while it runs. The other machines start with the wrong time.
func shiftClock(by time.Duration) func(*site) func() {
	return func(s *site) func() {
		if s.faulty == nil {
			return s.shiftCassandraClock(by)
		}
		if s.machine != jobsNode {
			s.kill()
		}
		writeFile(s.t, s.clockFile, by.String())
		if s.machine != jobsNode {
			s.faulty.launch()
		}
		return func() { writeFile(s.t, s.clockFile, "0s") }
	}
}

func (s *site) shiftCassandraClock(by time.Duration) func() {
	libraries, _ := filepath.Glob("/usr/lib/*/faketime/libfaketime.so.1")
	if len(libraries) == 0 {
		s.t.Fatal("libfaketime is missing: `make deps` installs it")
	}
	s.ring.spoiled = true // the node's own tables keep the wrong times
	s.ring.env = []string{
		"LD_PRELOAD=" + libraries[0], fmt.Sprintf("FAKETIME=%+.0f", by.Seconds()),
		"FAKETIME_DONT_FAKE_MONOTONIC=1", "FAKETIME_FORCE_MONOTONIC_FIX=0",
	}
	s.restart()
	s.faultAt = time.Now()
	return func() {
		s.ring.env = nil
		s.restart()
	}
}

// reconfigure stops the node and changes it. Then it starts the node whenever it has exited, as systemd would.
func (s *site) reconfigure(change func(n *node)) func() {
	n := s.faulty
	flags, env, binary := slices.Clone(n.flags), slices.Clone(n.env), n.binary
	n.stop()
	change(n)
	s.faultAt = time.Now()
	stop := s.repeat(func(ctx context.Context) {
		if !n.running() {
			n.launch()
		}
		load.Sleep(ctx, flapEvery)
	})
	return func() {
		stop()
		n.flags, n.env, n.binary = flags, env, binary
		s.restart()
	}
}

func (s *site) joinWrongly() func() {
	flag := "--join"
	if s.machine == edgeNode { // it reaches neither a node nor the store, so the others know only that it has stopped
		flag, s.alert = "--edge-of", "PlacedNodeDown"
		s.isNamed = func(r board.ClusterReport) bool { return slices.ContainsFunc(r.Stopped, s.isFaulty) }
	}
	return s.reconfigure(func(n *node) { n.setFlag(flag, net.JoinHostPort(s.peerAddresses()[0], "7000")) })
}

func (s *site) useWrongSecret() func() {
	return s.reconfigure(func(n *node) { n.env = append(n.env, joinSecret(2)) })
}

func (s *site) useWrongKeyspace() func() {
	keyspace := cassandratest.NewKeyspace()
	s.createKeyspace(keyspace)
	heal := s.reconfigure(func(n *node) { n.setFlag("--cassandra-keyspace", keyspace) })
	s.hasOtherBoard.Store(true)
	return func() {
		heal()
		s.hasOtherBoard.Store(false)
	}
}

func (s *site) runPreviousRelease() func() {
	s.alert = "PlacedVersionsDiffer"
	s.isNamed = func(r board.ClusterReport) bool {
		return slices.ContainsFunc(r.Members, func(m board.NodeReport) bool {
			return s.isFaulty(m.Address) && strings.Contains(m.Version, testprogram.PreviousRelease.Number)
		})
	}
	binary := testprogram.PreviousRelease.Program(s.t)
	return s.reconfigure(func(n *node) { n.binary = binary })
}

// replaceMachine turns the machine off for good, and starts an empty one at the spare address.
func (s *site) replaceMachine() func() {
	plugIn := s.unplug()
	s.kill()
	if s.faulty == nil {
		s.ring.spoiled = true
		return s.replaceCassandra()
	}
	s.alert = "" // the cluster is complete again
	s.isNamed = func(r board.ClusterReport) bool {
		isNew := func(m board.NodeReport) bool { return m.Address == s.nodeAddress(spareMachine) && m.Ready }
		return slices.ContainsFunc(r.Members, isNew) && len(r.Faults) == 0
	}
	s.faulty = s.newNode(spareMachine)
	s.cluster.nodes[s.faultyAt] = s.faulty
	s.faulty.start()
	return plugIn
}

// replaceCassandra runs in the background. Cassandra takes a minute for it, and the old host is faulty until then.
func (s *site) replaceCassandra() (await func()) {
	done := make(chan error, 1)
	go func() {
		done <- s.ring.Replace(s.t.Context(), cassandratest.RingNodes-1, s.network.address(spareCassandra))
	}()
	return func() {
		s.must(<-done)
		s.cluster.hosts = s.ring.Hosts()
	}
}
