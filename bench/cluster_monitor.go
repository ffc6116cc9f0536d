package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"sync"
	"time"

	"github.com/placed-board/placed/bench/internal/target"
	"github.com/placed-board/placed/bench/load"
	"github.com/placed-board/placed/bench/measure"
)

const (
	// The monitor asks each node for its status and its health every monitorEvery, and for the board in every
	// monitorBoardRounds-th round.
	monitorEvery       = 2 * time.Second
	monitorBoardRounds = 5
	// A request fails after monitorTimeout. One that the run needs is made monitorAttempts times, a second apart.
	monitorTimeout  = 10 * time.Second
	monitorAttempts = 3
)

// monitor polls a cluster as an operator, a load balancer and a visitor would. It counts faults and failed requests.
type monitor struct {
	mu       sync.Mutex                          // guards the fields below
	nodes    map[*target.Node]context.CancelFunc // each function ends the polling of its node
	jobsNode *target.Node                        // the last node that said so; at first any node
	faults   measure.Counts                      // how often a status named each machine and kind
	failures measure.Counts                      // by request and cause
}

// startMonitor polls the nodes until ctx ends.
func startMonitor(ctx context.Context, nodes []*target.Node) *monitor {
	m := &monitor{
		nodes: map[*target.Node]context.CancelFunc{}, jobsNode: nodes[0],
		faults: measure.Counts{}, failures: measure.Counts{},
	}
	for i, node := range nodes {
		ctx, stop := context.WithCancel(ctx)
		m.nodes[node] = stop
		go m.poll(ctx, node, monitorEvery*time.Duration(i)/time.Duration(len(nodes)))
	}
	return m
}

func (m *monitor) poll(ctx context.Context, node *target.Node, wait time.Duration) {
	for round := 0; load.Sleep(ctx, wait) == nil; round++ {
		_ = m.try(ctx, "cluster status", func(ctx context.Context) error { return m.readStatus(ctx, node) })
		m.get(ctx, node, "/readyz?for=balancer")
		if round%monitorBoardRounds == 0 {
			m.get(ctx, node, "/api/v1/board")
		}
		wait = monitorEvery
	}
}

func (m *monitor) readStatus(ctx context.Context, node *target.Node) error {
	admin, err := node.Admin()
	if err != nil {
		return err
	}
	status, err := admin.Cluster(ctx)
	if err != nil {
		return err
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if status.JobsNode == status.Node {
		m.jobsNode = node
	}
	for _, fault := range status.Faults {
		m.faults[fmt.Sprintf("%s at %s", fault.Kind, fault.Machine)]++
	}
	return nil
}

func (m *monitor) get(ctx context.Context, node *target.Node, path string) {
	_ = m.try(ctx, path, func(ctx context.Context) error {
		request, err := http.NewRequestWithContext(ctx, http.MethodGet, node.URL+path, nil)
		if err != nil {
			return err
		}
		request.Header.Set("Accept-Encoding", "gzip") // so that Go does not decompress the body
		response, err := http.DefaultClient.Do(request)
		if err != nil {
			return err
		}
		defer response.Body.Close()
		if response.StatusCode != http.StatusOK {
			return errors.New(response.Status)
		}
		_, err = io.Copy(io.Discard, response.Body)
		return err
	})
}

// try makes a request, and counts its failure unless ctx has ended.
func (m *monitor) try(ctx context.Context, name string, request func(context.Context) error) error {
	limited, cancel := context.WithTimeout(ctx, monitorTimeout)
	defer cancel()
	err := request(limited)
	if err != nil && ctx.Err() == nil {
		m.mu.Lock()
		defer m.mu.Unlock()
		m.failures[name+": "+measure.Cause(err)]++
	}
	return err
}

// retry is like try, with up to monitorAttempts attempts.
func (m *monitor) retry(ctx context.Context, name string, request func(context.Context) error) error {
	for attempt := 1; ; attempt++ {
		err := m.try(ctx, name, request)
		if err == nil || attempt == monitorAttempts || load.Sleep(ctx, time.Second) != nil {
			return err
		}
	}
}

// releaseJobsNode stops polling the node that runs the jobs, and returns it.
func (m *monitor) releaseJobsNode() *target.Node {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.nodes[m.jobsNode]()
	delete(m.nodes, m.jobsNode)
	return m.jobsNode
}

// clusterCounts is what a cluster has counted since its start.
type clusterCounts struct {
	faults, failures measure.Counts              // as in monitor
	nodes            map[*target.Node]nodeCounts // of the nodes that gave their metrics
	asked            int                         // nodes
}

type nodeCounts struct {
	views    int
	requests measure.Counts // to Cassandra, by purpose
}

// counts reads the metrics of all polled nodes at the same time.
func (m *monitor) counts(ctx context.Context) clusterCounts {
	m.mu.Lock()
	c := clusterCounts{
		faults: maps.Clone(m.faults), failures: maps.Clone(m.failures),
		nodes: map[*target.Node]nodeCounts{}, asked: len(m.nodes),
	}
	var readers sync.WaitGroup
	for node := range m.nodes {
		read := func(ctx context.Context) error {
			views, err := node.Views(ctx)
			if err != nil {
				return err
			}
			requests, err := node.CassandraPurposes(ctx)
			if err != nil {
				return err
			}
			m.mu.Lock()
			defer m.mu.Unlock()
			c.nodes[node] = nodeCounts{views, requests}
			return nil
		}
		readers.Go(func() { _ = m.retry(ctx, "metrics", read) })
	}
	m.mu.Unlock()
	readers.Wait()
	return c
}

// clusterChange is what happened between two clusterCounts, summed over the nodes.
type clusterChange struct {
	nodeCounts
	faults, failures measure.Counts
	unread           int // nodes that are missing from the sums
}

func (c clusterCounts) since(before clusterCounts) clusterChange {
	change := clusterChange{
		faults: c.faults.Minus(before.faults), failures: c.failures.Minus(before.failures), unread: c.asked,
	}
	for node, now := range c.nodes {
		if earlier, ok := before.nodes[node]; ok {
			change.views += now.views - earlier.views
			change.requests = change.requests.Plus(now.requests.Minus(earlier.requests))
			change.unread--
		}
	}
	return change
}

// checkCalm checks that the cluster has kept its members, and has called no machine faulty. The checks'
// names begin with prefix.
func (c clusterChange) checkCalm(report *measure.Report, prefix string) {
	views := prefix + "new views, summed over the nodes"
	if c.unread > 0 {
		why := fmt.Sprintf("%d nodes gave no metrics; the others had %d new views", c.unread, c.views)
		report.AddChecks(measure.NotMeasured(views, "0", why))
	} else {
		checkNone(report, prefix+"newViews", views, c.views, "")
	}
	checkNone(report, prefix+"faultsNamed", prefix+"faults named", len(c.faults), c.faults.String())
}

// checkNone records a count that should be 0. Unlike measure.Zero, it says nothing about the board's correctness.
func checkNone(report *measure.Report, key, name string, count int, detail string) {
	check := measure.Zero(name, count, detail)
	check.Invariant = false
	report.Figures[key] = float64(count)
	report.AddChecks(check)
}
