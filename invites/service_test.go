package invites

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
	"github.com/placed-board/placed/store/pebble"
)

// TestLifeOfAnInvite makes, uses, uses again and takes back; and finds it all again after a restart, on a real store.
func TestLifeOfAnInvite(t *testing.T) {
	config := pebble.DefaultConfig(t.TempDir())
	config.Logger = slog.New(slog.DiscardHandler)
	st, err := pebble.Open(config)
	if err != nil {
		t.Fatal(err)
	}
	k := open(t, st)
	list := makeInvites(t, k, board.InviteRequest{Count: 3, Why: "evening"})
	a, b, c := list[0].ID, list[1].ID, list[2].ID
	useFails(t, k, a, "", board.ErrNameNeeded)
	use(t, k, a, "Ann", "Ann")
	use(t, k, a, "", "Ann")
	use(t, k, a, "somebody else", "Ann")
	useFails(t, k, b, "ann", board.ErrNameTaken)
	useFails(t, k, b, "ANN", board.ErrNameTaken)
	use(t, k, b, "Bob", "Bob")
	named := makeInvites(t, k, board.InviteRequest{Names: []board.UserID{"Cleo", "Дима"}})
	if named[0].Name != "Cleo" || named[0].UsedMs != 0 {
		t.Errorf("%+v", named[0])
	}
	useFails(t, k, c, "cleo", board.ErrNameTaken)
	use(t, k, named[1].ID, "", "Дима")
	useFails(t, k, "0000000000000000", "x", board.ErrInviteUnknown)

	var told []board.UserID
	k.WatchRevoked(func(users []board.UserID) { told = append(told, users...) })
	if _, err := k.RevokeInvites(t.Context(), []string{"Bob", "nobody"}, "zoe", ""); !errors.Is(err, board.ErrInviteUnknown) || k.CheckUser(t.Context(), "Bob") != nil {
		t.Errorf("one of two does not exist: %v", err)
	}
	gone, err := k.RevokeInvites(t.Context(), []string{"bob", c, b}, "zoe", "spam")
	if err != nil || len(gone) != 2 || fmt.Sprint(told) != "[Bob]" {
		t.Errorf("%+v %v, told %v", gone, err, told)
	}
	if again, err := k.RevokeInvites(t.Context(), []string{"Bob"}, "zoe", ""); err != nil || len(again) != 0 {
		t.Errorf("again: %+v %v", again, err)
	}
	useFails(t, k, b, "", board.ErrInviteRevoked)
	useFails(t, k, c, "x", board.ErrInviteRevoked)
	if _, err := k.CreateInvites(t.Context(), board.InviteRequest{Count: 1, Names: []board.UserID{"BOB"}, By: "zoe"}); !errors.Is(err, board.ErrNameTaken) {
		t.Errorf("the name of one who was sent away: %v", err)
	}
	if _, err := k.CreateInvites(t.Context(), board.InviteRequest{Count: 2, Names: []board.UserID{"eve", "Eve"}, By: "zoe"}); !errors.Is(err, board.ErrNameTaken) {
		t.Errorf("the same name twice: %v", err)
	}

	before := fmt.Sprint(k.ListInvites())
	k.Close()
	if err := st.Close(); err != nil {
		t.Fatal(err)
	}
	if st, err = pebble.Open(config); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = st.Close() })
	k = open(t, st)
	if after := fmt.Sprint(k.ListInvites()); after != before {
		t.Errorf("after a restart\n%s, before\n%s", after, before)
	}
	if err := k.CheckUser(t.Context(), "Bob"); !errors.Is(err, board.ErrInviteRevoked) {
		t.Errorf("after a restart a revoked guest is told %v", err)
	}
	use(t, k, a, "", "Ann")
}

// TestExpiredInvite uses invites before and at the end of their time.
func TestExpiredInvite(t *testing.T) {
	const end = 1000
	b := NewBook()
	made, err := b.make(&board.InviteRequest{Count: 2, ExpiresMs: end}, []string{"a", "b"}, 1)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := b.apply(1, made); err != nil {
		t.Fatal(err)
	}
	taken, err := b.use("a", "ann", end-1)
	if err != nil || taken == nil {
		t.Fatal(taken, err)
	}
	if _, err := b.apply(2, taken); err != nil {
		t.Fatal(err)
	}
	for _, id := range []string{"a", "b"} {
		if _, err := b.use(id, "bob", end); !errors.Is(err, board.ErrInviteExpired) {
			t.Errorf("%s: %v", id, err)
		}
	}
	if before, after := b.check(b.byUser["ann"], end-1), b.check(b.byUser["ann"], end); before != nil || !errors.Is(after, board.ErrInviteExpired) {
		t.Errorf("ann's invite: %v, then %v", before, after)
	}
	if state := b.list[0].State(end - 1); state != "used" {
		t.Error(state)
	}
	if state := b.list[0].State(end); state != "expired" {
		t.Error(state)
	}
}

// TestOneNameOneInvite has many guests want the same names at once, on several nodes: each name is one guest's, and a link used
// on two devices at once is one user.
func TestOneNameOneInvite(t *testing.T) {
	core := mem.NewCore()
	nodes := []*Service{open(t, mem.Open(core)), open(t, mem.Open(core)), open(t, mem.Open(core))}
	list := makeInvites(t, nodes[0], board.InviteRequest{Count: 12})
	var got sync.Map
	var wg sync.WaitGroup
	for i, invite := range list {
		for _, node := range nodes {
			wg.Go(func() {
				for attempt := 0; ; attempt++ { // a guest whose name is taken tries the next one
					used, err := node.UseInvite(t.Context(), invite.ID, board.UserID(fmt.Sprintf("guest %d", (i/3+attempt)%12)))
					if errors.Is(err, board.ErrNameTaken) {
						continue
					}
					if err != nil {
						t.Error(err)
						return
					}
					if before, loaded := got.LoadOrStore(invite.ID, used.Name); loaded && before != used.Name {
						t.Errorf("%s is %q and %q", invite.ID, before, used.Name)
					}
					return
				}
			})
		}
	}
	wg.Wait()
	names := map[any]bool{}
	got.Range(func(_, name any) bool { names[name] = true; return true })
	if len(names) != len(list) {
		t.Errorf("%d names of %d guests", len(names), len(list))
	}
	eventually(t, "all nodes tell the same story", func() bool {
		first := fmt.Sprint(nodes[0].ListInvites())
		return fmt.Sprint(nodes[1].ListInvites()) == first && fmt.Sprint(nodes[2].ListInvites()) == first
	})
}

// TestRevokedElsewhere: what one node takes back another one hears of by itself.
func TestRevokedElsewhere(t *testing.T) {
	core := mem.NewCore()
	here, there := open(t, mem.Open(core)), open(t, mem.Open(core))
	var told atomic.Pointer[[]board.UserID]
	there.WatchRevoked(func(users []board.UserID) { told.Store(&users) })
	invite := makeInvites(t, here, board.InviteRequest{Count: 1})[0]
	use(t, there, invite.ID, "ann", "ann") // of which it had not heard
	use(t, here, invite.ID, "", "ann")
	if _, err := here.RevokeInvites(t.Context(), []string{"ann"}, "zoe", ""); err != nil {
		t.Fatal(err)
	}
	eventually(t, "the other node hears of it", func() bool { return told.Load() != nil })
	if err := there.CheckUser(t.Context(), "ann"); !errors.Is(err, board.ErrInviteRevoked) {
		t.Errorf("the other node says %v", err)
	}
	useFails(t, there, invite.ID, "", board.ErrInviteRevoked)
}

// TestInviteOfAMomentAgo: a guest whose link was used on one node is at once welcome on another one, and nobody else is.
func TestInviteOfAMomentAgo(t *testing.T) {
	core := mem.NewCore()
	here, there := open(t, mem.Open(core)), open(t, mem.Open(core))
	for i := range 20 {
		user := board.UserID(fmt.Sprintf("guest %d", i))
		use(t, here, makeInvites(t, here, board.InviteRequest{Count: 1})[0].ID, user, user)
		if err := there.CheckUser(t.Context(), user); err != nil {
			t.Fatalf("%s: %v", user, err)
		}
	}
	if err := there.CheckUser(t.Context(), "ann"); !errors.Is(err, board.ErrInviteUnknown) {
		t.Errorf("somebody without an invite: %v", err)
	}
	away := mem.Open(core)
	blind := open(t, away)
	away.SetScript(func(mem.Call) mem.Outcome { return mem.Fail(store.ErrBusy) })
	if err := blind.CheckUser(t.Context(), "ann"); !errors.Is(err, store.ErrBusy) {
		t.Errorf("while the store is away: %v", err)
	}
}

// TestGuestsLookDifferent: nobody gets a name that people would take for another guest's. Guests of an older board whose names look
// alike both stay, and a host can revoke either of them.
func TestGuestsLookDifferent(t *testing.T) {
	const cyrillic, composed, apart = "\u0410da", "Ren\u00e9", "Rene\u0301"
	old := event{Kind: kindMade, IDs: []string{"a", "b", "c"}, Names: []board.UserID{"Ada", cyrillic, apart}, AtMs: 1}
	value, err := old.encode()
	if err != nil {
		t.Fatal(err)
	}
	st := storeWithEvent(value)
	k := open(t, st)
	for i, user := range old.Names {
		use(t, k, old.IDs[i], "", user)
		if err := k.CheckUser(t.Context(), user); err != nil {
			t.Errorf("%+q: %v", user, err)
		}
	}
	if err := k.CheckUser(t.Context(), composed); !errors.Is(err, board.ErrInviteUnknown) {
		t.Errorf("another spelling is another user: %v", err)
	}
	free := makeInvites(t, k, board.InviteRequest{Count: 1})[0].ID
	for _, name := range []board.UserID{"ADA", "Ada\u034f", composed} {
		useFails(t, k, free, name, board.ErrNameTaken)
	}
	if _, err := k.CreateInvites(t.Context(), board.InviteRequest{Count: 2, Names: []board.UserID{"Tom", "T\u043em"}, By: "zoe"}); !errors.Is(err, board.ErrNameTaken) || !strings.Contains(err.Error(), `looks like "Tom"`) {
		t.Errorf("two that look alike in one list: %v", err)
	}
	if _, err := k.RevokeInvites(t.Context(), []string{"Ad\u0430"}, "zoe", ""); !errors.Is(err, board.ErrInviteUnknown) || !strings.Contains(err.Error(), `"Ada"`) {
		t.Errorf("a name that only looks like a guest's: %v", err)
	}
	for name, want := range map[string]board.UserID{"ada": "Ada", cyrillic: cyrillic, composed: apart} {
		if gone, err := k.RevokeInvites(t.Context(), []string{name}, "zoe", ""); err != nil || len(gone) != 1 || gone[0].Name != want {
			t.Errorf("%+q: %+v %v, want %+q", name, gone, err, want)
		}
	}
}

// TestLostConflict: another node's event comes first, and what was decided is decided anew in its light.
func TestLostConflict(t *testing.T) {
	st := mem.New()
	k := open(t, st)
	id := makeInvites(t, k, board.InviteRequest{Count: 1})[0].ID
	lose := func(version uint64, e event) {
		t.Helper()
		value, err := e.encode()
		if err != nil {
			t.Fatal(err)
		}
		rival := &store.Commit{Partition: store.Invites(), Head: store.Head{Version: version, Attempt: 7}, Rows: []store.Row{{Value: value}}}
		scriptCommits(st, 1, mem.Conflict(rival))
	}
	lose(2, event{Kind: kindTaken, IDs: []string{id}, Names: []board.UserID{"Bob"}, AtMs: 1})
	use(t, k, id, "Ann", "Bob") // the same person's other device was faster
	lose(3, event{Kind: kindMade, IDs: []string{"00000000000000aa"}, Names: []board.UserID{"Cleo"}, AtMs: 1})
	if list := makeInvites(t, k, board.InviteRequest{Count: 1}); list[0].State(1) != "open" || len(k.ListInvites()) != 3 {
		t.Errorf("%+v of %+v", list, k.ListInvites())
	}
	lose(5, event{Kind: kindRevoked, IDs: []string{id}, AtMs: 1})
	if gone, err := k.RevokeInvites(t.Context(), []string{"Bob", "Cleo"}, "zoe", ""); err != nil || len(gone) != 1 || gone[0].Name != "Cleo" {
		t.Errorf("%+v %v", gone, err)
	}
}

// TestUnknownOutcomes has commits end in every way that a store can end them: an invite is made once, or not at all.
func TestUnknownOutcomes(t *testing.T) {
	for name, outcome := range map[string]mem.Outcome{
		"applied, answer lost": mem.UnknownApplied(), "not applied": mem.UnknownNot(), "applied later": mem.AppliedLate(1),
	} {
		st := mem.New()
		k := open(t, st)
		scriptCommits(st, 1, outcome)
		invite := makeInvites(t, k, board.InviteRequest{Count: 1})[0]
		use(t, k, invite.ID, "ann", "ann")
		if list := k.ListInvites(); len(list) != 1 || list[0].Name != "ann" {
			t.Errorf("%s: %+v", name, list)
		}
		if n := len(st.Core().Journal(store.Invites(), 1)); n != 2 {
			t.Errorf("%s: %d events", name, n)
		}
	}
}

// TestStoreAway: nobody is told that an invite exists when nobody knows; and when the store is full nothing has changed.
func TestStoreAway(t *testing.T) {
	st := mem.New()
	k := open(t, st)
	scriptCommits(st, math.MaxInt64, mem.Refuse(store.ErrFull))
	if list, err := k.CreateInvites(t.Context(), board.InviteRequest{Count: 1, By: "zoe"}); !errors.Is(err, store.ErrFull) || list != nil {
		t.Errorf("%v %v", list, err)
	}
	scriptCommits(st, math.MaxInt64, mem.UnknownNot())
	ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
	defer cancel()
	if list, err := k.CreateInvites(ctx, board.InviteRequest{Count: 1, By: "zoe"}); !errors.Is(err, board.ErrUnknown) || list != nil {
		t.Errorf("%v %v", list, err)
	}
	if len(k.ListInvites()) != 0 {
		t.Error("something is listed")
	}
	st.SetScript(nil)
	eventually(t, "the wish of unknown outcome comes true", func() bool { return len(k.ListInvites()) == 1 })
}

// TestQueueIsBounded asks for more changes than wait while the store hangs.
func TestQueueIsBounded(t *testing.T) {
	st := mem.New()
	k := open(t, st)
	scriptCommits(st, math.MaxInt64, mem.UnknownNot())
	ctx, cancel := context.WithCancel(t.Context())
	var wg sync.WaitGroup
	var refused, unknown atomic.Int64
	for range queueMax + 20 {
		wg.Go(func() {
			switch _, err := k.CreateInvites(ctx, board.InviteRequest{Count: 1, By: "zoe"}); {
			case errors.Is(err, board.ErrRefused):
				refused.Add(1)
			case errors.Is(err, board.ErrUnknown):
				unknown.Add(1)
			default:
				t.Errorf("%v", err)
			}
		})
	}
	eventually(t, "the rest is refused", func() bool { return refused.Load() >= 19 })
	cancel()
	wg.Wait()
	if refused.Load()+unknown.Load() != queueMax+20 {
		t.Errorf("%d refused, %d unknown", refused.Load(), unknown.Load())
	}
}

// TestLargestRequest fills one commit with the longest names that need the most bytes.
func TestLargestRequest(t *testing.T) {
	k := open(t, mem.New())
	r := board.InviteRequest{Count: 250, By: strings.Repeat(`"`, board.UserBytesMax), Why: strings.Repeat(`"`, board.WhyBytesMax)}
	for i := range r.Count {
		r.Names = append(r.Names, board.UserID(strings.Repeat(`"`, board.UserBytesMax-3)+fmt.Sprintf("%03d", i)))
	}
	if _, err := k.CreateInvites(t.Context(), r); err != nil {
		t.Error(err)
	}
	r.Names = nil
	r.Count = 2000
	if _, err := k.CreateInvites(t.Context(), r); !errors.Is(err, board.ErrRefused) {
		t.Errorf("2,000 at once: %v", err)
	}
}

// TestCorruptJournal refuses to serve what it does not understand.
func TestCorruptJournal(t *testing.T) {
	for name, value := range map[string]string{
		"no JSON": "x", "no ids": `{"kind":"made"}`, "unknown invite": `{"kind":"revoked","ids":["a"]}`,
		"twice": `{"kind":"made","ids":["a","a"]}`, "names missing": `{"kind":"made","ids":["a","b"],"names":["c"]}`, "two takers": `{"kind":"taken","ids":["a"],"names":["b","c"]}`,
	} {
		st := storeWithEvent([]byte(value))
		if _, err := Open(t.Context(), Config{Store: st, Log: slog.New(slog.DiscardHandler)}); !errors.Is(err, store.ErrCorrupt) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// TestNewerJournal: events of a newer placed are no damage.
func TestNewerJournal(t *testing.T) {
	st := storeWithEvent([]byte(`{"kind":"lent","ids":["a"]}`))
	_, err := Open(t.Context(), Config{Store: st, Log: slog.New(slog.DiscardHandler)})
	if !errors.Is(err, store.ErrFormat) || errors.Is(err, store.ErrCorrupt) || !strings.Contains(err.Error(), "start the newer placed") {
		t.Errorf("%v, want ErrFormat", err)
	}
}
