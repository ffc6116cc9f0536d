package actors

import (
	"context"
	"slices"

	"github.com/placed-board/placed/actors/internal/membership"
	"github.com/placed-board/placed/actors/user"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/cluster"
)

// Contested seeds: nodes with different clocks keep taking the shards from each other, while users place as fast as they can.
//
// Two things can go wrong only within a fraction of a second after a shard has moved. A faster clock may end a cooldown early (I1), and an
// outdated owner may refuse a retry because of the previous cooldown (I3). Among random faults, users place too rarely to hit that moment.

const (
	// simContestedEvery makes every tenth seed a contested one.
	simContestedEvery = 10
	// simClockErrorMs is how far a delayed probe may distort the reading of a clock. It is too little to move one of simSkewsMs across a limit
	// of the clock rule.
	simClockErrorMs = 20
)

// simSkewsMs lists how far the clocks are ahead in contested seeds. They never change during the faults.
var simSkewsMs = [][]int64{
	{-200, 0, 200}, // too far from each other, although each is close enough to the median
	{-200, 0, 0, 200},
	{0, 0, 400, 400},
	{0, 0, 400}, // one is wrong
	{0, 0, 200}, // all may serve
	{0, 400},    // two nodes cannot tell whose clock is wrong
}

// drawContestedScenario draws a contested seed. Its few other faults keep some nodes from comparing their clocks.
func (w *world) drawContestedScenario() scenario {
	skewsMs := simSkewsMs[w.rand.IntN(len(simSkewsMs))]
	return scenario{
		nodes: len(skewsMs), skewsMs: skewsMs, users: 8, steps: 700, slotsMax: 4, subscribers: 1, speed: 100,
		claim: 0.1, status: 0.1, noTurn: 0.5, retryAccepted: 0.8,
		lose: 0.02 * w.rand.Float64(), cut: 0.001 * w.rand.Float64(), crashNode: 0.001 * w.rand.Float64(),
	}
}

// claimAll makes a node believe that no other one serves, so that it owns everything. The others' states vary, because each new view makes
// the node try again for the shards that it has lost.
func (w *world) claimAll(n *simNode) {
	members := slices.Clone(n.view.Members)
	for i := range members {
		members[i].State = []cluster.State{cluster.Joining, cluster.Draining}[w.rand.IntN(2)]
	}
	n.setView(members)
}

// knowsAllClocks reports whether the node has a recent and accurate reading of every other clock, and so can tell if its own is wrong.
func (n *simNode) knowsAllClocks() bool {
	known := 0
	for _, m := range n.sys.Operator.Cluster(context.Background()).Members {
		trueSkewMs := n.w.byAddress(m.Address).skewMs - n.skewMs
		if m.Heard && max(trueSkewMs-m.SkewMs, m.SkewMs-trueSkewMs) <= simClockErrorMs {
			known++
		}
	}
	n.sys.peers.Each(func(_ string, peer *membership.PeerStatus) {
		if !peer.ClockMeasured() {
			known = 0
		}
	})
	return known >= 3 && known == len(n.w.nodes)
}

// sealing describes the moment at which a node sealed a commit.
type sealing struct {
	trueMs         int64
	skewMs         int64
	comparedClocks bool
}

// trueCooldown checks I1 in true time; the other checks trust the times that the nodes write. It needs clocks that never change.
// A cooldown is exact between nodes that have compared their clocks. Otherwise it may end early by what their difference exceeds the limit.
func (k *checker) trueCooldown(userID board.UserID, period []recordedTurn, wantMs int64) {
	w := k.w
	if w.scenario.skewsMs == nil || w.quiet {
		return
	}
	for i := 1; i < len(period); i++ {
		if before, now := period[i-1].sealing, period[i].sealing; !before.comparedClocks || !now.comparedClocks {
			wantMs -= max(0, now.skewMs-before.skewMs-user.MaxClockSkewMs)
		}
	}
	if gotMs := period[len(period)-1].sealing.trueMs - period[0].sealing.trueMs; gotMs < wantMs {
		w.fail("I1", "%s placed %d tiles in %d ms of true time, want at least %d; the clocks are off by %v", userID, len(period), gotMs, wantMs, w.scenario.skewsMs)
	}
}
