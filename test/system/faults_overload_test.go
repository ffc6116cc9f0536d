//go:build integration && unix

package system

import (
	"fmt"
	"time"

	"github.com/placed-board/placed/actors"
	"github.com/placed-board/placed/actors/shard"
	"github.com/placed-board/placed/board"
)

// overloadScenarios ask for more than the board can take.
var overloadScenarios = []scenario{{name: "overload", run: overload}}

// Sizes of an overload.
const (
	overloadUsers       = 200 // users of one shard who all place in one block
	overloadFor         = 15 * time.Second
	overloadSampleEvery = 50 * time.Millisecond // sampling interval
	residentMax         = 256 << 20             // bytes per node, even with stalled readers; about 60 MiB is usual
)

// sameShardUsers returns n user names that hash to the same shard.
func sameShardUsers(n int) []board.UserID {
	var names []board.UserID
	for i := 0; len(names) < n; i++ {
		if name := board.UserID(fmt.Sprintf("neighbour %d", i)); name.Shard() == 0 {
			names = append(names, name)
		}
	}
	return names
}

// overload sends more placements through one shard and block than a slow store can take, while some readers stall. Queues must stay
// bounded, excess placements must get "busy" without being recorded, and healthy readers must be served (I7).
func overload(tr *trial) {
	o, proxies := proxiedSetup(tr.t)
	o.flags = append(o.flags, "--width", "100", "--height", "100", "--cooldown", "0s")
	tr.beginOn(startCluster(tr.t, o), workload{users: overloadUsers, names: sameShardUsers(overloadUsers), mirrors: clusterNodes, area: board.Rect{Width: 100, Height: 100}, colours: 16})
	s := tr.storm
	healthy := s.mirrors

	slow := s.addSlowReaders(slowReaders * clusterNodes)
	endStall := tr.fault("%d readers on each node stop reading", slowReaders)
	slow.Stop()
	fillSockets(tr.t, tr.cluster.nodes...)

	endDelay := tr.fault("traffic to and from the store is delayed by %v, and %d users place in one block", storeSlowBy, overloadUsers)
	proxies.delay(storeSlowBy)
	busy, frames := s.recorder.answerCount(board.CodeBusy.String()), make([]uint64, len(healthy))
	for i, session := range healthy {
		frames[i] = session.Stats().Frames
	}
	tr.samplePending()
	if busy = s.recorder.answerCount(board.CodeBusy.String()) - busy; busy == 0 {
		tr.t.Error("no placement was refused as busy, so the board was not overloaded")
	}
	for i, session := range healthy {
		if got := session.Stats().Frames - frames[i]; got < uint64(overloadFor/time.Second) {
			s.violated("I7", "a reader got %d frames in %v while others were stalled", got, overloadFor)
		}
	}
	for _, n := range tr.cluster.nodes {
		m := n.metrics()
		resident := m["process_resident_memory_bytes"]
		tr.note("Node %d has %.0f MiB resident, and %v sessions that do not read.", tr.number(n), resident/(1<<20), m["placed_ws_lagging_sessions"])
		if resident == 0 || resident > residentMax {
			s.violated("I7", "node %d has %.0f bytes resident, at most %d are allowed", tr.number(n), resident, residentMax)
		}
	}
	tr.note("%d placements were answered busy.", busy)
	proxies.delay(0)
	endDelay()
	slow.Resume()
	endStall()
	tr.finish()
	tr.bounded = true
}

// samplePending samples the number of pending placements on each node, for overloadFor. It leaves out unreliable samples:
// those that took as long as actors.ShardCountTimeout, and all after shards have changed owners.
func (tr *trial) samplePending() {
	tr.t.Helper()
	views, peak, samples, unreliable := tr.viewChanges(), 0, 0, 0
	tick := time.NewTicker(overloadSampleEvery)
	defer tick.Stop()
	for end := time.Now().Add(overloadFor); time.Now().Before(end); <-tick.C {
		var round []int
		for _, n := range tr.cluster.nodes {
			start := time.Now()
			pending := n.status().OpenCharges
			if time.Since(start) < actors.ShardCountTimeout {
				round = append(round, pending)
			}
		}
		if tr.viewChanges() != views {
			round = nil
		}
		for _, pending := range round {
			peak = max(peak, pending)
		}
		samples += len(round)
		unreliable += len(tr.cluster.nodes) - len(round)
	}
	tr.note("At most %d placements were pending in %d samples; %d more were unreliable.", peak, samples, unreliable)
	if peak == 0 {
		tr.t.Error("no reliable sample saw a pending placement")
	}
	if peak > shard.BlockUnconfirmedMax {
		tr.storm.violated("I7", "%d placements of a shard were pending for one block, want at most %d", peak, shard.BlockUnconfirmedMax)
	}
}

// viewChanges counts how often nodes saw others come or go.
func (tr *trial) viewChanges() (changes float64) {
	for _, n := range tr.cluster.nodes {
		changes += n.metrics()["placed_cluster_view_changes_total"]
	}
	return changes
}
