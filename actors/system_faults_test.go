package actors

import (
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/placed-board/placed/actors/feed"
	"github.com/placed-board/placed/actors/internal/node"
	"github.com/placed-board/placed/actors/internal/router"
	"github.com/placed-board/placed/actors/region"
	"github.com/placed-board/placed/actors/shard"
	"github.com/placed-board/placed/actors/subscriber"
	"github.com/placed-board/placed/actors/user"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
	"github.com/placed-board/placed/wire"
)

func TestActorsReloadAfterAPanic(t *testing.T) {
	withNode(t, mem.New(), nil, func(n *testNode) {
		n.wantAccepted(n.place("alice", 1, 1, 3, 4))
		shard := board.UserID("alice").Shard()
		block := board.Point{X: 3, Y: 4}.Block()
		for _, crash := range []struct {
			kind string
			do   func()
		}{
			{"user", func() { n.router.ToUser("alice", user.SettingsChanged{}) }},
			{"shard", func() { n.router.ToShard(shard, router.GetUnfinished{}) }},
			{"region", func() { n.router.ToBlock(block, region.GetTile{}) }},
			{"feed", func() { n.router.ToFeed(feed.GetBody{}) }},
			{"subscriber", func() { n.router.ToSubscriber(0, subscriber.SessionOpened{Session: 1 << 40, Conn: brokenConn{}}) }},
		} {
			before := n.counter("placed_actor_restarts_total", crash.kind)
			crash.do()
			eventually(t, crash.kind+" restarts", func() bool {
				return n.counter("placed_actor_restarts_total", crash.kind) == before+1
			})
			// After the panics, cooldowns still hold and accepted placements are still known.
			var o board.PlaceOutcome
			eventually(t, "an answer", func() bool { // the reloaded shard answers busy until alice's placement is confirmed again
				o = n.place("alice", 0, 2, 5, 5)
				return o.Code != board.CodeBusy
			})
			n.want(o, board.VerdictRefused, board.CodeCooldown)
			n.wantAccepted(n.place("alice", 1, 1, 3, 4))
			n.wantAccepted(n.place("bob-"+crash.kind, 1, 1, 6, 6))
		}
	})
}

func TestUnknownOutcomesAreSentAgain(t *testing.T) {
	for name, outcome := range map[string]mem.Outcome{
		"applied": mem.UnknownApplied(), "not applied": mem.UnknownDropped(), "late": mem.AppliedLate(2), "conflict": mem.Conflict(nil),
	} {
		t.Run(name, func(t *testing.T) {
			st := mem.New()
			var calls atomic.Int32 // commits run in parallel
			withNode(t, st, nil, func(n *testNode) {
				st.SetScript(func(c mem.Call) mem.Outcome {
					if c.Op == mem.OpCommit {
						if calls.Add(1)%3 == 0 {
							return outcome
						}
					}
					return mem.Normal()
				})
				for i := range 30 {
					userID := fmt.Sprintf("user-%d", i)
					o := n.place(userID, 1, 7, i, i)
					for range 20 {
						if o.Verdict == board.VerdictAccepted {
							break
						}
						if o.Verdict == board.VerdictRefused && o.Code != board.CodeBusy && o.Code != board.CodeStore {
							t.Fatalf("user %d: got %+v, want no final refusal", i, o)
						}
						<-time.After(500 * time.Millisecond)
						o = n.place(userID, 1, 7, i, i)
					}
					n.wantAccepted(o)
				}
				st.SetScript(nil)
				if got := calls.Load(); got < 60 {
					t.Errorf("got %d commits, want at least 60", got)
				}
			})
		})
	}
}

func TestFullDiskRefusesOnlyNewPlacements(t *testing.T) {
	data := mem.NewData()
	withNode(t, mem.NewShared(data), noCooldown, func(n *testNode) {
		n.wantAccepted(n.place("alice", 1, 1, 1, 1))
		data.SetHealth(store.Health{FreeBytes: 1 << 20, LowSpace: true})
		eventually(t, "not ready", func() bool { return !n.Readiness().Ready })
		n.want(n.place("alice", 2, 2, 1, 1), board.VerdictRefused, board.CodeStore)
		if reasons := strings.Join(n.Readiness().Reasons, " "); !strings.Contains(reasons, "1 MiB") {
			t.Errorf("reasons = %q, want the free space", reasons)
		}
		data.SetHealth(store.Health{FreeBytes: 1 << 40})
		eventually(t, "ready", func() bool { return n.Readiness().Ready })
		n.wantAccepted(n.place("alice", 2, 2, 1, 1))
	})
}

func TestClockJumps(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		clock := &jumpingClock{SystemClock: *node.NewSystemClock()}
		n := start(t, mem.New(), func(c *Config) { c.Clock = clock })
		n.wantAccepted(n.place("alice", 1, 1, 1, 1))
		clock.shift(10 * 60_000) // ahead: nothing is sealed until it has stayed there
		n.want(n.place("bob", 1, 1, 1, 1), board.VerdictRefused, board.CodeClock)
		if n.Readiness().Ready {
			t.Error("ready with a clock that is not trusted")
		}
		<-time.After(node.ClockSettleMs * time.Millisecond)
		eventually(t, "trusted again", func() bool { return n.Readiness().Ready })
		n.wantAccepted(n.place("bob", 1, 2, 1, 1))
		clock.shift(-30 * 60_000) // back: cooldowns stretch, never shrink
		n.want(n.place("bob", 2, 3, 1, 1), board.VerdictRefused, board.CodeCooldown)
		<-time.After(2 * time.Minute)
		n.want(n.place("bob", 2, 3, 1, 1), board.VerdictRefused, board.CodeCooldown)
		n.verifyAndStop()
	})
}

// If the region size changes while a node starts, the new regions must load the blocks that the old ones had not loaded yet. Otherwise the
// node would never become ready.
func TestRegionSizeChangesWhileBlocksLoad(t *testing.T) {
	st := mem.New()
	synctest.Test(t, func(t *testing.T) {
		n := start(t, st, nil)
		n.wantAccepted(n.place("alice", 1, 1, 3, 4))
		<-time.After(2 * shard.RemovalDelayMs * time.Millisecond) // a placement that is still in the outbox would load its block
		n.verifyAndStop()
		st.SetScript(func(c mem.Call) mem.Outcome {
			if c.Partition.Class == store.ClassBlock {
				return mem.Fail(errors.New("away"))
			}
			return mem.Normal()
		})
		n = newNode(t, st, nil)
		synctest.Wait()
		n.change(func(s *board.Settings) { s.RegionSize = 200 })
		synctest.Wait()
		st.SetScript(nil)
		eventually(t, "the board is loaded", n.Loaded)
		n.verifyAndStop()
	})
}

func TestBoardSurvivesARestart(t *testing.T) {
	st := mem.New()
	synctest.Test(t, func(t *testing.T) {
		n := start(t, st, noCooldown)
		for i := range 300 {
			n.wantAccepted(n.place(fmt.Sprintf("user-%d", i%7), uint64(i/7+1), uint64(i), i, 299-i))
		}
		<-time.After(time.Second)
		before, _ := n.BoardBody()
		n.verifyAndStop()
		again := start(t, st, nil)
		after, _ := again.BoardBody()
		x, errX := wire.DecodeBoard(before)
		y, errY := wire.DecodeBoard(after)
		if errX != nil || errY != nil || len(x.Chunks) == 0 || len(x.Chunks) != len(y.Chunks) {
			t.Fatalf("bodies: %v %v, %d and %d chunks", errX, errY, len(x.Chunks), len(y.Chunks))
		}
		for i := range x.Chunks {
			if x.Chunks[i].Sequence != y.Chunks[i].Sequence || string(x.Chunks[i].Image) != string(y.Chunks[i].Image) {
				t.Errorf("chunk %d differs after a restart", x.Chunks[i].Chunk)
			}
		}
		again.verifyAndStop()
	})
}
