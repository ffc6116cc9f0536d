package people

import (
	"errors"
	"fmt"
	"log/slog"
	"math"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/people/internal/rows"
	"github.com/placed-board/placed/services/people/names"
	"github.com/placed-board/placed/services/people/networks"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
)

func rename(t *testing.T, s *Service, user board.UserID, name board.Name, want error) {
	t.Helper()
	if _, err := s.Names.Rename(t.Context(), board.PersonChange{User: user, Name: name, By: "zoe"}); !errors.Is(err, want) {
		t.Fatalf("%s to %q: %v, want %v", user, name, err, want)
	}
}

func erase(t *testing.T, s *Service, user board.UserID, want error) board.Name {
	t.Helper()
	entry, err := s.Erasures.Erase(t.Context(), board.PersonChange{User: user, By: "zoe"})
	if !errors.Is(err, want) {
		t.Fatalf("erase %s: %v, want %v", user, err, want)
	}
	return entry.FullName()
}

// everyKindOfOwner gives the name Slur to a user in each way that exists, and returns the user's ID.
var everyKindOfOwner = map[string]func(*testing.T, *Service) board.UserID{
	"a browser": func(t *testing.T, s *Service) board.UserID { return claim(t, s, visitor(1, "Slur"), nil).User },
	"a program": func(t *testing.T, s *Service) board.UserID {
		return claim(t, s, board.Claim{Name: "Slur", Address: "a"}, nil).User
	},
	"a guest": func(t *testing.T, s *Service) board.UserID {
		return makeInvites(t, s, board.InviteRequest{Names: []board.UserID{"Slur"}})[0].User
	},
	"nobody": func(*testing.T, *Service) board.UserID { return "Slur" },
}

func TestFormerNamesAreGoneWithinASecond(t *testing.T) {
	for kind, own := range everyKindOfOwner {
		for _, erased := range []bool{false, true} {
			t.Run(fmt.Sprint(kind, erased), func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					core := mem.NewData()
					here, there := openInMode(t, core, "open"), openInMode(t, core, "open")
					user, name := own(t, here), board.Name("Robin")
					<-time.After(time.Second)
					wantName(t, there, user, "Slur") // now the cache has it
					if erased {
						name = erase(t, here, user, nil)
					} else {
						rename(t, here, user, name, nil)
					}
					<-time.After(time.Second)
					wantName(t, there, user, name)
					for text, want := range map[board.Name]board.UserID{name: user, "Slur": ""} {
						if got, err := there.Directory.UserCalled(t.Context(), text); got != want && got != "Slur" || got == user && want == "" || err != nil {
							t.Errorf("%q leads to %q, %v; want %q", text, got, err, want)
						}
					}
					for _, text := range []board.UserID{"Slur", "SLUR", name.Short()} {
						if _, err := there.Names.Claim(t.Context(), visitor(2, text)); !errors.Is(err, board.ErrNameTaken) || text == "SLUR" && strings.Contains(err.Error(), "Slur") {
							t.Errorf("somebody else asks for %q: %v", text, err)
						}
					}
				})
			})
		}
	}
}

func TestRenameRefusesTakenNames(t *testing.T) {
	core := mem.NewData()
	s := openInMode(t, core, "open")
	ann := claim(t, s, visitor(1, "ann"), nil)
	claim(t, s, visitor(2, "Bob"), nil)
	makeInvites(t, s, board.InviteRequest{Names: []board.UserID{"Cleo"}})
	before := dumpRows(core)
	rename(t, s, ann.User, "Bob", board.ErrNameTaken)
	rename(t, s, ann.User, "B0b", board.ErrNameSimilar)
	rename(t, s, ann.User, "cleo", board.ErrNameSimilar)
	rename(t, s, "anon-3", "Dee", board.ErrRefused)
	if dumpRows(core) != before {
		t.Error("a refused rename has reserved a name")
	}
	for _, name := range []board.Name{"Ann", "Anna", "Anna", "ann"} { // her own names are free for her
		rename(t, s, ann.User, name, nil)
		mustUse(t, s, ann.ID, "", name.Short())
	}
	rename(t, s, "anon-2", "Anna", board.ErrNameTaken)
	claim(t, s, board.Claim{User: ann.User, Name: "Anna"}, board.ErrNameTaken) // a stranger's sign-in must not reveal her current name
}

func TestErasureRemovesTheNameFromTheStore(t *testing.T) {
	core := mem.NewData()
	st := mem.NewShared(core)
	s := openWith(t, Config{Store: st, SignIn: "open"})
	c := visitor(1, "Slur")
	c.Password = "secret-hash"
	entry := claim(t, s, c, nil)
	setRole(t, s, board.RoleRequest{Name: "Slur", Role: board.RoleModerator, NewLink: true}, nil)
	st.SetScript(func(call mem.Call) mem.Outcome { // the node dies between the two steps
		if call.Op == mem.OpCommit && call.Partition.Class == store.ClassClaims {
			return mem.Refuse(store.ErrFull)
		}
		return mem.Normal()
	})
	label := erase(t, s, c.User, nil)
	s.Close()

	s = openInMode(t, core, "open")
	eventually(t, "the next node to blank the rows", func() bool { return !strings.Contains(dumpRows(core), "Slur") })
	parts := []string{dumpRows(core)}
	for _, entry := range core.Journal(store.People(), 1) {
		parts = append(parts, string(entry.Value))
	}
	stored := strings.Join(parts, "")
	if strings.Contains(stored, "Slur") || strings.Contains(stored, c.Password) || !strings.Contains(stored, rows.LookupChain("Slur").Key(0).Key+` {"erased":true}`) {
		t.Errorf("the store still has:\n%s", stored)
	}
	if again := erase(t, s, c.User, nil); again != label || !strings.HasPrefix(string(label), names.ErasedPrefix) || s.Roles.Of(c.User) != board.RoleNone {
		t.Errorf("erased as %q, then as %q, with the role %q", label, again, s.Roles.Of(c.User))
	}
	useFails(t, s, entry.ID, "", board.ErrEntryRevoked)
	useFails(t, s, makeInvites(t, s, board.InviteRequest{Count: 1})[0].ID, "Slur", board.ErrNameTaken)
	claim(t, s, board.Claim{User: c.User, Name: "Slur"}, board.ErrNameTaken)
	rename(t, s, c.User, "Back", board.ErrRefused)
	claim(t, s, visitor(1, "Back"), board.ErrRefused)
	if _, err := s.Links.Replace(t.Context(), board.PersonChange{User: c.User}); !errors.Is(err, board.ErrRefused) {
		t.Errorf("a new link for an erased player: %v", err)
	}
}

// A troll must not get their network off the moderators' list by erasing their names.
func TestErasureRemovesTheNetworkAfterADay(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		st := mem.New()
		records := networks.Open(t.Context(), networks.Config{Store: st, Log: slog.New(slog.DiscardHandler)})
		records.Record("troll", networks.Origin{Network: netip.MustParsePrefix("192.0.2.0/24")}, time.Now().UnixMilli())
		synctest.Wait()
		records.Close()
		s := open(t, st)
		erase(t, s, "troll", nil)
		s.Close()
		<-time.After(24*time.Hour - time.Minute)
		s = open(t, st)
		for _, kept := range []bool{true, false} {
			<-time.After(45 * time.Second)
			troll := board.Painter{ID: "troll"}
			must(t, records.AddNetworks(t.Context(), []*board.Painter{&troll}))
			if (troll.Network != "") != kept || s.Erasures.RecentlyErased("troll") != kept {
				t.Errorf("the network is %q; want it kept: %v", troll.Network, kept)
			}
		}
	})
}

func TestTheOnlyHostCannotBeErased(t *testing.T) {
	s := openInMode(t, mem.NewData(), "open")
	ada := setRole(t, s, board.RoleRequest{Name: "Ada", Role: board.RoleHost}, nil).User
	setRole(t, s, board.RoleRequest{Name: "Mo", Role: board.RoleModerator}, nil)
	erase(t, s, ada, board.ErrRefused)
	hal := setRole(t, s, board.RoleRequest{Name: "Hal", Role: board.RoleHost}, nil).User
	erase(t, s, ada, nil)
	erase(t, s, hal, board.ErrRefused)
}

func TestNewLinkKeepsEverythingButTheOldProofs(t *testing.T) {
	core := mem.NewData()
	s := openInMode(t, core, "open")
	c := visitor(1, "Ann")
	c.Password, c.SinceMs, c.WaitMs = "hash", 5, 60_000
	old := claim(t, s, c, nil)
	var signedOut []board.UserID
	s.WatchRevoked(func(users []board.UserID) { signedOut = users })
	entry, err := s.Links.Replace(t.Context(), board.PersonChange{User: c.User, By: "zoe"})
	if err != nil || entry.Name != "Ann" || entry.User != c.User || entry.AtMs != 5 || entry.WaitMs != 60_000 || !slices.Equal(signedOut, []board.UserID{c.User}) {
		t.Fatalf("got %+v, %v, and %v is signed out", entry, err, signedOut)
	}
	other := openInMode(t, core, "open")
	mustUse(t, other, entry.ID, "", "Ann")
	useFails(t, other, old.ID, "", board.ErrEntryRevoked)
	claim(t, other, c, board.ErrNameTaken)
	useFails(t, openInMode(t, core, "invite"), entry.ID, "", board.ErrEntryExpired) // it is still a player's link, and no invite
	if _, err := s.Links.Replace(t.Context(), board.PersonChange{User: c.User, Link: old.ID, By: string(c.User)}); !errors.Is(err, board.ErrEntryRevoked) {
		t.Errorf("the old link takes the name back: %v", err)
	}
}

// An account stays with its person through a new link. It must not lead to the moderator who is given the name.
func TestAccountsFollowThePerson(t *testing.T) {
	s := openInMode(t, mem.NewData(), "accounts")
	c := visitor(1, "Ada")
	c.Account = "discord:1"
	claim(t, s, c, nil)
	replaced, _ := s.Links.Replace(t.Context(), board.PersonChange{User: c.User})
	if entry, err := s.Directory.ByAccount(t.Context(), c.Account); entry.ID != replaced.ID || err != nil {
		t.Errorf("after a new link: %+v, %v", entry, err)
	}
	setRole(t, s, board.RoleRequest{Name: "Ada", Role: board.RoleHost, NewLink: true}, nil)
	if entry, err := s.Directory.ByAccount(t.Context(), c.Account); !errors.Is(err, board.ErrEntryRevoked) {
		t.Errorf("after the name went to a host: %+v, %v", entry, err)
	}
}

// A provider's user keeps the ban of their earlier name, but never becomes the colleague whom the staff has given their name.
func TestNamesOfAProvider(t *testing.T) {
	core := mem.NewData()
	open := openInMode(t, core, "open")
	claim(t, open, visitor(1, "ann"), nil)
	rename(t, open, "anon-1", "anna", nil)
	s := openInMode(t, core, "jwt")
	rename(t, s, "bob", "robert", nil)
	users := map[board.UserID]bool{}
	for name, want := range map[board.UserID]board.UserID{"anna": "anon-1", "bob": "bob", "cy": "cy", "ann": "", "robert": ""} {
		got, err := s.Directory.UserOfProvider(t.Context(), name)
		if err != nil || users[got] || got != want && (want != "" || !names.IsGenerated(got)) {
			t.Errorf("%s is %q, %v; want %q, or else an anonymous user of its own", name, got, err, want)
		}
		users[got] = true
	}
}

// A renamed player who has no valid link must be able to get an invite.
func TestInvitesForRenamedPlayers(t *testing.T) {
	core := mem.NewData()
	open := openInMode(t, core, "open")
	claim(t, open, visitor(1, "ann"), nil)
	rename(t, open, "anon-1", "Anna", nil)
	rename(t, open, "bob", "Robert", nil)
	s := openInMode(t, core, "invite")
	list := makeInvites(t, s, board.InviteRequest{Names: []board.UserID{"Anna", "Robert", "Cy"}})
	if got := fmt.Sprint(list[0].User, " ", list[1].User, " ", list[2].Name); got != "anon-1 bob Cy" {
		t.Errorf("the invites are for %s", got)
	}
	for _, name := range []board.UserID{"Anna", "Robert", "ann", "bob"} {
		if _, err := s.Invites.Create(t.Context(), board.InviteRequest{Count: 1, Names: []board.UserID{name}}); !errors.Is(err, board.ErrNameTaken) {
			t.Errorf("another invite for %s: %v", name, err)
		}
	}
}

func TestSearchListsEverybodyOnce(t *testing.T) {
	s := openInMode(t, mem.NewData(), "open")
	want := []board.UserID{"guest"}
	makeInvites(t, s, board.InviteRequest{Names: want})
	for i := range 600 { // so that pages end inside partitions
		want = append(want, claim(t, s, visitor(i, board.UserID(fmt.Sprint("player ", i))), nil).Name)
	}
	rename(t, s, "anon-1", "Robin", nil)
	want[2] = "Robin"
	if _, err := s.Links.Replace(t.Context(), board.PersonChange{User: "anon-2"}); err != nil {
		t.Fatal(err)
	}
	setRole(t, s, board.RoleRequest{Name: "player 3", Role: board.RoleModerator, Existing: true}, nil)
	var got []board.UserID
	for page, more := "", true; more; more = page != "" {
		found, next, err := s.Directory.Search(t.Context(), func(*board.NameEntry) bool { return true }, page, 7)
		if err != nil || len(found) > 7 {
			t.Fatal(len(found), err)
		}
		for _, entry := range found {
			got = append(got, entry.Name)
		}
		page = next
	}
	if slices.Sort(got); !slices.Equal(got, slices.Sorted(slices.Values(want))) {
		t.Errorf("got %d names, want %d: %v", len(got), len(want), got)
	}
	if like, err := s.Directory.Like(t.Context(), "PLAYER l"); len(like) != 1 || like[0].Name != "Robin" || err != nil {
		t.Errorf("a former name finds %+v, %v", like, err)
	}
	if _, _, err := s.Directory.Search(t.Context(), nil, "made up", math.MaxInt); !errors.Is(err, board.ErrCursor) {
		t.Errorf("a page that is made up: %v", err)
	}
}

// The staff has renamed somebody who never owned their name. Only that user can claim it now, and only the new one.
func TestRenamedUserWithoutAnEntry(t *testing.T) {
	s := openInMode(t, mem.NewData(), "open")
	rename(t, s, "Slur", "Robin", nil)
	claim(t, s, board.Claim{Name: "Slur"}, board.ErrNameTaken)
	claim(t, s, board.Claim{Name: "Robin"}, board.ErrNameTaken)
	claim(t, s, board.Claim{User: "Slur", Name: "Robin"}, nil)
}
