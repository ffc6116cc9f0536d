package people

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"os"
	"os/exec"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/services/people/internal/event"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
)

// TestRevocationReachesOtherNodes: a node notices another node's revocation by polling.
func TestRevocationReachesOtherNodes(t *testing.T) {
	core := mem.NewData()
	here, there := open(t, mem.NewShared(core)), open(t, mem.NewShared(core))
	var notified atomic.Pointer[[]board.UserID]
	there.WatchRevoked(func(users []board.UserID) { notified.Store(&users) })
	invite := makeInvites(t, here, board.InviteRequest{Count: 1})[0]
	mustUse(t, there, invite.ID, "ann", "ann") // this node has not read the invite yet
	mustUse(t, here, invite.ID, "", "ann")
	if _, err := here.Links.Revoke(t.Context(), []string{"ann"}, "zoe", ""); err != nil {
		t.Fatal(err)
	}
	eventually(t, "the other node notifies its watcher", func() bool { return notified.Load() != nil })
	if err := checkUser(t, there, "ann"); !errors.Is(err, board.ErrEntryRevoked) {
		t.Errorf("on the other node: got %v, want ErrEntryRevoked", err)
	}
	useFails(t, there, invite.ID, "", board.ErrEntryRevoked)
}

// TestNewInviteWorksOnOtherNodes: a guest who used a link on one node is accepted immediately on another.
func TestNewInviteWorksOnOtherNodes(t *testing.T) {
	core := mem.NewData()
	here, there := open(t, mem.NewShared(core)), open(t, mem.NewShared(core))
	for i := range 20 {
		name := board.UserID(fmt.Sprintf("guest %d", i))
		id := makeInvites(t, here, board.InviteRequest{Count: 1})[0].ID
		user := mustUse(t, here, id, board.Name(name), name)
		if got, err := there.Directory.EntryOf(t.Context(), user, id); err != nil || got.Name != name {
			t.Fatalf("%s: %+v, %v", name, got, err)
		}
	}
	if err := checkUser(t, there, "ann"); !errors.Is(err, board.ErrEntryUnknown) {
		t.Errorf("user without an invite: got %v, want ErrEntryUnknown", err)
	}
	failing := mem.NewShared(core)
	isolated := open(t, failing)
	failing.SetScript(func(mem.Call) mem.Outcome { return mem.Fail(store.ErrBusy) })
	if _, err := isolated.Directory.EntryOf(t.Context(), "ann", "01"); !errors.Is(err, store.ErrBusy) {
		t.Errorf("while the store fails: got %v, want ErrBusy", err)
	}
}

// TestLostConflict: if another node commits first, the service decides again on the new state.
func TestLostConflict(t *testing.T) {
	st := mem.New()
	s := open(t, st)
	id := makeInvites(t, s, board.InviteRequest{Count: 1})[0].ID
	loseNextCommit := func(body event.Body) {
		t.Helper()
		value, err := event.Encode(event.New(1, body))
		if err != nil {
			t.Fatal(err)
		}
		version := st.Data().Head(store.People()).Version + 1
		rival := &store.Commit{Partition: store.People(), Head: store.Head{Version: version, Attempt: 7}, Rows: []store.Row{{Value: value}}}
		scriptCommits(st, 1, mem.Conflict(rival))
	}
	loseNextCommit(event.LinkUsed{ID: id, Owner: event.Owner{Name: "Bob"}})
	mustUse(t, s, id, "Ann", "Bob") // the same person's other device was faster
	loseNextCommit(event.Created{Entries: []event.NewEntry{{ID: "00000000000000aa", Owner: event.Owner{Name: "Cleo"}}}})
	if list := makeInvites(t, s, board.InviteRequest{Count: 1}); list[0].State(1) != "open" || len(entries(t, s)) != 3 {
		t.Errorf("got %+v among %+v, want a third, open invite", list, entries(t, s))
	}
	loseNextCommit(event.Revoked{Entries: []event.Ref{{ID: id}}})
	if revoked, err := s.Links.Revoke(t.Context(), []string{"Bob", "Cleo"}, "zoe", ""); err != nil || len(revoked) != 1 || revoked[0].Name != "Cleo" {
		t.Errorf("got %+v, %v; want only Cleo revoked", revoked, err)
	}
}

// TestUnknownOutcomes: after a commit with an unknown outcome, the invite is created exactly once.
func TestUnknownOutcomes(t *testing.T) {
	for name, outcome := range map[string]mem.Outcome{
		"applied, answer lost": mem.UnknownApplied(), "not applied": mem.UnknownDropped(), "applied later": mem.AppliedLate(1),
	} {
		st := mem.New()
		s := open(t, st)
		scriptCommits(st, 1, outcome)
		invite := makeInvites(t, s, board.InviteRequest{Count: 1})[0]
		mustUse(t, s, invite.ID, "ann", "ann")
		if list := entries(t, s); len(list) != 1 || list[0].Name != "ann" {
			t.Errorf("%s: got %+v, want only ann's invite", name, list)
		}
		if n := len(st.Data().Journal(store.People(), 1)); n != 2 {
			t.Errorf("%s: got %d events, want the invite and the use", name, n)
		}
	}
}

// TestStoreUnavailable: a full store changes nothing, and an invite is not listed while its commit has an unknown outcome.
func TestStoreUnavailable(t *testing.T) {
	st := mem.New()
	s := open(t, st)
	scriptCommits(st, math.MaxInt64, mem.Refuse(store.ErrFull))
	if list, err := s.Invites.Create(t.Context(), board.InviteRequest{Count: 1, By: "zoe"}); !errors.Is(err, store.ErrFull) || list != nil {
		t.Errorf("got %v, %v; want ErrFull", list, err)
	}
	scriptCommits(st, math.MaxInt64, mem.UnknownDropped())
	ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
	defer cancel()
	if list, err := s.Invites.Create(ctx, board.InviteRequest{Count: 1, By: "zoe"}); !errors.Is(err, board.ErrUnknown) || list != nil {
		t.Errorf("got %v, %v; want ErrUnknown", list, err)
	}
	if len(entries(t, s)) != 0 {
		t.Error("an uncommitted invite is listed")
	}
	st.SetScript(nil)
	eventually(t, "the retried commit succeeds", func() bool { return len(entries(t, s)) == 1 })
}

// Operators must learn that a node misses revocations. After Close, the store may close too.
func TestOutagesShowInTheStatusUntilClose(t *testing.T) {
	synctest.Test(t, func(t *testing.T) { // it fails if a goroutine is left
		st, workers := mem.NewShared(mem.NewData()), worker.NewGroup(slog.New(slog.DiscardHandler), nil)
		s := openWith(t, Config{Store: st, Workers: workers})
		wantWarnings := func(when string, want int) {
			time.Sleep(time.Minute)
			if got := workers.Warnings(); len(got) != want {
				t.Errorf("%s: got the warnings %q, want %d", when, got, want)
			}
		}
		st.SetScript(func(mem.Call) mem.Outcome { return mem.Fail(store.ErrBusy) })
		wantWarnings("while reads fail", 1)
		st.SetScript(nil)
		wantWarnings("after the outage", 0)
		scriptCommits(st, math.MaxInt64, mem.UnknownDropped())
		go s.Room.Set(t.Context(), true, "zoe", "")
		wantWarnings("while a commit is stuck", 1)

		s.Close()
		st.SetScript(func(c mem.Call) mem.Outcome {
			t.Errorf("a call after Close: %+v", c)
			return mem.Normal()
		})
		time.Sleep(time.Minute)
	})
}

// A node that went on would serve a registry that is half changed.
func TestPanicInApplyEndsTheProcess(t *testing.T) {
	if os.Getenv("PLACED_TEST_PANIC") != "" {
		data := mem.NewData()
		open(t, mem.NewShared(data)).WatchRevoked(func([]board.UserID) { panic("in apply") })
		_, err := openInMode(t, data, "open").Links.Revoke(t.Context(), nil, "zoe", "", "anon-1")
		must(t, err)
		eventually(t, "a poll to end the process", func() bool { return false })
	}
	child := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^"+t.Name()+"$")
	child.Env = append(os.Environ(), "PLACED_TEST_PANIC=1")
	if out, err := child.CombinedOutput(); err == nil || !strings.Contains(string(out), "panic: in apply") {
		t.Errorf("got %v, want a panic: %s", err, out)
	}
}

// TestQueueIsBounded overfills the queue while the store hangs.
func TestQueueIsBounded(t *testing.T) {
	st := mem.New()
	s := open(t, st)
	scriptCommits(st, math.MaxInt64, mem.UnknownDropped())
	ctx, cancel := context.WithCancel(t.Context())
	var wg sync.WaitGroup
	var refused, unknown atomic.Int64
	for range event.StaffQueueMax + 20 {
		wg.Go(func() {
			switch _, err := s.Invites.Create(ctx, board.InviteRequest{Count: 1, By: "zoe"}); {
			case errors.Is(err, board.ErrRefused):
				refused.Add(1)
			case errors.Is(err, board.ErrUnknown):
				unknown.Add(1)
			default:
				t.Errorf("got %v, want ErrRefused or ErrUnknown", err)
			}
		})
	}
	eventually(t, "the rest is refused", func() bool { return refused.Load() >= 19 })
	cancel()
	wg.Wait()
	if refused.Load()+unknown.Load() != event.StaffQueueMax+20 {
		t.Errorf("%d refused, %d unknown", refused.Load(), unknown.Load())
	}
}

// TestCorruptJournal: Open fails on a malformed event.
func TestCorruptJournal(t *testing.T) {
	for name, value := range map[string]string{
		"no JSON": "x", "no ids": `{"kind":"made"}`, "unknown invite": `{"kind":"revoked","ids":["a"]}`,
		"twice": `{"kind":"made","ids":["a","a"]}`, "names missing": `{"kind":"made","ids":["a","b"],"names":["c"]}`, "two takers": `{"kind":"taken","ids":["a"],"names":["b","c"]}`,
	} {
		st := storeWithEvent([]byte(value))
		if _, err := Open(t.Context(), Config{Store: st, Log: slog.New(slog.DiscardHandler)}); !errors.Is(err, store.ErrCorrupt) {
			t.Errorf("%s: got %v, want ErrCorrupt", name, err)
		}
	}
}

// TestNewerJournal: events of a newer placed are not reported as corruption.
func TestNewerJournal(t *testing.T) {
	st := storeWithEvent([]byte(`{"kind":"lent","ids":["a"]}`))
	_, err := Open(t.Context(), Config{Store: st, Log: slog.New(slog.DiscardHandler)})
	if !errors.Is(err, store.ErrFormat) || errors.Is(err, store.ErrCorrupt) || !strings.Contains(err.Error(), "start the newer placed") {
		t.Errorf("%v, want ErrFormat", err)
	}
}
