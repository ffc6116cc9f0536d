//go:build unix

package system_test

import (
	"fmt"
	"time"

	"github.com/placed-board/placed/actors"
	"github.com/placed-board/placed/actors/user"
	"github.com/placed-board/placed/board"
)

// overloadScenarios ask for more than the board can take.
var overloadScenarios = []scenario{{name: "overload", run: overload}}

// Sizes of an overload.
const (
	overloadUsers       = 200 // users of one shard who all place in one block
	overloadFor         = 15 * time.Second
	overloadSampleEvery = 50 * time.Millisecond // sampling interval
	overloadTries       = 3                     // attempts to sample while no shard changes owners
	residentMax         = 256 << 20             // bytes per node, even with stalled readers; about 60 MiB is usual
)

// neighbours returns n user names that hash to the same shard.
func neighbours(n int) []board.UserID {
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
func overload(f *trial) {
	o, proxies := proxiedSetup(f.t)
	o.flags = append(o.flags, "--width", "100", "--height", "100", "--cooldown", "0s")
	f.use(startCluster(f.t, o), workload{users: overloadUsers, names: neighbours(overloadUsers), mirrors: clusterNodes, area: board.Rect{Width: 100, Height: 100}, colours: 16})
	s := f.s
	healthy := s.mirrors

	slow := s.addSlowReaders(slowReaders * clusterNodes)
	readersOver := f.fault("%d readers on each node stop reading", slowReaders)
	slow.Stop()
	fillSockets(f.t, f.c.list...)

	storeOver := f.fault("traffic to and from the store is delayed by %v, and %d users place in one block", storeSlowBy, overloadUsers)
	proxies.delay(storeSlowBy)
	busy, frames := s.ledger.answered(board.CodeBusy.String()), make([]uint64, len(healthy))
	for i, session := range healthy {
		frames[i] = session.Stats().Frames
	}
	f.samplePending()
	if busy = s.ledger.answered(board.CodeBusy.String()) - busy; busy == 0 {
		f.t.Error("no placement was refused as busy, so the board was not overloaded")
	}
	for i, session := range healthy {
		if got := session.Stats().Frames - frames[i]; got < uint64(overloadFor/time.Second) {
			s.violated("I7", "a reader got %d frames in %v while others were stalled", got, overloadFor)
		}
	}
	for _, n := range f.c.list {
		m := n.metrics()
		resident := m["process_resident_memory_bytes"]
		f.note("Node %d has %.0f MiB resident, and %v sessions that do not read.", f.number(n), resident/(1<<20), m["placed_ws_lagging_sessions"])
		if resident == 0 || resident > residentMax {
			s.violated("I7", "node %d has %.0f bytes resident, at most %d are allowed", f.number(n), resident, residentMax)
		}
	}
	f.note("%d placements were answered busy.", busy)
	proxies.delay(0)
	storeOver()
	slow.Resume()
	readersOver()
	f.finish()
	f.bounded = true
}

// samplePending samples the number of pending placements on each node. A sample is unreliable if a shard changes owners or does not answer
// within actors.OpenWait.
func (f *trial) samplePending() {
	f.t.Helper()
	for range overloadTries {
		views, most, looks, late := f.viewChanges(), 0, 0, 0
		tick := time.NewTicker(overloadSampleEvery)
		for end := time.Now().Add(overloadFor); time.Now().Before(end); <-tick.C {
			for _, n := range f.c.list {
				asked := time.Now()
				open := n.status().OpenCharges
				if time.Since(asked) >= actors.OpenWait {
					late++
					continue
				}
				looks++
				most = max(most, open)
			}
		}
		tick.Stop()
		f.note("At most %d placements were pending in %d samples; %d more took too long.", most, looks, late)
		if looks == 0 || f.viewChanges() != views {
			continue
		}
		if most > user.ShardBlockUnconfirmedMax {
			f.s.violated("I7", "%d placements of a shard were pending for one block, want at most %d", most, user.ShardBlockUnconfirmedMax)
		}
		return
	}
	f.t.Errorf("the owners of shards changed in each of %d tries, or no node answered", overloadTries)
}

// viewChanges counts how often nodes saw others come or go.
func (f *trial) viewChanges() (changes float64) {
	for _, n := range f.c.list {
		changes += n.metrics()["placed_cluster_view_changes_total"]
	}
	return changes
}
