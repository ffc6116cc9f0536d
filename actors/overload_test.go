package actors

import (
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/duty"
	"github.com/placed-board/placed/internal/player"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
	"github.com/placed-board/placed/wire"
)

// These tests check I11 in virtual time. The fault table in test/system checks it with real processes.

func (n *testNode) scriptStore(script mem.Script) {
	n.node.Store.(interface{ SetScript(mem.Script) }).SetScript(script)
}

func isMessage[M wire.ServerMessage](m wire.ServerMessage) bool {
	_, ok := m.(M)
	return ok
}

// A stranger must get no tile of a board that has become private, although the node is slow to learn of that.
func TestLateNodeChecksAccessBeforeItsNextFrame(t *testing.T) {
	onThreeMachines(t, func(t *testing.T, all *machines) {
		var viewer recordingConn
		all.c.node.Receive(all.c.node.Connect(&viewer, player.Session{}), &wire.Subscribe{Whole: true})
		var checks atomic.Int64
		all.c.node.SetAccessCheck(func() {
			<-time.After(time.Second)
			if checks.Add(1); viewer.has(isMessage[*wire.Frame]) {
				t.Error("the viewer got tiles before the check of access had ended")
			}
		})
		all.c.node.scriptStore(func(call mem.Call) mem.Outcome {
			if call.Partition == store.Settings() {
				return mem.Normal().After(8 * time.Second)
			}
			return mem.Normal()
		})
		all.a.node.change(func(s *board.Settings) { s.Private = true })
		for i := range 30 {
			go all.a.node.place(fmt.Sprint("user", i), 0, 1, i*10, i*70%300)
		}
		<-time.After(time.Second)
		if all.c.node.AwaitCurrent(t.Context(), duty.ShowTiles) || !all.b.node.AwaitCurrent(t.Context(), duty.ShowTiles) {
			t.Error("want only the late node to refuse requests")
		}
		all.c.wantWithout(duty.ShowTiles | duty.ShowRecords)
		all.a.wantFaults()

		eventually(t, "the settings arrive", func() bool { return all.c.node.Settings().Private })
		all.c.wantWithout(duty.ShowTiles | duty.ShowRecords)
		if !all.c.node.AwaitCurrent(t.Context(), duty.ShowRecords) {
			t.Error("a sign-in is refused, although the node has the settings and is about to resume")
		}

		all.wantHealthyAfter(10 * time.Second)
		if checks.Load() != 1 || !viewer.has(isMessage[*wire.Frame]) {
			t.Errorf("after %d checks, the viewer has tiles: %v", checks.Load(), viewer.has(isMessage[*wire.Frame]))
		}
	})
}

// A guest list shuts anonymous viewers out of a private board, so they must not get the next frame.
func TestFeedChecksAccessWhenItsAudienceShrinks(t *testing.T) {
	onThreeMachines(t, func(t *testing.T, all *machines) {
		var checks atomic.Int64
		all.c.node.SetAccessCheck(func() { checks.Add(1) })
		for i, step := range []struct {
			private, guestList bool
			wantChecks         int64
		}{{false, true, 0}, {true, false, 1}, {true, true, 2}} {
			all.c.node.change(func(s *board.Settings) { s.Private, s.InvitesOnly = step.private, step.guestList })
			all.c.node.place(fmt.Sprint("user", i), 0, 1, i, 0)
			all.wantHealthyAfter(time.Second)
			if checks.Load() != step.wantChecks {
				t.Errorf("%+v: got %d checks", step, checks.Load())
			}
		}
	})
}

func TestStoreThatIsSlowForAllMovesNothing(t *testing.T) {
	for _, latencyMs := range []int64{700, 2900} {
		onThreeMachines(t, func(_ *testing.T, all *machines) {
			for _, latencyMs := range []int64{latencyMs, 0} {
				for _, m := range []*machine{all.a, all.b, all.c} {
					m.latencyMs.Store(latencyMs)
					all.wantHealthyAfter(time.Second)
				}
				for range 40 {
					all.wantHealthyAfter(500 * time.Millisecond)
				}
			}
		})
	}
}

// Work for the shards and blocks that stay would make every node late whenever one node stops.
func TestNewViewCostsWorkOnlyForWhatMoves(t *testing.T) {
	onThreeMachines(t, func(t *testing.T, all *machines) {
		a := all.a.node
		kept := map[store.Partition]bool{}
		for i := range 9 {
			at := board.Point{X: i % 3 * 100, Y: i / 3 * 100}
			a.wantAccepted(a.place(fmt.Sprint("user", i), 0, 1, at.X, at.Y))
			kept[store.Block(at.Block())] = a.router.OwnsBlock(at.Block())
		}
		for shard := range board.Shards {
			kept[store.Shard(shard)] = a.router.OwnsShard(shard)
		}
		<-time.After(10 * time.Minute) // the regular checks are rare by now
		var calls atomic.Int64
		a.scriptStore(func(call mem.Call) mem.Outcome {
			if kept[call.Partition] {
				calls.Add(1)
			}
			return mem.Normal()
		})
		all.c.leave()
		<-time.After(time.Second)
		if calls.Load() > 4 { // a few regular checks may fall due
			t.Errorf("the shards and blocks that did not move made %d calls", calls.Load())
		}
	})
}

// A session repeats its registration while it waits. That must not add to the reads that it waits for.
func TestWaitingSessionCostsOneRead(t *testing.T) {
	withNode(t, mem.New(), nil, func(n *testNode) {
		var reads atomic.Int64
		n.scriptStore(func(call mem.Call) mem.Outcome {
			if call.Op != mem.OpRow {
				return mem.Normal()
			}
			reads.Add(1)
			return mem.Normal().After(25 * time.Second)
		})
		var conn recordingConn
		n.Connect(&conn, player.Session{User: "ann"})
		eventually(t, "the status", func() bool { return conn.has(isMessage[*wire.Me]) })
		if reads.Load() != 1 {
			t.Errorf("got %d reads, want 1", reads.Load())
		}
	})
}
