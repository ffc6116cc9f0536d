package people

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
)

const pupil = "Annika"

// giveName gives the name pupil to a new user. link is the ID of an unused invite without a name.
type giveName func(ctx context.Context, s *Service, link string) (board.NameEntry, error)

var waysToGiveAName = map[string]giveName{
	"a card": func(ctx context.Context, s *Service, _ string) (board.NameEntry, error) {
		list, err := s.Invites.Create(ctx, board.InviteRequest{Count: 2, Names: []board.UserID{pupil, "Bob"}})
		if err != nil {
			return board.NameEntry{}, err
		}
		return list[0], nil
	},
	"a guest's choice": func(ctx context.Context, s *Service, link string) (board.NameEntry, error) {
		return s.Links.Use(ctx, link, "", pupil)
	},
	"a visitor's choice": func(ctx context.Context, s *Service, link string) (board.NameEntry, error) {
		return s.Links.Use(ctx, link, "anon-1", pupil)
	},
	"a role": func(ctx context.Context, s *Service, _ string) (board.NameEntry, error) {
		return s.Roles.Set(ctx, board.RoleRequest{Name: pupil, Role: board.RoleModerator})
	},
	"the first host": func(ctx context.Context, s *Service, _ string) (board.NameEntry, error) {
		return s.Roles.UseHostLink(ctx, "00000000000000cc", "", pupil)
	},
}

// storesName reports whether a row or an event has the name pupil.
func storesName(data *mem.Data) bool {
	stored := []byte(dumpRows(data))
	for _, entry := range data.Journal(store.People(), 1) {
		stored = append(stored, entry.Value...)
	}
	return strings.Contains(string(stored), pupil)
}

// Each commit fails once. A retry must get the name, and no trace of the failure may keep it from being erased.
func TestGivenNamesSurviveFailuresAndCanBeErased(t *testing.T) {
	for way, give := range waysToGiveAName {
		t.Run(way, func(t *testing.T) {
			for failing, failed := int64(1), true; failed; failing++ {
				data := mem.NewData()
				st := mem.NewShared(data)
				first := open(t, st)
				link := makeInvites(t, first, board.InviteRequest{Count: 1})[0].ID
				var commits atomic.Int64
				st.SetScript(func(c mem.Call) mem.Outcome {
					if c.Op == mem.OpCommit && commits.Add(1) >= failing {
						return mem.Refuse(errors.New("the node has crashed"))
					}
					return mem.Normal()
				})
				entry, err := give(t.Context(), first, link)
				failed = err != nil

				s := open(t, mem.NewShared(data))
				if failed {
					if list := entries(t, s); len(list) != 1 || list[0].User != "" {
						t.Errorf("commit %d has failed, and left the entries %+v", failing, list)
					}
					if way == "a card" {
						must(t, s.Invites.CheckFree(t.Context(), pupil))
					}
					entry, err = give(t.Context(), s, link)
				}
				if err != nil || entry.Name != pupil || !storesName(data) {
					t.Fatalf("after commit %d has failed: got %+v, %v", failing, entry, err)
				}
				checkErasable(t, s, data, entry.User)
			}
		})
	}
}

// checkErasable replaces the link of the user called pupil, erases them, and checks that their name is gone.
func checkErasable(t *testing.T, s *Service, data *mem.Data, user board.UserID) {
	t.Helper()
	if err := s.Invites.CheckFree(t.Context(), pupil); !errors.Is(err, board.ErrNameTaken) {
		t.Errorf("a name in use is free: %v", err)
	}
	replaced, err := s.Links.Replace(t.Context(), board.PersonChange{User: user, By: string(user)})
	must(t, err)
	mustUse(t, s, replaced.ID, "", pupil)
	setRole(t, s, board.RoleRequest{Name: "Hal", Role: board.RoleHost, By: string(user)}, nil)
	erase(t, s, user, nil)
	if storesName(data) || s.Erasures.KeepsName(user) {
		t.Errorf("the name is stored: %t, and said to be: %t", storesName(data), s.Erasures.KeepsName(user))
	}
	_, err = s.Invites.Create(t.Context(), board.InviteRequest{Count: 1, Names: []board.UserID{pupil}})
	if !errors.Is(err, board.ErrNameTaken) {
		t.Errorf("a card with an erased name: %v", err)
	}
}

// Two hosts, or two clicks, must neither make a card twice nor leave a name that nobody can get.
func TestOneOfTwoEqualListsGetsItsCards(t *testing.T) {
	request := board.InviteRequest{Count: 20}
	for i := range request.Count {
		request.Names = append(request.Names, board.UserID(fmt.Sprint("pupil ", i)))
	}
	for range 20 {
		data := mem.NewData()
		var made atomic.Int64
		var both sync.WaitGroup
		for _, s := range []*Service{openInMode(t, data, "invite"), openInMode(t, data, "invite")} {
			both.Go(func() {
				list, err := s.Invites.Create(t.Context(), request)
				made.Add(int64(len(list)))
				if !errors.Is(err, board.ErrNameTaken) {
					must(t, err)
				}
			})
		}
		both.Wait()
		if list := entries(t, openInMode(t, data, "invite")); made.Load() != 20 || len(list) != 20 {
			t.Fatalf("made %d cards, and the board has %d; want 20", made.Load(), len(list))
		}
	}
}

// A card for a painter whose name is their ID must keep their tiles and their ban.
func TestNamesThatAnErasureOnlyHides(t *testing.T) {
	isKnown := func(_ context.Context, user board.UserID) (bool, error) { return user == "Painter", nil }
	s := openWith(t, Config{Store: mem.New(), KnownUser: isKnown})
	cards := makeInvites(t, s, board.InviteRequest{Names: []board.UserID{"Painter", "Anika", "Bob"}})
	if cards[0].User != "Painter" {
		t.Errorf("the painter's card is for %s", cards[0].User)
	}
	rename(t, s, cards[1].User, pupil, nil)
	for i, want := range []bool{true, true, false} {
		before := s.Erasures.KeepsName(cards[i].User)
		erase(t, s, cards[i].User, nil)
		if after := s.Erasures.KeepsName(cards[i].User); before != want || after != want {
			t.Errorf("the name %s stays: %t before the erasure, %t after it", cards[i].Name, before, after)
		}
	}
}

// An expired card is made again under exactly its name. Another spelling would have no row of its own.
func TestACardIsMadeAgainWithoutItsName(t *testing.T) {
	data := mem.NewData()
	s := openInMode(t, data, "invite")
	expired := makeInvites(t, s, board.InviteRequest{Names: []board.UserID{pupil}, ExpiresMs: 1})[0]
	_, err := s.Invites.Create(t.Context(), board.InviteRequest{Count: 1, Names: []board.UserID{"ANNIKA"}})
	if !errors.Is(err, board.ErrNameSimilar) {
		t.Errorf("another spelling: %v", err)
	}
	again := makeInvites(t, s, board.InviteRequest{Names: []board.UserID{pupil}})[0]
	if again.User != expired.User {
		t.Errorf("the new card is for %s, want %s", again.User, expired.User)
	}
	checkErasable(t, s, data, again.User)
}

// A node that has just looked for a name remembers that its rows are missing.
func TestNewCardsHaveTheirNamesOnOtherNodes(t *testing.T) {
	data := mem.NewData()
	here, there := openInMode(t, data, "invite"), openInMode(t, data, "invite")
	must(t, there.Invites.CheckFree(t.Context(), "Bob"))
	cards := makeInvites(t, here, board.InviteRequest{Names: []board.UserID{pupil, "Bob"}})
	there.Directory.NoteNewUser(cards[0].User)
	if owner, err := there.Directory.Owner(t.Context(), "Bob"); err != nil || owner.ID != cards[1].ID {
		t.Errorf("Bob is %+v, %v", owner, err)
	}
	mustUse(t, there, cards[0].ID, "", pupil)
}

// A read for each card would make the lists of a large board time out. A list without the names would print bad cards.
func TestListsOfManyCards(t *testing.T) {
	const count = 10_000
	st := mem.New()
	s := open(t, st)
	for first := 0; first < count; first += 250 {
		var batch []board.UserID
		for i := range 250 {
			batch = append(batch, board.UserID(fmt.Sprintf("guest %05d", first+i)))
		}
		makeInvites(t, s, board.InviteRequest{Names: batch})
	}
	restarted := open(t, st)
	st.SetScript(func(mem.Call) mem.Outcome { return mem.Fail(errors.New("the store is down")) })
	if _, err := restarted.Invites.List(t.Context()); err == nil {
		t.Error("got a list, although no name can be read")
	}

	var reads atomic.Int64
	st.SetScript(func(mem.Call) mem.Outcome {
		reads.Add(1)
		return mem.Normal()
	})
	list, err := restarted.Invites.List(t.Context())
	if err != nil || len(list) != count || reads.Load() > count/20 {
		t.Fatalf("got %d cards with %d reads, %v", len(list), reads.Load(), err)
	}
	for i, entry := range entries(t, open(t, st)) {
		if want := board.UserID(fmt.Sprintf("guest %05d", i)); entry.Name != want || list[i].Name != want {
			t.Fatalf("got %s and %s, want %s", entry.Name, list[i].Name, want)
		}
	}
}

// A restore must bring back no erased name, and must keep the cards that were made after the backup.
func TestRestoreKeepsCardsAndErasures(t *testing.T) {
	replaced, backup := mem.NewData(), mem.NewData()
	old := openInMode(t, replaced, "open")
	erased := makeInvites(t, old, board.InviteRequest{Names: []board.UserID{pupil}})[0]
	restoreOver(t, replaced, backup)
	erase(t, old, erased.User, nil)
	later := makeInvites(t, old, board.InviteRequest{Names: []board.UserID{"Bob"}})[0]

	s := restoreOver(t, replaced, backup)
	must(t, s.Erasures.BlankAll(t.Context()))
	mustUse(t, s, later.ID, "", "Bob")
	if guest, err := s.Invites.GuestCalled(t.Context(), pupil); guest == "" || err != nil || storesName(backup) {
		t.Errorf("the erased guest is %q, %v; their name is stored: %t", guest, err, storesName(backup))
	}
}
