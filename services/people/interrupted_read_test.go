package people

import (
	"context"
	"errors"
	"iter"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
)

// interruptedReads fails every read of a journal after its first entry.
type interruptedReads struct{ store.Store }

func (s interruptedReads) Journal(ctx context.Context, p store.Partition, from uint64) iter.Seq2[store.JournalEntry, error] {
	return func(yield func(store.JournalEntry, error) bool) {
		for entry, err := range s.Store.Journal(ctx, p, from) {
			if yield(entry, err) {
				yield(store.JournalEntry{}, errors.New("connection lost"))
			}
			return
		}
	}
}

// A node that forgot its own event would write it twice, and the journal would never open again.
func TestInterruptedReadKeepsItsEvents(t *testing.T) {
	st := mem.New()
	s := open(t, interruptedReads{st})
	signedOut := make(chan []board.UserID, 1)
	s.WatchRevoked(func(users []board.UserID) { signedOut <- users })
	invite := makeInvites(t, s, board.InviteRequest{Count: 1})[0]
	ann := mustUse(t, s, invite.ID, "Ann", "Ann")
	if revoked, err := s.Links.Revoke(t.Context(), []string{"Ann"}, "zoe", ""); err != nil || len(revoked) != 1 {
		t.Fatalf("revoked %v, %v", revoked, err)
	}
	if len(signedOut) == 0 || !slices.Equal(<-signedOut, []board.UserID{ann}) {
		t.Error("Ann's sessions stay open")
	}
	if list := entries(t, open(t, st)); len(list) != 1 {
		t.Errorf("after a restart: %v", list)
	}
}

// panickingRows panics in every read of a row, once it is broken.
type panickingRows struct {
	store.Store
	broken atomic.Bool
}

func (s *panickingRows) Row(ctx context.Context, p store.Partition, key string) ([]byte, error) {
	if s.broken.Load() && strings.HasPrefix(key, store.UserPrefix) {
		panic("a bug")
	}
	return s.Store.Row(ctx, p, key)
}

func TestAPanicInAListOfLinksReachesTheCaller(t *testing.T) {
	st := &panickingRows{Store: mem.New()}
	first := open(t, st)
	_, err := first.Names.Claim(t.Context(), visitor(1, "Bob"))
	must(t, err)
	_, err = first.Roles.Set(t.Context(), board.RoleRequest{Name: "Bob", Role: board.RoleModerator, Existing: true})
	must(t, err)

	restarted := open(t, st)
	st.broken.Store(true)
	defer func() {
		if recover() == nil {
			t.Error("the panic was hidden")
		}
	}()
	restarted.Roles.Moderators(t.Context())
}
