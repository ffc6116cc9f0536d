package people

import (
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store/mem"
)

func claim(t *testing.T, s *Service, c board.Claim, want error) board.NameEntry {
	t.Helper()
	entry, err := s.Names.Claim(t.Context(), c)
	if !errors.Is(err, want) {
		t.Fatalf("%+v: %v, want %v", c, err, want)
	}
	return entry
}

func setRole(t *testing.T, s *Service, r board.RoleRequest, want error) board.NameEntry {
	t.Helper()
	entry, err := s.Roles.Set(t.Context(), r)
	if !errors.Is(err, want) {
		t.Fatalf("%+v: %v, want %v", r, err, want)
	}
	return entry
}

func TestOneOwnerOfNamesThatLookAlike(t *testing.T) {
	core := mem.NewData()
	var won atomic.Int64
	var wg sync.WaitGroup
	for range 3 {
		s := openInMode(t, core, "open")
		for _, name := range []board.UserID{"Ann", "ann", "\u0410nn", "Bob", "B0b"} {
			wg.Go(func() {
				if _, err := s.Names.Claim(t.Context(), board.Claim{Name: name}); err == nil {
					won.Add(1)
				} else if !errors.Is(err, board.ErrNameTaken) {
					t.Error(err)
				}
			})
		}
	}
	wg.Wait()
	if won.Load() != 2 {
		t.Errorf("%d claims won, want one Ann and one Bob", won.Load())
	}
}

func TestRepeatedClaimsGetOneName(t *testing.T) {
	s := openInMode(t, mem.NewData(), "open")
	for _, c := range []board.Claim{{ID: "0000000000000001", User: "anon-1", Name: "Ann"}, {Account: "github:1", Name: "Bob"}, {Password: "hash", Name: "bot"}} {
		if first, again := claim(t, s, c, nil), claim(t, s, c, nil); first != again {
			t.Errorf("got %+v, then %+v; want the same entry", first, again)
		}
	}
	claim(t, s, board.Claim{ID: "0000000000000001", User: "anon-1", Name: "Eve"}, board.ErrRefused)
	claim(t, s, board.Claim{Password: "wrong", Name: "bot"}, board.ErrNameTaken)
	claim(t, s, board.Claim{Account: "github:2", Name: "Bob"}, board.ErrNameTaken)
	if got := claim(t, s, board.Claim{Account: "github:1", Name: "Eve"}, nil); got.Name != "Bob" {
		t.Errorf("an account got the second name %q", got.Name)
	}
}

// A troll who takes the name of a future moderator must not get the role by accident.
func TestRoleForANameInUse(t *testing.T) {
	core := mem.NewData()
	a, b := openInMode(t, core, "open"), openInMode(t, core, "open")
	troll := claim(t, a, board.Claim{Name: "Ada"}, nil)
	claim(t, a, board.Claim{Name: "Bob"}, nil)
	claim(t, a, board.Claim{Name: "bot", Password: "hash"}, nil)
	setRole(t, b, board.RoleRequest{Name: "Ada", Role: board.RoleHost}, board.ErrNameTaken)
	setRole(t, b, board.RoleRequest{Name: "ada", Role: board.RoleHost}, board.ErrNameTaken)
	setRole(t, b, board.RoleRequest{Name: "bot", Role: board.RoleHost, Existing: true}, board.ErrRefused)
	setRole(t, b, board.RoleRequest{Name: "Cy", Role: "king"}, board.ErrRefused)
	setRole(t, b, board.RoleRequest{Name: "Ada", Role: board.RoleHost, NewLink: true}, nil)
	useFails(t, b, troll.ID, "", board.ErrEntryRevoked)

	setRole(t, b, board.RoleRequest{Name: "Bob", Role: board.RoleModerator, Existing: true}, nil)
	setRole(t, a, board.RoleRequest{Name: "Bob", By: "Ada"}, nil)
	eventually(t, "the other node drops the role", func() bool { return b.Roles.Of("Bob") == board.RoleNone })
	if actions := b.Actions(); len(b.Roles.Moderators(t.Context())) != 1 || len(actions) != 3 || actions[2].By != "Ada" || actions[2].Name != "Bob" {
		t.Errorf("got moderators %+v and actions %+v, want 1 and 3", b.Roles.Moderators(t.Context()), actions)
	}
}

func TestEntriesStayInTheirSignInMode(t *testing.T) {
	core := mem.NewData()
	ann := claim(t, openInMode(t, core, "open"), board.Claim{Name: "Ann"}, nil)
	ada := setRole(t, openInMode(t, core, "open"), board.RoleRequest{Name: "Ada", Role: board.RoleHost}, nil).User
	setRole(t, openInMode(t, core, "jwt"), board.RoleRequest{Name: "Joe", Role: board.RoleHost}, nil)
	for mode, want := range map[string]string{"open": "host/", "invite": "host/", "accounts": "host/", "jwt": "/host", "proxy": "/"} {
		s := openInMode(t, core, mode)
		if got := fmt.Sprintf("%s/%s", s.Roles.Of(ada), s.Roles.Of("Joe")); got != want {
			t.Errorf("%s: Ada/Joe are %q, want %q", mode, got, want)
		}
	}
	closed := openInMode(t, core, "invite")
	useFails(t, closed, ann.ID, "", board.ErrEntryExpired)
	makeInvites(t, closed, board.InviteRequest{Names: []board.UserID{"Ann"}})
	useFails(t, openInMode(t, core, "open"), ann.ID, "", board.ErrEntryRevoked)
	if mode, err := StoredSignIn(t.Context(), mem.NewShared(core), &board.Settings{}); mode != "open" || err != nil {
		t.Errorf("StoredSignIn = %q, %v; want open", mode, err)
	}
}

func TestOnlyOneFirstHost(t *testing.T) {
	core := mem.NewData()
	a, b := openInMode(t, core, "open"), openInMode(t, core, "open")
	for i, s := range []*Service{a, b} {
		if got, err := s.Roles.UseHostLink(t.Context(), "01", "", board.Name(fmt.Sprint("Zoe", i))); err != nil || got.Name != "Zoe0" || got.Role != board.RoleHost {
			t.Fatalf("got %+v, %v; want the host Zoe0", got, err)
		}
	}
	setRole(t, a, board.RoleRequest{Name: "Zoe0"}, nil)
	if got, _ := a.Roles.UseHostLink(t.Context(), "01", "", "Eve"); got.Role != board.RoleNone {
		t.Errorf("the link brought a removed role back: %+v", got)
	}
	if _, err := a.Roles.UseHostLink(t.Context(), "02", "", "Eve"); !errors.Is(err, board.ErrEntryUnknown) {
		t.Errorf("a second startup link: %v", err)
	}
}

// TestRoleIsGoneWithinASecond uses a fake clock, so a busy machine does not affect the result.
func TestRoleIsGoneWithinASecond(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		core := mem.NewData()
		a, b := openInMode(t, core, "open"), openInMode(t, core, "open")
		setRole(t, b, board.RoleRequest{Name: "Ada", Role: board.RoleModerator}, nil)
		setRole(t, a, board.RoleRequest{Name: "Ada"}, nil)
		<-time.After(time.Second)
		if role := b.Roles.Of("Ada"); role != board.RoleNone {
			t.Errorf("after a second, Ada is still a %s on the other node", role)
		}
	})
}
