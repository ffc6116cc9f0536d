package app

import (
	"context"
	"errors"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/placed-board/placed/internal/traffic"
	"github.com/placed-board/placed/store"
)

// trafficCluster connects the Traffic of some nodes without a network.
type trafficCluster struct {
	t        *testing.T
	nodes    map[string]*Traffic
	jobsNode string
}

func (c *trafficCluster) start(address string, perSecond float64) {
	node := newTraffic(&Config{Owner: store.Owner{Address: address}})
	node.takeOwn = func() traffic.Counts { return traffic.Counts{Accepted: perSecond} }
	node.jobsNode = func() string { return c.jobsNode }
	node.share = func(ctx context.Context, report trafficReport) (trafficReport, error) {
		if c.nodes[c.jobsNode] == nil {
			return trafficReport{}, errors.New("no connection")
		}
		return c.nodes[c.jobsNode].collect(ctx, report)
	}
	c.nodes[address] = node
}

func (c *trafficCluster) run(seconds int) {
	for range seconds {
		time.Sleep(time.Second)
		for _, node := range c.nodes {
			_ = node.round(c.t.Context())
		}
	}
}

// check compares the graph of every node with the placements of each second. A gap is -1.
func (c *trafficCluster) check(want ...float64) {
	c.t.Helper()
	for address, node := range c.nodes {
		got := slices.Repeat([]float64{-1}, len(want))
		for _, sample := range node.History() {
			got[len(got)-1-int(sample.AgeMs/1000)] = sample.Accepted
		}
		if !slices.Equal(got, want) {
			c.t.Errorf("node %s: got %v, want %v", address, got, want)
		}
	}
}

// TestTrafficOfAllNodes: every node has the whole cluster's graph, also a new node, and after the jobs node has died.
func TestTrafficOfAllNodes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := &trafficCluster{t: t, nodes: map[string]*Traffic{}, jobsNode: "a"}
		c.start("a", 1)
		c.start("b", 10)
		c.run(3)
		c.check(11, 11)

		delete(c.nodes, "a")
		c.run(1)
		c.start("c", 100)
		c.jobsNode = "b"
		c.run(2)
		c.check(11, 11, -1, -1, 110)

		c.start("d", 1000)
		c.jobsNode = "d"
		c.run(2)
		c.check(11, 11, -1, -1, 110, -1, 1110)

		delete(c.nodes, "b")
		kept := int(trafficKeptFor.Seconds())
		c.run(2 * kept)
		c.check(slices.Repeat([]float64{1100}, kept)...)
		if got := len(c.nodes["d"].history); got != kept {
			t.Errorf("the history has %d samples, want %d", got, kept)
		}
	})
}
