package actors

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/placed-board/placed/actors/shard"
	"github.com/placed-board/placed/actors/user"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/player"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
	"github.com/placed-board/placed/wire"
)

func TestThrottleIsExactForHours(t *testing.T) {
	withNode(t, mem.New(), nil, func(n *testNode) {
		const users, hours = 20, 1
		var group sync.WaitGroup
		accepted := make([]int, users)
		for u := range users {
			group.Go(func() {
				name := fmt.Sprintf("user-%d", u)
				end := time.Now().Add(hours * time.Hour)
				for nonce := uint64(1); time.Now().Before(end); nonce++ {
					o := n.place(name, 0, nonce, (u*13+int(nonce))%300, u)
					switch o.Verdict {
					case board.VerdictAccepted:
						accepted[u]++
						if early := n.place(name, 0, 1<<40+nonce, 1, 1); early.Code != board.CodeCooldown {
							t.Errorf("right after an acceptance: got %+v, want a cooldown", early)
						}
					default:
						t.Errorf("user %d: got %+v, want accepted", u, o)
					}
					<-time.After(time.Duration(o.WaitMs-1) * time.Millisecond)
					if early := n.place(name, 0, 1<<41+nonce, 1, 1); early.Code != board.CodeCooldown || early.WaitMs != 1 {
						t.Errorf("one millisecond early: got %+v, want a cooldown of 1 ms", early)
					}
					<-time.After(time.Millisecond)
				}
			})
		}
		group.Wait()
		for u, got := range accepted {
			if want := hours * 60; got < want-1 || got > want+1 {
				t.Errorf("user %d placed %d tiles in %d h, want %d", u, got, hours, want)
			}
		}
	})
}

func TestParallelSubmitsGiveOnePlacement(t *testing.T) {
	withNode(t, mem.New(), nil, func(n *testNode) {
		var group sync.WaitGroup
		var mu sync.Mutex
		counts := map[string]int{}
		for i := range 50 {
			group.Go(func() {
				o := n.place("alice", 1, uint64(100+i%5), i, i)
				mu.Lock()
				defer mu.Unlock()
				counts[o.Verdict.String()+" "+o.Code.String()]++
			})
		}
		group.Wait()
		// The ten copies with the winning nonce get the same answer. The others are superseded or told to wait.
		if counts["accepted ok"] > 10 || counts["accepted ok"] < 1 {
			t.Errorf("answers = %v, want 1 to 10 accepted", counts)
		}
		if o := n.place("alice", 0, 999, 0, 0); o.Code != board.CodeCooldown || o.NextTurn != 2 {
			t.Errorf("afterwards: %+v, want the second turn", o)
		}
	})
}

func TestRetriesGetTheSameAnswer(t *testing.T) {
	withNode(t, mem.New(), nil, func(n *testNode) {
		first := n.wantAccepted(n.place("alice", 1, 11, 3, 4))
		again := n.wantAccepted(n.place("alice", 1, 11, 3, 4))
		if again.Chunk != first.Chunk || again.Sequence != first.Sequence {
			t.Errorf("the first answer %+v differs from the retry's %+v", first, again)
		}
		n.want(n.place("alice", 1, 12, 3, 4), board.VerdictRefused, board.CodeSuperseded)
		n.want(n.place("alice", 7, 13, 3, 4), board.VerdictRefused, board.CodeTurn)
		<-time.After(2 * time.Minute) // the actor of the user is gone by then
		again = n.wantAccepted(n.place("alice", 1, 11, 3, 4))
		if again.Sequence != first.Sequence {
			t.Errorf("after a while: %+v, want sequence %d", again, first.Sequence)
		}
		n.wantAccepted(n.place("alice", 2, 14, 3, 4))
		n.want(n.place("alice", 1, 11, 3, 4), board.VerdictRefused, board.CodeSuperseded)
	})
}

const untilActorsStop = (userIdleMs + idleSweepMs + idleTickMs) * time.Millisecond

func TestIdleUsersAreStopped(t *testing.T) {
	withNode(t, mem.New(), nil, func(n *testNode) {
		for i := range 100 {
			n.wantAccepted(n.place(fmt.Sprintf("user-%d", i), 1, 1, i, i))
		}
		<-time.After(untilActorsStop)
		if got := n.node.Users.Load(); got != 0 {
			t.Fatalf("%d user actors during the cooldown, want 0", got)
		}
		n.wantAccepted(n.place("user-3", 1, 1, 3, 3))
		early := n.want(n.place("user-4", 2, 2, 0, 0), board.VerdictRefused, board.CodeCooldown)
		if want := (time.Minute - untilActorsStop).Milliseconds(); early.WaitMs != want {
			t.Errorf("a user who comes too early has to wait %d ms, want %d", early.WaitMs, want)
		}
		o := n.want(n.place("user-5", 1, 99, 0, 0), board.VerdictRefused, board.CodeSuperseded)
		if o.NextTurn != 2 {
			t.Errorf("a user that came back has next turn %d, want 2", o.NextTurn)
		}
	})
}

// A single server keeps a player's row from their session to their placement, and frees it when they leave.
func TestSessionAndPlacementShareOneRead(t *testing.T) {
	st := mem.New()
	counted := &rowCounter{Store: st, key: "alice"}
	withNode(t, st, func(c *Config) { c.Store = counted }, func(n *testNode) {
		for turn := uint64(1); turn <= 3; turn++ {
			counted.reads.Store(0)
			id := n.Connect(&recordingConn{}, player.Session{User: "alice", Name: "alice"})
			<-time.After(time.Second)
			n.wantAccepted(n.place("alice", turn, turn, 3, 4))
			if got := counted.reads.Load(); got != 1 {
				t.Errorf("turn %d: %d reads, want 1", turn, got)
			}
			<-time.After(untilActorsStop)
			n.want(n.place("alice", turn+1, 9, 3, 4), board.VerdictRefused, board.CodeCooldown)
			if turn == 2 { // this time, the actor stops before the session ends
				<-time.After(untilActorsStop)
			}
			n.Disconnect(id)
			<-time.After(time.Minute)
		}
	})
}

// Most players keep the page open between their turns. Their next placement needs no read, but a refusal does:
// another owner may have accepted that placement (I3).
func TestWaitingPlayerPlacesWithoutARead(t *testing.T) {
	st := mem.NewShared(mem.NewData())
	counted := &rowCounter{Store: st, key: "alice"}
	change := func(c *Config) { c.Store, c.Node.Shared, c.Board.CooldownMs = counted, true, 20_000 }
	withNode(t, st, change, func(n *testNode) {
		readsAfter := func(wait time.Duration, place func()) int64 {
			<-time.After(wait)
			if n.node.Users.Load() != 0 {
				t.Error("the user's actor still runs")
			}
			counted.reads.Store(0)
			place()
			return counted.reads.Load()
		}
		n.Connect(&recordingConn{}, player.Session{User: "alice", Name: "alice"})
		n.wantAccepted(n.place("alice", 1, 1, 3, 4))
		accepted := readsAfter(21*time.Second, func() { n.wantAccepted(n.place("alice", 2, 2, 3, 4)) })
		refused := readsAfter(untilActorsStop, func() {
			n.want(n.place("alice", 3, 3, 3, 4), board.VerdictRefused, board.CodeCooldown)
		})
		if accepted != 0 || refused != 1 {
			t.Errorf("%d reads for a placement and %d for a refusal, want 0 and 1", accepted, refused)
		}
	})
}

// rowCounter counts the reads of one row.
type rowCounter struct {
	store.Store
	key   string
	reads atomic.Int64
}

func (c *rowCounter) Row(ctx context.Context, p store.Partition, key string) ([]byte, error) {
	if key == c.key {
		c.reads.Add(1)
	}
	return c.Store.Row(ctx, p, key)
}

// Without a new status, the page would count down the old cooldown.
func TestWaitingUsersWithoutActorsHearOfNewSettings(t *testing.T) {
	withNode(t, mem.New(), nil, func(n *testNode) {
		stayed, returned := &recordingConn{}, &recordingConn{}
		n.Connect(stayed, player.Session{User: "alice", Name: "alice"})
		n.wantAccepted(n.place("alice", 1, 1, 3, 4))
		n.wantAccepted(n.place("bob", 1, 1, 3, 5))
		<-time.After(untilActorsStop)
		n.Connect(returned, player.Session{User: "bob", Name: "bob"})
		synctest.Wait()
		n.router.ReloadOwned() // the shards read the rows again
		<-time.After(time.Second)
		n.change(func(s *board.Settings) { s.CooldownMs = 1000 })
		for _, conn := range []*recordingConn{stayed, returned} {
			eventually(t, "the session hears that its wait is over", func() bool {
				return conn.has(func(m wire.ServerMessage) bool { me, ok := m.(*wire.Me); return ok && me.Turn == 2 && me.WaitMs == 0 })
			})
		}
		if got := n.node.Users.Load(); got != 0 {
			t.Errorf("%d user actors, want 0", got)
		}
	})
}

// A shard tells its users of new settings only after it has committed them. An actor may be stopped in between.
func TestUserStoppedDuringAChangeHearsOfNewSettings(t *testing.T) {
	st := mem.New()
	withNode(t, st, nil, func(n *testNode) {
		conn := &recordingConn{}
		n.Connect(conn, player.Session{User: "alice", Name: "alice"})
		n.wantAccepted(n.place("alice", 1, 1, 3, 4))
		<-time.After(userIdleMs*time.Millisecond - time.Second)
		st.SetScript(func(c mem.Call) mem.Outcome {
			if c.Op == mem.OpCommit && c.Partition == store.Shard(board.UserID("alice").Shard()) {
				return mem.UnknownDropped()
			}
			return mem.Normal()
		})
		n.change(func(s *board.Settings) { s.CooldownMs = 0 })
		eventually(t, "the idle user's actor is stopped", func() bool { return n.node.Users.Load() == 0 })
		st.SetScript(nil)
		eventually(t, "the session hears that the wait is over", func() bool {
			return conn.has(func(m wire.ServerMessage) bool { me, ok := m.(*wire.Me); return ok && me.Turn == 2 && me.WaitMs == 0 })
		})
	})
}

// hangingRows is a store whose reads of rows wait for a channel.
type hangingRows struct {
	store.Store
	until chan struct{}
	begun *atomic.Int64 // counts the reads
}

func (h hangingRows) Row(ctx context.Context, p store.Partition, key string) ([]byte, error) {
	h.begun.Add(1)
	<-h.until
	return h.Store.Row(ctx, p, key)
}

// While the store hangs, people who keep reconnecting must not fill the node's memory with reads (I7).
func TestReadsForNewSessionsAreBounded(t *testing.T) {
	var hanging hangingRows
	withNode(t, mem.New(), func(c *Config) {
		hanging = hangingRows{c.Store, make(chan struct{}), new(atomic.Int64)}
		c.Store = hanging
	}, func(n *testNode) {
		for n.store.QueuedSessionReads() < parkedReadsMax {
			n.store.ReadRowForSession(n.router.Local.Feed, 0, "bob", func(shard.RowRead) any { return struct{}{} }) // the feed ignores the result
			// A request that starts takes its reads out of the queue.
			synctest.Wait()
		}
		synctest.Wait()
		before := hanging.begun.Load()
		for range 10 {
			id := n.Connect(&recordingConn{}, player.Session{User: "alice", Name: "alice"})
			synctest.Wait()
			n.Disconnect(id)
		}
		// The user's actor reads, and does not wait behind the sessions. So a crowd that reconnects delays no placement.
		if queued, begun := n.store.QueuedSessionReads()-parkedReadsMax, hanging.begun.Load()-before; queued != 0 || begun != 1 {
			t.Errorf("ten sessions of one user have queued %d reads and begun %d, want 0 and 1", queued, begun)
		}
		close(hanging.until)
	})
}

// When placements come faster than rows can be read, the excess is refused at once and costs no turn (I7).
// Everybody aims at one tile.
func TestOverloadIsRefusedAtOnce(t *testing.T) {
	const players = actorReadsMax + 1000
	var hanging hangingRows
	withNode(t, mem.New(), func(c *Config) {
		hanging = hangingRows{c.Store, make(chan struct{}), new(atomic.Int64)}
		c.Store = hanging
	}, func(n *testNode) {
		var placing sync.WaitGroup
		for i := range players {
			placing.Go(func() {
				if o := n.place(fmt.Sprint("user-", i), 1, 1, 3, 4); o.Verdict != board.VerdictAccepted && o.Code != board.CodeBusy {
					t.Errorf("got %+v, want accepted or busy", o)
				}
			})
		}
		synctest.Wait()
		n.want(n.place("late", 1, 1, 3, 4), board.VerdictRefused, board.CodeBusy)
		close(hanging.until)
		placing.Wait()
		n.wantAccepted(n.place("late", 1, 1, 3, 4))
	})
}

func TestIdleUsersKeepTheirSessions(t *testing.T) {
	withNode(t, mem.New(), func(c *Config) { c.Board.CooldownMs = 1000 }, func(n *testNode) {
		conn := &recordingConn{}
		id := n.Connect(conn, player.Session{User: "alice", Name: "alice"})
		other := n.Connect(&recordingConn{}, player.Session{User: "alice", Name: "alice"})
		eventually(t, "the session receives its turn", func() bool {
			return conn.has(func(m wire.ServerMessage) bool { me, ok := m.(*wire.Me); return ok && me.Turn == 1 })
		})
		eventually(t, "the idle user's actor is stopped", func() bool { return n.node.Users.Load() == 0 })
		n.Disconnect(other) // while there is no actor
		n.wantAccepted(n.place("alice", 1, 5, 3, 4))
		eventually(t, "the session receives the placement", func() bool {
			return conn.has(func(m wire.ServerMessage) bool { p, ok := m.(*wire.Placed); return ok && p.Nonce == 5 })
		})
		n.router.ToUser("alice", user.SettingsChanged{}) // panics: no rules
		eventually(t, "the user restarts", func() bool { return n.counter("placed_actor_restarts_total", "user") == 1 })
		<-time.After(time.Minute)
		n.wantAccepted(n.place("alice", 2, 6, 3, 4))
		eventually(t, "the session is registered again after a panic", func() bool {
			return conn.has(func(m wire.ServerMessage) bool { p, ok := m.(*wire.Placed); return ok && p.Nonce == 6 })
		})
		n.Disconnect(id)
		eventually(t, "nobody is left", func() bool { return n.node.Users.Load() == 0 && n.Online() == 0 })
	})
}

func TestRegionSizeChangesUnderLoad(t *testing.T) {
	withNode(t, mem.New(), func(c *Config) { c.Board.CooldownMs = 1000 }, func(n *testNode) {
		stop := make(chan struct{})
		var group sync.WaitGroup
		var worst time.Duration
		var mu sync.Mutex
		for u := range 30 {
			group.Go(func() {
				name := fmt.Sprintf("user-%d", u)
				for turn := uint64(1); ; turn++ {
					begun := time.Now()
					o := n.place(name, turn, turn, int(turn*37+uint64(u)*11)%300, u*10)
					if o.Verdict != board.VerdictAccepted {
						t.Errorf("user %d turn %d: got %+v, want accepted", u, turn, o)
						return
					}
					mu.Lock()
					worst = max(worst, time.Since(begun))
					mu.Unlock()
					select {
					case <-stop:
						return
					case <-time.After(time.Duration(o.WaitMs) * time.Millisecond):
					}
				}
			})
		}
		for _, size := range []int{200, 300, 1000, 100, 500, 100} {
			<-time.After(3 * time.Second)
			n.change(func(s *board.Settings) { s.RegionSize = size })
			eventually(t, "old regions are gone", func() bool {
				for id := range n.router.AllRegions() {
					if id.Width != size {
						return false
					}
				}
				return n.Status(n.t.Context()).InForce
			})
		}
		close(stop)
		group.Wait()
		if worst > time.Second {
			t.Errorf("a placement took %v across a change of the region size, want at most 1 s", worst)
		}
	})
}

func TestSettingsApplyFromTheNextCommit(t *testing.T) {
	withNode(t, mem.New(), nil, func(n *testNode) {
		n.wantAccepted(n.place("alice", 1, 1, 250, 250))
		change := func(do func(*board.Settings)) {
			n.change(do)
			eventually(t, "active", func() bool { return n.Status(n.t.Context()).InForce })
		}
		change(func(s *board.Settings) { s.CooldownMs = 24 * 3600 * 1000 })
		<-time.After(time.Minute) // a longer cooldown does not extend a running one
		n.wantAccepted(n.place("alice", 2, 2, 250, 250))
		n.want(n.place("alice", 3, 3, 250, 250), board.VerdictRefused, board.CodeCooldown)
		change(func(s *board.Settings) { s.CooldownMs = 1000 })
		<-time.After(time.Second) // a shorter one shortens it
		n.wantAccepted(n.place("alice", 3, 3, 250, 250))
		change(func(s *board.Settings) { s.Frozen = true })
		eventually(t, "frozen fully", func() bool { return n.Status(n.t.Context()).FrozenFully })
		n.want(n.place("bob", 1, 1, 0, 0), board.VerdictRefused, board.CodeFrozen)
		change(func(s *board.Settings) { s.Frozen, s.Width = false, 200 })
		n.want(n.place("bob", 1, 1, 250, 250), board.VerdictRefused, board.CodeBounds)
		change(func(s *board.Settings) { s.Width = 300 })
		details, err := n.Tile(n.t.Context(), board.Point{X: 250, Y: 250})
		if err != nil || details.User != "alice" || details.Colour != 5 {
			t.Errorf("a tile outside a shrunk board did not come back: %+v, %v", details, err)
		}
		if _, err := n.ChangeSettings(n.t.Context(), 1, n.Settings().Settings, "test", ""); err != board.ErrConflict {
			t.Errorf("a change on an old version: got %v, want ErrConflict", err)
		}
	})
}

func TestABanDoesNotCountAsAPlacement(t *testing.T) {
	withNode(t, mem.New(), noCooldown, func(n *testNode) {
		n.wantAccepted(n.place("alice", 1, 1, 1, 1))
		if err := n.Ban(n.t.Context(), board.Ban{User: "bob", UntilMs: board.BannedForever, By: "op"}); err != nil {
			t.Fatal(err)
		}
		metric, traffic := n.counter("placed_placements_total", "accepted"), n.TakeTraffic().Accepted
		if metric != 1 || traffic != 1 {
			t.Errorf("got %v placements in the metric and %v in the traffic, want only alice's in both", metric, traffic)
		}
	})
}

func TestBanStopsOnlyNewPlacements(t *testing.T) {
	withNode(t, mem.New(), noCooldown, func(n *testNode) {
		n.wantAccepted(n.place("alice", 1, 1, 1, 1))
		if err := n.Ban(n.t.Context(), board.Ban{User: "alice", UntilMs: board.BannedForever, By: "op", Why: "spam", Reason: "No advertising, please."}); err != nil {
			t.Fatal(err)
		}
		n.want(n.place("alice", 2, 2, 1, 1), board.VerdictRefused, board.CodeBanned)
		n.wantAccepted(n.place("alice", 1, 1, 1, 1))
		status := func(untilMs int64, reason string) {
			t.Helper()
			if got, err := n.UserStatus(n.t.Context(), "alice"); err != nil || got.BannedUntil != untilMs || got.BanReason != reason {
				t.Errorf("status = %+v, %v; want a ban until %d because %q", got, err, untilMs, reason)
			}
		}
		status(board.BannedForever, "No advertising, please.")
		listed := func(untilMs int64, by board.UserID, why, reason string) {
			t.Helper()
			bans, err := n.Bans(n.t.Context())
			if err != nil || len(bans) != 1 {
				t.Fatalf("bans: %+v, %v", bans, err)
			}
			b := bans[0]
			if b.User != "alice" || b.UntilMs != untilMs || b.By != by || b.Why != why || b.Reason != reason || b.AtMs == 0 {
				t.Errorf("got %+v, want alice's ban until %d by %s (%q, %q)", b, untilMs, by, why, reason)
			}
		}
		listed(board.BannedForever, "op", "spam", "No advertising, please.")
		if err := n.Ban(n.t.Context(), board.Ban{User: "alice", By: "other", Why: "sorry"}); err != nil {
			t.Fatal(err)
		}
		n.wantAccepted(n.place("alice", 2, 2, 1, 1))
		eventually(t, "the removal is written", func() bool { return n.Unfinished() == 0 })
		status(0, "")
		listed(0, "other", "sorry", "") // the rows of placements and removals keep it
	})
}

func TestClearWritesOnlyWhatDiffers(t *testing.T) {
	withNode(t, mem.New(), noCooldown, func(n *testNode) {
		for i := range 120 {
			n.wantAccepted(n.place("alice", uint64(i+1), uint64(i+1), i, i))
		}
		job, err := n.Clear(n.t.Context(), board.Rect{X: 10, Y: 0, Width: 100, Height: 300}, "op", "test")
		if err != nil {
			t.Fatal(err)
		}
		eventually(t, "the job is done", func() bool {
			jobs, err := n.Jobs(n.t.Context())
			return err == nil && len(jobs) == 1 && jobs[0].Done && jobs[0].ID == job.ID && jobs[0].Placed == 100
		})
		for _, p := range []struct {
			x    int
			want board.Colour
		}{{9, 5}, {10, 0}, {109, 0}, {110, 5}} {
			if d, err := n.Tile(n.t.Context(), board.Point{X: p.x, Y: p.x}); err != nil || d.Colour != p.want {
				t.Errorf("tile (%d,%d): %+v, %v; want colour %d", p.x, p.x, d, err, p.want)
			}
		}
	})
}

// Observers get each placement with its user, once the board shows it.
func TestWatchPlacements(t *testing.T) {
	withNode(t, mem.New(), nil, func(n *testNode) {
		watched := make(chan board.PlacedTile, 10)
		n.WatchPlacements(func(placed []board.PlacedTile, lost bool) {
			for _, p := range placed {
				watched <- p
			}
			if lost {
				t.Error("got lost = true, want false")
			}
		})
		n.wantAccepted(n.place("ann", 1, 9, 250, 20))
		if got, want := <-watched, (board.PlacedTile{At: board.Point{X: 250, Y: 20}, Colour: 5, User: "ann"}); got != want {
			t.Fatalf("got %+v, want %+v", got, want)
		}
		encoded, _ := n.BoardBody()
		if body, err := wire.DecodeBoard(encoded); err != nil || len(body.Chunks) != 1 {
			t.Fatalf("the board does not show it yet: %v", err)
		}
	})
}

// TestKnownUsers: a user is known from the first session or row on, and is found by more than the exact name.
func TestKnownUsers(t *testing.T) {
	withNode(t, mem.New(), noCooldown, func(n *testNode) {
		known := func(userID board.UserID, want bool) {
			t.Helper()
			if got, err := n.KnownUser(n.t.Context(), userID); err != nil || got != want {
				t.Errorf("KnownUser(%s) = %v, %v; want %v", userID, got, err, want)
			}
		}
		known("alice", false)
		n.wantAccepted(n.place("alice", 1, 1, 1, 1))
		if err := n.Ban(n.t.Context(), board.Ban{User: "Alice", UntilMs: board.BannedForever, By: "op", Why: "in advance"}); err != nil {
			t.Fatal(err)
		}
		known("alice", true)
		known("Alice", true)
		known("ALICE", false)
		for limit, want := range map[int]int{5: 2, 1: 1} {
			found, err := n.FindUsers(n.t.Context(), func(u board.UserID) bool { return strings.EqualFold(string(u), "ALICE") }, limit)
			if err != nil || len(found) != want {
				t.Errorf("FindUsers = %v, %v; want %d users", found, err, want)
			}
		}
	})
}

// Clients redraw a refused tile in the colour that the refusal names. It must not be the colour that they asked for.
func TestRefusalNamesTheColourOfAnUntouchedTile(t *testing.T) {
	withNode(t, mem.New(), nil, func(n *testNode) {
		n.wantAccepted(n.place("alice", 1, 1, 3, 4))
		o := n.want(n.place("alice", 2, 2, 250, 250), board.VerdictRefused, board.CodeCooldown)
		if !o.TrueColour || o.Colour != 0 {
			t.Errorf("got %+v, want the true colour 0", o)
		}
	})
}
