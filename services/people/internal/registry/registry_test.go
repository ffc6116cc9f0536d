package registry

import (
	"errors"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/people/internal/event"
)

func mustApply(t *testing.T, reg *Registry, events ...*event.Event) {
	t.Helper()
	for _, e := range events {
		if err := reg.Validate(e); err != nil {
			t.Fatal(err)
		}
		reg.Apply(e)
	}
}

// TestExpiredInvite uses invites just before and at their expiry.
func TestExpiredInvite(t *testing.T) {
	const end = 1000
	reg := New("")
	made, err := reg.DecideInvites(event.Created{Entries: []event.NewEntry{{ID: "a"}, {ID: "b"}}, ExpiresMs: end}, 1)
	if err != nil {
		t.Fatal(err)
	}
	mustApply(t, reg, made)
	taken, err := reg.DecideLinkUse("a", event.Owner{Name: "ann"}, end-1)
	if err != nil || taken == nil {
		t.Fatal(taken, err)
	}
	mustApply(t, reg, taken)
	for _, id := range []string{"a", "b"} {
		if _, err := reg.DecideLinkUse(id, event.Owner{Name: "bob"}, end); !errors.Is(err, board.ErrEntryExpired) {
			t.Errorf("%s: %v", id, err)
		}
	}
	before, after := reg.Check(reg.byUser["ann"], end-1), reg.Check(reg.byUser["ann"], end)
	if before != nil || !errors.Is(after, board.ErrEntryExpired) {
		t.Errorf("ann's invite: %v, then %v", before, after)
	}
	if state := reg.list[0].State(end - 1); state != "used" {
		t.Errorf("got state %s, want used", state)
	}
	if state := reg.list[0].State(end); state != "expired" {
		t.Errorf("got state %s, want expired", state)
	}
}

// A restore appends the events of the replaced board, whose players did not know the names in the backup.
func TestJoinedJournalsKeepTheFirstOwner(t *testing.T) {
	reg := New("")
	mustApply(t, reg,
		event.New(1, event.FirstHost{ID: "a", Owner: event.Owner{Name: "Ada"}}),
		event.New(2, event.Claimed{ID: "b", Name: "Ada"}),
		event.New(3, event.FirstHost{ID: "a", Owner: event.Owner{Name: "Eve"}}),
	)
	if reg.byUser["Ada"].ID != "a" || reg.Check(reg.byID["b"], 4) == nil || reg.byUser["Eve"] != nil {
		t.Errorf("got %+v, want a to own Ada and b to be revoked", reg.byID)
	}
}

// The first host keeps their own account.
// After a restore they keep their name, but another player's account must not lead to it.
func TestFirstHostTakesOverAName(t *testing.T) {
	for replaces, keepsAccount := range map[string]bool{"player": true, "": false} {
		reg := New("")
		mustApply(t, reg,
			event.New(1, event.Claimed{ID: "player", Name: "Ada", Account: "discord:1"}),
			event.New(2, event.FirstHost{ID: "host", Owner: event.Owner{Name: "Ada"}, Replaces: replaces}),
		)
		ended := reg.takenOver["Ada"]
		if name := reg.byUser["Ada"].ID; name != "host" || ended == keepsAccount {
			t.Errorf("replacing %q: the name belongs to %s, and the account has ended: %v", replaces, name, ended)
		}
	}
}
