package people

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/people/internal/named"
	"github.com/placed-board/placed/services/people/internal/rows"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
)

// trackingNode is a service with a set of named users, as on Cassandra.
type trackingNode struct {
	*Service
	t         *testing.T
	rowReads  atomic.Int64 // of single rows
	setCalls  atomic.Int64 // scans, and calls about the journals of named users
	fault     atomic.Pointer[mem.Script]
	strangers int
}

// openTracking starts a node. It finds its faults as setUp has left them.
func openTracking(t *testing.T, data *mem.Data, setUp ...func(*trackingNode)) *trackingNode {
	n, st := &trackingNode{t: t}, mem.NewShared(data)
	st.SetScript(func(c mem.Call) mem.Outcome {
		switch {
		case c.Op == mem.OpRow:
			n.rowReads.Add(1)
		case c.Op == mem.OpRows || c.Partition.Class == store.ClassNamedUsers:
			n.setCalls.Add(1)
		}
		if fault := n.fault.Load(); fault != nil {
			return (*fault)(c)
		}
		return mem.Normal()
	})
	for _, f := range setUp {
		f(n)
	}
	n.Service = openWith(t, Config{Store: st, SignIn: "open", TrackNamedUsers: true})
	return n
}

func (n *trackingNode) setFault(fault mem.Script) { n.fault.Store(&fault) }

// refuse makes the calls fail that match.
func (n *trackingNode) refuse(matches func(mem.Call) bool) {
	n.setFault(func(c mem.Call) mem.Outcome {
		if matches(c) {
			return mem.Refuse(store.ErrBusy)
		}
		return mem.Normal()
	})
}

// readsForStranger looks up an anonymous player whom the node has never seen, and reports whether that took a read.
func (n *trackingNode) readsForStranger() bool {
	n.strangers++
	user := board.UserID(fmt.Sprint("anon-stranger", n.strangers))
	before := n.rowReads.Load()
	wantName(n.t, n.Service, user, board.Name(user))
	if _, err := n.Directory.EntryOf(n.t.Context(), user, ""); !errors.Is(err, board.ErrEntryUnknown) {
		n.t.Errorf("the sign-in of %s gets %v", user, err)
	}
	return n.rowReads.Load() > before
}

// serve lets strangers come for a while, and then checks whether they cost reads.
func (n *trackingNode) serve(d time.Duration, wantReads bool) {
	n.t.Helper()
	for end := time.Now().Add(d); time.Now().Before(end); time.Sleep(named.UpdateEvery / 7) {
		n.readsForStranger()
	}
	if got := n.readsForStranger(); got != wantReads {
		n.t.Fatalf("a stranger costs a read: %t, want %t", got, wantReads)
	}
}

// loadTime is long enough for a node to load the set of a small board.
const loadTime = 8 * time.Second

// boardWithOldName returns a board on which anon-0 has the name Old, which no node has announced.
func boardWithOldName(t *testing.T) *mem.Data {
	data := mem.NewData()
	claim(t, openInMode(t, data, "open"), visitor(0, "Old"), nil)
	return data
}

// Each read is a request to Cassandra, and most players are anonymous.
func TestAnonymousPlayersCostNoRead(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		data := boardWithOldName(t)
		a, b := openTracking(t, data), openTracking(t, data)
		b.serve(0, true) // the set is still loading
		b.serve(loadTime, false)
		wantName(t, b.Service, "anon-0", "Old")

		claim(t, a.Service, visitor(1, "Ann"), nil)
		b.serve(named.UpdateEvery, false)
		wantName(t, b.Service, "anon-1", "Ann")

		bob := claim(t, a.Service, visitor(2, "Bob"), nil)
		if got, err := b.Directory.EntryOf(t.Context(), bob.User, bob.ID); got != bob || err != nil {
			t.Errorf("right after his claim, Bob signs in on another node as %+v, %v", got, err)
		}
	})
}

func TestIdleNodeDoesNotFollowNewNames(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		data := boardWithOldName(t)
		a, idle := openTracking(t, data), openTracking(t, data)
		idle.serve(loadTime, false)
		time.Sleep(2 * named.UpdateEvery)
		before := idle.setCalls.Load()
		claim(t, a.Service, visitor(1, "Ann"), nil)
		wantName(t, idle.Service, "anon-1", "Ann")
		time.Sleep(time.Minute)
		if calls := idle.setCalls.Load() - before; calls != store.NamedUsersJournals {
			t.Errorf("%d calls, want one round for the only lookup", calls)
		}
	})
}

// An outdated set would keep a player anonymous, and their anonymous token valid.
func TestNodeReadsRowsWhileItCannotFollowNewNames(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		data := boardWithOldName(t)
		a, b := openTracking(t, data), openTracking(t, data)
		b.serve(loadTime, false)
		b.refuse(func(c mem.Call) bool { return c.Partition.Class == store.ClassNamedUsers })
		claim(t, a.Service, visitor(1, "Ann"), nil)
		b.serve(named.TrustedFor, true)
		wantName(t, b.Service, "anon-1", "Ann")

		b.fault.Store(nil)
		b.serve(named.UpdateEvery, false)
		damaged := store.NamedUsers(0)
		_, err := store.Append(t.Context(), mem.NewShared(data), damaged, data.Head(damaged).Version+1, []byte("bad"))
		must(t, err)
		b.serve(named.TrustedFor, true)
	})
}

func TestInterruptedScanMissesNoName(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := openTracking(t, boardWithOldName(t), func(n *trackingNode) {
			n.refuse(func(c mem.Call) bool { return c.Op == mem.OpRows && c.Partition == rows.UserKey("anon-0").Partition })
		})
		n.serve(loadTime, true)
		n.fault.Store(nil)
		n.serve(loadTime, false)
		wantName(t, n.Service, "anon-0", "Old")
	})
}

// Other nodes would never show a name that is stored without an announcement.
func TestClaimFailsWithoutItsAnnouncement(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		data := boardWithOldName(t)
		n := openTracking(t, data)
		n.refuse(func(c mem.Call) bool { return c.Op == mem.OpCommit && c.Partition.Class == store.ClassNamedUsers })
		claim(t, n.Service, visitor(1, "Ann"), store.ErrBusy)
		wantName(t, openInMode(t, data, "open"), "anon-1", "anon-1")
		n.fault.Store(nil)
		claim(t, n.Service, visitor(1, "Ann"), nil)
	})
}

// Three nodes announce at once, while the store loses answers and applies commits late.
func TestCrowdOfNewcomersSharesAnnouncements(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const newcomers = 600
		data := boardWithOldName(t)
		nodes := []*trackingNode{openTracking(t, data), openTracking(t, data), openTracking(t, data)}
		watcher := openTracking(t, data)
		watcher.serve(loadTime, false)
		outcomes := []mem.Outcome{mem.UnknownApplied(), mem.UnknownDropped(), mem.AppliedLate(1)}
		for _, n := range nodes {
			n.setFault(func(c mem.Call) mem.Outcome {
				outcome := mem.Normal()
				if c.Op == mem.OpCommit && rand.IntN(10) == 0 {
					outcome = outcomes[rand.IntN(len(outcomes))]
				}
				return outcome.After(rand.N(5 * time.Millisecond))
			})
		}
		nameOf := func(i int) board.UserID { return board.UserID(fmt.Sprint("player ", i)) }
		var wg sync.WaitGroup
		for i := 1; i <= newcomers; i++ {
			wg.Go(func() {
				_, err := nodes[i%len(nodes)].Names.Claim(t.Context(), visitor(i, nameOf(i)))
				must(t, err)
			})
		}
		wg.Wait()
		watcher.serve(2*named.UpdateEvery, false)
		for i := 1; i <= newcomers; i++ {
			wantName(t, watcher.Service, visitor(i, "").User, board.Name(nameOf(i)))
		}
		var entries uint64
		for n := range store.NamedUsersJournals {
			entries += data.Head(store.NamedUsers(n)).Version
		}
		if entries > newcomers/2 {
			t.Errorf("%d newcomers took %d entries", newcomers, entries)
		}
	})
}

// On Cassandra, nodes that share a partition make each other's claims time out.
func TestEachNodeFindsAJournalOfItsOwn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		data := boardWithOldName(t)
		var nodes []*trackingNode
		for range store.NamedUsersJournals {
			nodes = append(nodes, openTracking(t, data))
		}
		time.Sleep(loadTime)
		synctest.Wait() // each node updates its set at this very instant, and those calls must not count
		for round := range 20 {
			for i, n := range nodes {
				before, newcomer := n.setCalls.Load(), 1+round*len(nodes)+i
				claim(t, n.Service, visitor(newcomer, board.UserID(fmt.Sprint("player ", newcomer))), nil)
				if calls := n.setCalls.Load() - before; round >= 10 && calls != 1 {
					t.Fatalf("in round %d, an announcement takes %d calls", round, calls)
				}
			}
		}
	})
}
