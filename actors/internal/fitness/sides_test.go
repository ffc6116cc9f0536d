package fitness

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/placed-board/placed/internal/duty"
)

// playedNode is one node of a seeded run. Nodes with the same cluster hear each other. All share the roster.
type playedNode struct {
	address            string
	cluster            string
	balanced, otherKey bool

	running   bool
	startedMs int64
	decider   Decider
	said      []OtherNode // its last few statuses, newest last
}

func (n *playedNode) condition() Condition { return n.said[len(n.said)-1].Condition }

func (n *playedNode) serves() bool {
	return n.running && n.condition().Duties().Has(duty.Own|duty.ShowTiles|duty.ShowRecords|duty.TakePlayers)
}

// decide gives the node news that is up to two seconds old, and readings of which three in ten are late.
func (n *playedNode) decide(r *rand.Rand, nowMs int64, all []*playedNode) {
	noisy := func() Delays {
		samples := make([]int64, 5)
		for i := range samples {
			if r.IntN(10) < 3 {
				samples[i] = 700
			}
		}
		slices.Sort(samples)
		return Delays{samples[0], samples[2], samples[4]}
	}
	ageMs := nowMs - n.startedMs
	f := Facts{NowMs: nowMs, Address: n.address, InCluster: true, StoreLatency: noisy()}
	f.Observed = Joining.If(ageMs < 2000) | BehindBalancer.If(n.balanced && ageMs > 5000) | KeyMismatch.If(n.otherKey) |
		HasPlayers.If(len(n.said) > 0 && n.serves() && (n.balanced || r.IntN(4) == 0)) // an operator tries a spare node
	for _, other := range all {
		if other == n || !other.running || len(other.said) == 0 {
			continue
		}
		if news := other.said[r.IntN(len(other.said))]; other.cluster == n.cluster {
			f.Peers = append(f.Peers, news)
		} else {
			f.Outsiders = append(f.Outsiders, news)
		}
	}
	f.ExpectedMembers = len(f.Peers)
	status := OtherNode{Address: n.address, Condition: n.decider.Decide(&f), Side: f.Side()}
	n.said = append(n.said[max(0, len(n.said)-1):], status)
}

// playedSite returns three nodes behind a balancer, of which one may be configured wrongly, and some spare nodes.
func playedSite(r *rand.Rand) (nodes []*playedNode) {
	sparesHaveOtherKey := r.IntN(2) == 0
	for i, number := range r.Perm(3 + r.IntN(5)) {
		n := &playedNode{address: fmt.Sprint("node", number), cluster: "main", balanced: true}
		if i >= 3 {
			n.cluster, n.balanced, n.otherKey = "spare", false, sparesHaveOtherKey
		}
		nodes = append(nodes, n)
	}
	if r.IntN(2) == 0 {
		nodes[0].cluster, nodes[0].otherKey = "stray", r.IntN(2) == 0
	}
	return nodes
}

// Nodes start and stop in any order. Whenever a node behind the balancer could safely serve, some such node must.
func TestSomeNodeBehindTheBalancerServes(t *testing.T) {
	const settleMs = 15_000
	for seed := range uint64(300) {
		r := rand.New(rand.NewPCG(seed, 0))
		nodes := playedSite(r)
		var changedMs int64
		for nowMs := int64(1000); nowMs < 400_000; nowMs += 1000 {
			if n := nodes[r.IntN(len(nodes))]; nowMs < 8000 || r.IntN(20) == 0 {
				n.running, n.startedMs, n.decider, n.said = !n.running, nowMs, Decider{}, nil
				if n.balanced { // spare nodes may come and go without any effect
					changedMs = nowMs
				}
			}
			for _, i := range r.Perm(len(nodes)) {
				if nodes[i].running {
					nodes[i].decide(r, nowMs, nodes)
				}
			}
			isFit := func(n *playedNode) bool { return n.running && n.balanced && !n.otherKey }
			if nowMs-changedMs < settleMs || !slices.ContainsFunc(nodes, isFit) {
				continue
			}
			if !slices.ContainsFunc(nodes, func(n *playedNode) bool { return isFit(n) && n.serves() }) {
				t.Fatalf("seed %d: nobody serves at %d ms", seed, nowMs)
			}
			if slices.ContainsFunc(nodes, func(n *playedNode) bool { return !isFit(n) && n.serves() }) {
				t.Fatalf("seed %d: a spare or wrong node competes at %d ms", seed, nowMs)
			}
		}
	}
}

// A stray node must not take the players from a cluster of two while that restarts one node.
func TestStrayNodeKeepsYielding(t *testing.T) {
	for name, c := range map[string]struct{ before, after Facts }{
		"a wrong --join": {
			Facts{Outsiders: []OtherNode{{Side: []string{"b", "c"}}}},
			Facts{Outsiders: []OtherNode{{Side: []string{"b"}}}},
		},
		"a wrong keyspace": {Facts{ForeignClusterSize: 2}, Facts{ForeignClusterSize: 1}},
	} {
		var d Decider
		var nowMs int64
		for i, f := range []Facts{c.after, c.before, c.after, {}} {
			f.Address = "a"
			for range 20 {
				nowMs += 1000
				f.NowMs = nowMs
				d.Decide(&f)
			}
			if yields := !d.last.Duties().Has(duty.TakePlayers); yields != (i == 1 || i == 2) {
				t.Errorf("%s, step %d: the node yields: %v", name, i, yields)
			}
		}
	}
}
