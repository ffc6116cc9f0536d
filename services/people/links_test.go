package people

import (
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/people/internal/event"
	"github.com/placed-board/placed/store/mem"
	"github.com/placed-board/placed/store/pebble"
)

// TestInviteLifecycle creates, uses and revokes invites, and checks that they survive a restart of a real store.
func TestInviteLifecycle(t *testing.T) {
	config := pebble.DefaultConfig(t.TempDir())
	config.Logger = slog.New(slog.DiscardHandler)
	st, err := pebble.Open(config)
	if err != nil {
		t.Fatal(err)
	}
	s := open(t, st)
	list := makeInvites(t, s, board.InviteRequest{Count: 3, Why: "evening"})
	a, b, c := list[0].ID, list[1].ID, list[2].ID
	useFails(t, s, a, "", board.ErrNameNeeded)
	mustUse(t, s, a, "Ann", "Ann")
	mustUse(t, s, a, "", "Ann")
	mustUse(t, s, a, "somebody else", "Ann")
	useFails(t, s, b, "ann", board.ErrNameTaken)
	useFails(t, s, b, "ANN", board.ErrNameTaken)
	bob := mustUse(t, s, b, "Bob", "Bob")
	named := makeInvites(t, s, board.InviteRequest{Names: []board.UserID{"Cleo", "Дима"}})
	if named[0].Name != "Cleo" || named[0].UsedMs != 0 {
		t.Errorf("got %+v, want an unused invite for Cleo", named[0])
	}
	useFails(t, s, c, "cleo", board.ErrNameTaken)
	mustUse(t, s, named[1].ID, "", "Дима")
	useFails(t, s, "0000000000000000", "x", board.ErrEntryUnknown)

	var notified []board.UserID
	s.WatchRevoked(func(users []board.UserID) { notified = append(notified, users...) })
	if _, err := s.Links.Revoke(t.Context(), []string{"Bob", "nobody"}, "zoe", ""); !errors.Is(err, board.ErrEntryUnknown) || checkUser(t, s, "Bob") != nil {
		t.Errorf("revoking Bob and an unknown name: got %v, want ErrEntryUnknown and no change", err)
	}
	revoked, err := s.Links.Revoke(t.Context(), []string{"bob", c, b}, "zoe", "spam")
	if err != nil || len(revoked) != 2 || fmt.Sprint(notified) != fmt.Sprint([]board.UserID{bob}) {
		t.Errorf("got %+v, %v, notified %v; want 2 revoked and [Bob]", revoked, err, notified)
	}
	if again, err := s.Links.Revoke(t.Context(), []string{"Bob"}, "zoe", ""); err != nil || len(again) != 0 {
		t.Errorf("second revocation: got %+v, %v; want none", again, err)
	}
	useFails(t, s, b, "", board.ErrEntryRevoked)
	useFails(t, s, c, "x", board.ErrEntryRevoked)
	if _, err := s.Invites.Create(t.Context(), board.InviteRequest{Count: 1, Names: []board.UserID{"BOB"}, By: "zoe"}); !errors.Is(err, board.ErrNameTaken) {
		t.Errorf("a revoked guest's name: got %v, want ErrNameTaken", err)
	}
	if _, err := s.Invites.Create(t.Context(), board.InviteRequest{Count: 2, Names: []board.UserID{"eve", "Eve"}, By: "zoe"}); !errors.Is(err, board.ErrNameTaken) {
		t.Errorf("the same name twice: got %v, want ErrNameTaken", err)
	}

	before := fmt.Sprint(entries(t, s))
	s.Close()
	if err := st.Close(); err != nil {
		t.Fatal(err)
	}
	if st, err = pebble.Open(config); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = st.Close() })
	s = open(t, st)
	if after := fmt.Sprint(entries(t, s)); after != before {
		t.Errorf("after a restart\n%s, before\n%s", after, before)
	}
	if err := checkUser(t, s, "Bob"); !errors.Is(err, board.ErrEntryRevoked) {
		t.Errorf("revoked guest after a restart: got %v, want ErrEntryRevoked", err)
	}
	mustUse(t, s, a, "", "Ann")
}

// TestOneNameOneInvite: guests compete for the same names on several nodes. Each name gets one owner, and each link one name.
func TestOneNameOneInvite(t *testing.T) {
	core := mem.NewData()
	nodes := []*Service{open(t, mem.NewShared(core)), open(t, mem.NewShared(core)), open(t, mem.NewShared(core))}
	list := makeInvites(t, nodes[0], board.InviteRequest{Count: 12})
	var got sync.Map
	var wg sync.WaitGroup
	for i, invite := range list {
		for _, node := range nodes {
			wg.Go(func() {
				for attempt := 0; ; attempt++ { // a guest whose name is taken tries the next one
					used, err := node.Links.Use(t.Context(), invite.ID, "", board.Name(fmt.Sprintf("guest %d", (i/3+attempt)%12)))
					if errors.Is(err, board.ErrNameTaken) {
						continue
					}
					if err != nil {
						t.Error(err)
						return
					}
					if before, loaded := got.LoadOrStore(invite.ID, used.Name); loaded && before != used.Name {
						t.Errorf("invite %s has two names, %q and %q", invite.ID, before, used.Name)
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
		t.Errorf("got %d distinct names, want %d", len(names), len(list))
	}
	eventually(t, "all nodes list the same invites", func() bool {
		first := fmt.Sprint(entries(t, nodes[0]))
		return fmt.Sprint(entries(t, nodes[1])) == first && fmt.Sprint(entries(t, nodes[2])) == first
	})
}

// TestConfusableNames: nobody gets a name that people would mistake for somebody else's. Guests of an older board whose names look
// alike both stay, and a host can revoke either of them.
func TestConfusableNames(t *testing.T) {
	const cyrillic, composed, decomposed = "\u0410da", "Ren\u00e9", "Rene\u0301"
	old := []event.NewEntry{
		{ID: "a", Owner: event.Owner{Name: "Ada"}},
		{ID: "b", Owner: event.Owner{Name: cyrillic}},
		{ID: "c", Owner: event.Owner{Name: decomposed}},
	}
	value, err := event.Encode(event.New(1, event.Created{Entries: old}))
	if err != nil {
		t.Fatal(err)
	}
	st := storeWithEvent(value)
	s := open(t, st)
	for _, invite := range old {
		user := invite.Owner.Name
		mustUse(t, s, invite.ID, "", user.Short())
		if err := checkUser(t, s, user); err != nil {
			t.Errorf("%+q: %v", user, err)
		}
	}
	if err := checkUser(t, s, composed); !errors.Is(err, board.ErrEntryUnknown) {
		t.Errorf("another spelling is another user: %v", err)
	}
	free := makeInvites(t, s, board.InviteRequest{Count: 1})[0].ID
	for _, name := range []board.Name{"ADA", "Ada\u034f", composed} {
		useFails(t, s, free, name, board.ErrNameTaken)
	}
	if _, err := s.Invites.Create(t.Context(), board.InviteRequest{Count: 2, Names: []board.UserID{"Tom", "T\u043em"}, By: "zoe"}); !errors.Is(err, board.ErrNameTaken) || !strings.Contains(err.Error(), `looks like "Tom"`) {
		t.Errorf("two that look alike in one list: %v", err)
	}
	if _, err := s.Links.Revoke(t.Context(), []string{"Ad\u0430"}, "zoe", ""); !errors.Is(err, board.ErrEntryUnknown) || !strings.Contains(err.Error(), `"Ada"`) {
		t.Errorf("a name that only looks like a guest's: %v", err)
	}
	for name, want := range map[string]board.UserID{"ada": "Ada", cyrillic: cyrillic, composed: decomposed} {
		if revoked, err := s.Links.Revoke(t.Context(), []string{name}, "zoe", ""); err != nil || len(revoked) != 1 || revoked[0].Name != want {
			t.Errorf("%+q: %+v %v, want %+q", name, revoked, err, want)
		}
	}
}

// TestLargestRequest fills one commit with the longest names that need the most bytes.
func TestLargestRequest(t *testing.T) {
	s := open(t, mem.New())
	r := board.InviteRequest{Count: 250, By: strings.Repeat(`"`, board.UserBytesMax), Why: strings.Repeat(`"`, board.WhyBytesMax)}
	for i := range r.Count {
		r.Names = append(r.Names, board.UserID(strings.Repeat(`"`, board.UserBytesMax-3)+fmt.Sprintf("%03d", i)))
	}
	if _, err := s.Invites.Create(t.Context(), r); err != nil {
		t.Error(err)
	}
	r.Names = nil
	r.Count = 2000
	if _, err := s.Invites.Create(t.Context(), r); !errors.Is(err, board.ErrRefused) {
		t.Errorf("2,000 at once: %v", err)
	}
}

func TestExpiredInviteCanBeMadeAgain(t *testing.T) {
	s := open(t, mem.New())
	request := board.InviteRequest{Count: 1, Names: []board.UserID{"Ann"}}
	old := makeInvites(t, s, board.InviteRequest{Names: request.Names, ExpiresMs: 1})[0]
	next := makeInvites(t, s, request)[0]
	mustUse(t, s, next.ID, "", "Ann")
	if _, err := s.Invites.Create(t.Context(), request); next.User != old.User || !errors.Is(err, board.ErrNameTaken) {
		t.Errorf("the new invite is for %q, and a third gives %v; want the same user, and the name taken", next.User, err)
	}
}

// The desk makes no invites with names, so a new link is a host's only way to let such a guest back in.
func TestExpiredLinkCanBeReplaced(t *testing.T) {
	core := mem.NewData()
	player := claim(t, openInMode(t, core, "open"), visitor(1, "Ann"), nil) // her link ends with the open mode
	s := openInMode(t, core, "invite")
	moderator, err := s.Roles.Set(t.Context(), board.RoleRequest{Name: "Mo", Role: board.RoleModerator, ExpiresMs: 1})
	must(t, err)
	for _, old := range []board.NameEntry{player, moderator} {
		own := board.PersonChange{User: old.User, Link: old.ID, By: string(old.User)}
		if _, err := s.Links.Replace(t.Context(), own); !errors.Is(err, board.ErrRefused) {
			t.Errorf("%s renews their own link: %v", old.Name, err)
		}
		next, err := s.Links.Replace(t.Context(), board.PersonChange{User: old.User, By: "zoe", Staff: true})
		if err != nil || next.User != old.User || next.Role != board.RoleNone {
			t.Fatalf("got %+v, %v; want %s without a role", next, err, old.Name)
		}
		mustUse(t, s, next.ID, "", old.Name)
		useFails(t, s, old.ID, "", board.ErrEntryRevoked)
	}
}

// fillWithInvites gives a node CountMax invites without names. They are only in its memory.
func fillWithInvites(s *Service, expiresMs int64) {
	s.journal.Lock()
	defer s.journal.Unlock()
	for i := range CountMax {
		invite := event.Created{Entries: []event.NewEntry{{ID: fmt.Sprint(i)}}, ExpiresMs: expiresMs}
		s.state.registry.Apply(event.New(0, invite))
	}
}

func TestOnlyValidInvitesCount(t *testing.T) {
	s, one := open(t, mem.New()), board.InviteRequest{Count: 1}
	first := makeInvites(t, s, one)[0]
	fillWithInvites(s, 1)
	makeInvites(t, s, one)
	if list := entries(t, s); len(list) != 2 {
		t.Errorf("%d invites are listed, want the 2 valid ones", len(list))
	}
	s.journal.Lock()
	for _, entry := range s.state.registry.Entries()[3:] { // all but two of the expired ones
		entry.ExpiresMs = 0
	}
	s.journal.Unlock()
	if _, err := s.Invites.Create(t.Context(), one); !errors.Is(err, board.ErrRegistryFull) {
		t.Errorf("one invite too many: %v", err)
	}
	_, err := s.Links.Revoke(t.Context(), []string{first.ID}, "zoe", "")
	must(t, err)
	makeInvites(t, s, one)
}
