package actors

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/placed-board/placed/actors/internal/fitness"
	"github.com/placed-board/placed/actors/internal/membership"
	"github.com/placed-board/placed/actors/internal/partition"
	"github.com/placed-board/placed/actors/internal/router"
	"github.com/placed-board/placed/actors/user"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/player"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
	"github.com/placed-board/placed/wire"
)

func TestThreeNodesServeOneBoard(t *testing.T) {
	slowest := inCluster(t, 0, nil)
	if slowest > 2*time.Second {
		t.Errorf("a placement took %v without faults, want at most 2 s", slowest)
	}
}

func TestClusterLosesMessages(t *testing.T) {
	inCluster(t, 0.05, nil)
}

func TestClusterNodeIsKilled(t *testing.T) {
	slowest := inCluster(t, 0, func(_ *testing.T, c *loadedCluster) {
		c.sendTo(c.nodes[0], c.nodes[1])
		c.nodes[2].kill()
	})
	if slowest > 6*time.Second {
		t.Errorf("a placement took %v, want at most 6 s", slowest)
	}
}

func TestClusterNodeDrainsAndAnotherJoins(t *testing.T) {
	slowest := inCluster(t, 0, func(t *testing.T, c *loadedCluster) {
		move := time.AfterFunc(time.Second, func() { c.sendTo(c.nodes[:2]...) }) // the users of a draining node move a little later
		c.nodes[2].leave()
		d := c.start(t, "d:1", nil)
		move.Stop()
		synctest.Wait() // in case the timer has just fired
		c.sendTo(c.nodes[0], c.nodes[1], d)
	})
	if slowest > 4*time.Second {
		t.Errorf("a placement took %v, want at most 4 s", slowest)
	}
}

// TestClusterNodeIsCutOff cuts a node off from the others, but not from the store. Only conditional commits keep the board correct then.
func TestClusterNodeIsCutOff(t *testing.T) {
	inCluster(t, 0, func(_ *testing.T, c *loadedCluster) {
		set := func(cut bool) {
			c.locked(func() { c.nodes[2].cut = cut })
			c.announceView()
			if cut {
				c.nodes[2].node.ViewChanged()
			}
		}
		set(true)
		<-time.After(5 * time.Second)
		set(false)
	})
}

// TestClusterNodeWasPaused: another node took over during the pause, so the paused node must not answer from memory.
func TestClusterNodeWasPaused(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const users = 20 // so many that each node owns some of them, and some of their tiles
		net := newTestNet()
		a, b := net.start(t, "a:1", noCooldown), net.start(t, "b:1", noCooldown)
		userOf := func(i int) string { return fmt.Sprintf("user-%d", i) }
		tileOf := func(i, turn int) board.Point { return board.Point{X: i%3*100 + i, Y: i/3%3*100 + turn} }
		placeAll := func(turn int) {
			for i := range users {
				placeWithRetries(t, func() *member { return a }, userOf(i), uint64(turn), tileOf(i, turn))
			}
		}
		placeAll(1)
		<-time.After(10 * time.Second) // a later commit of b would conflict, and make b reload for that reason

		b.pause(func() { placeAll(2) })

		for i := range users {
			status, err := b.node.UserStatus(t.Context(), board.UserID(userOf(i)))
			if err != nil || status.Turn != 3 {
				t.Errorf("%s has turn %d, %v; want turn 3", userOf(i), status.Turn, err)
			}
			details, err := b.node.Tile(t.Context(), tileOf(i, 2))
			if err != nil || details.User != board.UserID(userOf(i)) {
				t.Errorf("tile %v is by %q, %v; want %s", tileOf(i, 2), details.User, err, userOf(i))
			}
		}
		wantSameBoard(t, a, b)
	})
}

// TestSessionsOfAPausedNode: the others took it for dead and forgot its sessions, while its own view never changed.
func TestSessionsOfAPausedNode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		net := newTestNet()
		a, b := net.start(t, "a:1", nil), net.start(t, "b:1", nil)
		net.announceView()
		conns := map[string]*recordingConn{}
		for i := range 20 {
			userID := fmt.Sprintf("user-%d", i)
			conns[userID] = &recordingConn{}
			b.node.Connect(conns[userID], player.Session{User: board.UserID(userID), Name: board.Name(userID)})
		}
		waitForAll := func(what string, match func(wire.ServerMessage) bool) {
			t.Helper()
			for userID, c := range conns {
				eventually(t, fmt.Sprintf("%s to receive %s", userID, what), func() bool { return c.has(match) })
			}
		}
		waitForAll("its turn", func(m wire.ServerMessage) bool { me, ok := m.(*wire.Me); return ok && me.Turn == 1 })
		for _, dead := range []bool{true, false} {
			net.locked(func() { b.dead = dead })
			a.node.ViewChanged()
			<-time.After(2 * time.Second)
		}
		b.node.ProcessResumed()
		<-time.After(2 * router.RegisterAgainMs * time.Millisecond)
		for userID := range conns {
			a.node.wantAccepted(a.node.place(userID, 0, 1, 1, 1))
		}
		waitForAll("the placement", func(m wire.ServerMessage) bool { p, ok := m.(*wire.Placed); return ok && p.Nonce == 1 })
	})
}

// TestClusterRegionComesBack makes nodes drop their regions and load them again while commits wait for a slow store. The old actors stop long
// after the new ones have started.
func TestClusterRegionComesBack(t *testing.T) {
	inCluster(t, 0, func(_ *testing.T, c *loadedCluster) {
		slow := func(call mem.Call) mem.Outcome {
			if call.Op == mem.OpCommit && call.Partition.Class == store.ClassBlock {
				return mem.Normal().After(3 * partition.LateCommitWaitMs * time.Millisecond)
			}
			return mem.Normal()
		}
		for _, m := range c.nodes {
			m.node.node.Store.(*mem.Store).SetScript(slow)
		}
		<-time.After(2 * time.Second)
		for range 3 {
			for _, m := range c.nodes {
				m.node.ProcessResumed()
			}
			<-time.After(2 * partition.LateCommitWaitMs * time.Millisecond)
		}
		for _, m := range c.nodes {
			m.node.node.Store.(*mem.Store).SetScript(func(mem.Call) mem.Outcome { return mem.Normal() })
		}
	})
}

// TestClusterRegionSizeChangesUnderLoad changes the size twice a second, on a store as slow as Cassandra. Blocks move each time, which may
// delay a placement by at most a second.
func TestClusterRegionSizeChangesUnderLoad(t *testing.T) {
	const slow = 120 * time.Millisecond // three commits and a read, one after the other
	slowest := inCluster(t, 0, func(t *testing.T, c *loadedCluster) {
		for _, m := range c.nodes {
			m.node.node.Store.(*mem.Store).SetScript(func(mem.Call) mem.Outcome {
				return mem.Normal().After(time.Duration(5+rand.IntN(25)) * time.Millisecond)
			})
		}
		stopLoad := startLoad(t, func() []*member { return c.nodes }, 120, 100) // in one block
		for i := range 40 {
			m, size := c.nodes[i%len(c.nodes)], []int{200, 300, 1000, 500, 100}[i%5]
			eventually(t, "the newest settings", func() bool { return m.node.Settings().Version == uint64(i+1) })
			next := m.node.Settings().Settings
			next.RegionSize = size
			if _, err := m.node.ChangeSettings(context.Background(), next.Version, next, "op", "test"); err != nil {
				t.Error(err)
			}
			<-time.After(500 * time.Millisecond)
		}
		if _, took := stopLoad(); took > slow+time.Second {
			t.Errorf("a placement in the busy block took %v, want at most %v", took, slow+time.Second)
		}
	})
	if slowest > slow+time.Second {
		t.Errorf("a placement took %v, want at most %v", slowest, slow+time.Second)
	}
}

// TestClusterQueries asks one node for what another one knows.
func TestClusterQueries(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		net := newTestNet()
		a := net.start(t, "a:1", nil)
		b := net.start(t, "b:1", nil)
		for i := range 20 {
			userID, p := fmt.Sprintf("user-%d", i), board.Point{X: i * 15, Y: i * 15}
			a.node.wantAccepted(a.node.place(userID, 0, 1, p.X, p.Y))
			for _, m := range []*member{a, b} {
				details, err := m.node.Tile(t.Context(), p)
				if err != nil || details.User != board.UserID(userID) || details.Colour != 5 {
					t.Errorf("%s: tile %v is %+v, %v", m.address, p, details, err)
				}
				status, err := m.node.UserStatus(t.Context(), board.UserID(userID))
				if err != nil || status.Turn != 2 || status.WaitMs < 50_000 {
					t.Errorf("%s: status = %+v, %v; want turn 2 and a running cooldown", m.address, status, err)
				}
			}
			b.node.want(b.node.place(userID, 0, 2, p.X, p.Y), board.VerdictRefused, board.CodeCooldown)
		}
		if err := a.node.Ban(t.Context(), board.Ban{User: "user-1", UntilMs: time.Now().Add(time.Hour).UnixMilli(), By: "op", Why: "test", Reason: "Be kind."}); err != nil {
			t.Error(err)
		}
		b.node.want(b.node.place("user-1", 0, 3, 1, 1), board.VerdictRefused, board.CodeBanned)
		for _, m := range []*member{a, b} {
			if status, err := m.node.UserStatus(t.Context(), "user-1"); err != nil || status.BanReason != "Be kind." {
				t.Errorf("%s: status = %+v, %v; want the ban's reason", m.address, status, err)
			}
		}
		for i, m := range []*member{a, b} {
			if _, err := m.node.Clear(t.Context(), board.Rect{X: 0, Y: 0, Width: 100, Height: 100}, "op", "test"); err != nil {
				t.Error(err)
			}
			eventually(t, "the jobs to be done", func() bool {
				jobs, err := m.node.Jobs(t.Context())
				return err == nil && len(jobs) == i+1 && !slices.ContainsFunc(jobs, func(j board.Job) bool { return !j.Done })
			})
		}
		if _, err := b.node.Clear(t.Context(), board.Rect{X: 0, Y: 0, Width: 1, Height: 1}, "not a name ", "test"); err == nil {
			t.Error("a job with an invalid author was started")
		}
		wantSameBoard(t, a, b)
	})
}

// failingStore reports bad health while failing is set.
type failingStore struct {
	store.Store
	failing atomic.Bool
}

// Health implements store.Store.
func (f *failingStore) Health(ctx context.Context) store.Health {
	if f.failing.Load() {
		return store.Health{Err: store.ErrUnknown}
	}
	return f.Store.Health(ctx)
}

// TestStoreFailsForOneNode: a node whose store fails gives up its share, but only while the store works for another node.
func TestStoreFailsForOneNode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newTestNet()
		var stores []*failingStore
		var members []*member
		for _, address := range []string{"a", "b", "c"} {
			members = append(members, n.start(t, address, func(c *Config) {
				f := &failingStore{Store: c.Store}
				c.Store, stores = f, append(stores, f)
			}))
		}
		serving := func() (addresses string) {
			n.mu.Lock()
			defer n.mu.Unlock()
			for _, m := range members {
				if m.serving {
					addresses += m.address
				}
			}
			return addresses
		}
		expect := func(what, want string) {
			<-time.After((fitness.StoreGraceMs + membership.HealthEveryMs + 3*membership.StatusEveryMs) * time.Millisecond)
			if got := serving(); got != want {
				t.Errorf("%s: %q serve, want %q", what, got, want)
			}
		}
		expect("all is well", "abc")
		stores[2].failing.Store(true)
		expect("one without the store", "ab")
		if members[2].node.Readiness().Ready {
			t.Error("a node without the store is ready")
		}
		for _, f := range stores {
			f.failing.Store(true)
		}
		expect("all without the store", "abc")
		for _, f := range stores {
			f.failing.Store(false)
		}
		expect("all is well again", "abc")
	})
}

// TestUnreachableOwner: a placement is refused as busy if its shard's owner is a member but cannot be reached.
func TestUnreachableOwner(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newTestNet()
		a := n.start(t, "a", nil)
		n.start(t, "b", nil)
		userID := board.UserID("")
		for i := 0; a.Owner(fmt.Sprintf("shard/%d", userID.Shard())) != "b" || userID == ""; i++ {
			userID = board.UserID(fmt.Sprintf("user %d", i))
		}
		n.locked(func() { n.unreachable = true })
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		o := a.node.Place(ctx, board.PlaceRequest{User: userID, Nonce: 1, At: board.Point{X: 1, Y: 1}, Colour: 5}, player.Sender{})
		if o.Verdict != board.VerdictRefused || o.Code != board.CodeBusy || o.WaitMs != user.BusyRetryMs {
			t.Errorf("got %+v, want busy with a retry hint", o)
		}
		n.locked(func() { n.unreachable = false })
		placeWithRetries(t, func() *member { return a }, string(userID), 1, board.Point{X: 1, Y: 1})
	})
}

// TestClusterFindsUnpublishedCommits cuts a node off from the others, but not from the store. It commits placements and dies before it can publish
// them. The others must find them without a membership change or further placements.
func TestClusterFindsUnpublishedCommits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		net := newTestNet()
		a, b, c := net.start(t, "a:1", nil), net.start(t, "b:1", nil), net.start(t, "c:1", nil)
		net.announceView()
		for i := range 9 { // every block is touched, and loaded by its owner
			p := board.Point{X: i % 3 * 100, Y: i / 3 * 100}
			placeWithRetries(t, func() *member { return a }, fmt.Sprintf("early-%d", i), 1, p)
		}
		net.locked(func() { c.cut = true })
		net.announceView()
		c.node.ViewChanged()
		<-time.After(2 * time.Second)
		for i := range 9 {
			p := board.Point{X: i%3*100 + 7, Y: i/3*100 + 7}
			placeWithRetries(t, func() *member { return c }, fmt.Sprintf("unpublished-%d", i), 1, p)
		}
		ctx, cancel := context.WithCancel(context.Background())
		cancel()
		c.node.Stop(ctx)
		<-time.After(time.Minute) // head checks have become rarer meanwhile
		for i := range 9 {
			p := board.Point{X: i%3*100 + 7, Y: i/3*100 + 7}
			eventually(t, fmt.Sprintf("the placement at %v", p), func() bool {
				sequence, _, _, _ := a.node.ChunkImage(p.Chunk())
				return sequence == 2
			})
		}
		wantSameBoard(t, a, b)
	})
}

// TestClusterFindsUnannouncedSettings kills a node that has stored new settings, before it can tell the others.
func TestClusterFindsUnannouncedSettings(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		net := newTestNet()
		a, b, c := net.start(t, "a:1", nil), net.start(t, "b:1", nil), net.start(t, "c:1", nil)
		net.announceView()
		<-time.After(5 * time.Second) // the takeovers after the starts are over
		net.locked(func() { c.cut = true })
		c.node.change(func(s *board.Settings) { s.Frozen = true })
		c.kill()
		eventually(t, "the other nodes to close the board", func() bool {
			return a.node.Settings().Frozen && b.node.Settings().Frozen
		})
	})
}

// TestNodesShareTheStoresSlots: more nodes have more commits in flight, but each has fewer than a single node.
func TestNodesShareTheStoresSlots(t *testing.T) {
	inCluster(t, 0, func(_ *testing.T, c *loadedCluster) {
		shares := func(want int, of ...*member) {
			for _, m := range of {
				eventually(t, "a share of the slots", func() bool { return m.node.store.Slots().Limit == want })
			}
		}
		shares(16, c.nodes...)
		c.sendTo(c.nodes[0], c.nodes[1])
		c.nodes[2].leave()
		shares(20, c.nodes[:2]...)
	})
}
