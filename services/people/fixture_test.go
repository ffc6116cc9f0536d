package people

import (
	"errors"
	"log/slog"
	"sync/atomic"
	"testing"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/people/internal/event"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
	"github.com/placed-board/placed/test/kit/testwait"
)

const waitTimeout = 20 * time.Second

// open starts a service on st.
func open(t testing.TB, st store.Store) *Service {
	t.Helper()
	return openWith(t, Config{Store: st, Owner: store.Owner{Address: "test", Incarnation: 1}})
}

// openInMode starts a service with a sign-in mode on a shared store.
func openInMode(t testing.TB, core *mem.Data, signIn string) *Service {
	t.Helper()
	return openWith(t, Config{Store: mem.NewShared(core), SignIn: signIn})
}

func openWith(t testing.TB, cfg Config) *Service {
	t.Helper()
	cfg.Log = slog.New(slog.DiscardHandler)
	s, err := Open(t.Context(), cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(s.Close)
	return s
}

func makeInvites(t testing.TB, s *Service, r board.InviteRequest) []board.NameEntry {
	t.Helper()
	r.By = "zoe"
	if len(r.Names) > 0 {
		r.Count = len(r.Names)
	}
	list, err := s.Invites.Create(t.Context(), r)
	if err != nil || len(list) != r.Count {
		t.Fatalf("got %d invites, %v; want %d", len(list), err, r.Count)
	}
	return list
}

// mustUse uses a link, checks the name with which it signs in, and returns the user's ID.
func mustUse(t testing.TB, s *Service, id string, name board.Name, want board.UserID) board.UserID {
	t.Helper()
	got, err := s.Links.Use(t.Context(), id, "", name)
	if err != nil || got.Name != want || got.UsedMs == 0 {
		t.Fatalf("%s as %q: got %+v, %v; want %q", id, name, got, err, want)
	}
	return got.User
}

func useFails(t testing.TB, s *Service, id string, name board.Name, want error) {
	t.Helper()
	if got, err := s.Links.Use(t.Context(), id, "", name); !errors.Is(err, want) || got != (board.NameEntry{}) {
		t.Fatalf("%s as %q: got %+v, %v; want %v", id, name, got, err, want)
	}
}

var eventually = testwait.Within(waitTimeout)

// scriptCommits gives the store's next count commits the outcome.
func scriptCommits(st *mem.Store, count int64, outcome mem.Outcome) {
	var commits atomic.Int64
	st.SetScript(func(c mem.Call) mem.Outcome {
		if c.Op == mem.OpCommit && commits.Add(1) <= count {
			return outcome
		}
		return mem.Normal()
	})
}

// storeWithEvent returns a store whose journal holds one encoded event.
func storeWithEvent(value []byte) *mem.Store {
	core := mem.NewData()
	core.Commit(&store.Commit{Partition: store.People(), Head: store.Head{Version: 1, Attempt: 1}, Rows: []store.Row{{Value: value}}})
	return mem.NewShared(core)
}

// checkUser returns nil if the name has a valid entry on a node that has read all events.
func checkUser(t testing.TB, s *Service, name board.Name) error {
	t.Helper()
	if err := s.journal.Refresh(t.Context(), event.PublicQueue); err != nil {
		return err
	}
	_, err := s.Directory.Owner(t.Context(), name)
	return err
}

func entries(t testing.TB, s *Service) []board.NameEntry {
	t.Helper()
	list, err := s.Directory.Entries(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return list
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Error(err)
	}
}
