package people

import (
	"context"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/people/internal/gate"
	"github.com/placed-board/placed/services/people/names"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
	"github.com/placed-board/placed/test/kit/testlog"
)

// visitor returns the claim of an anonymous visitor, who repeats its ID in a retry.
func visitor(n int, name board.UserID) board.Claim {
	return board.Claim{ID: fmt.Sprintf("%016x", n), User: board.UserID(fmt.Sprint("anon-", n)), Name: name}
}

func wantName(t *testing.T, s *Service, user board.UserID, want board.Name) {
	t.Helper()
	if got, err := s.Directory.NameOf(t.Context(), user); got != want || err != nil {
		t.Errorf("%s is called %q (%v), want %q", user, got, err, want)
	}
}

// Claims, invites and renames compete on three nodes, while the store loses answers and applies commits late.
func TestNodesRaceForNamesThatLookAlike(t *testing.T) {
	spellings := []board.UserID{"Ann", "ann", "\u0410nn", "Ian", "lan", "ian", "Lan", "LAN", "Tom", "Torn", "T0M"}
	for range 20 {
		synctest.Test(t, func(t *testing.T) {
			core := mem.NewData()
			var winners sync.Map // name by user
			var wg sync.WaitGroup
			for node := range 3 {
				st := mem.NewShared(core)
				s := openWith(t, Config{Store: st, SignIn: "open"})
				st.SetScript(func(c mem.Call) mem.Outcome {
					outcomes := []mem.Outcome{mem.Normal(), mem.Normal(), mem.UnknownApplied(), mem.UnknownDropped(), mem.AppliedLate(1)}
					if c.Op != mem.OpCommit {
						outcomes = outcomes[:1]
					}
					return outcomes[rand.IntN(len(outcomes))].After(rand.N(time.Millisecond))
				})
				for i, name := range spellings {
					wg.Go(func() {
						entry, err := takeInSomeWay(t.Context(), s, visitor(node*100+i, name))
						if err == nil {
							winners.Store(entry.User, entry.FullName())
						} else if !errors.Is(err, board.ErrNameTaken) && !errors.Is(err, board.ErrUnknown) {
							t.Error(err)
						}
					})
				}
			}
			wg.Wait()
			s, owned := openInMode(t, core, "open"), names.NewIndex()
			for _, entry := range entries(t, s) {
				if like := owned.Like(entry.FullName()); len(like) > 0 {
					t.Errorf("%q and %q both have an owner", entry.Name, like)
				}
				owned.Add(entry.FullName())
			}
			winners.Range(func(user, name any) bool {
				wantName(t, s, user.(board.UserID), name.(board.Name))
				return true
			})
			if len(owned.Like("Ann")) != 1 {
				t.Error("nobody got the name Ann")
			}
		})
	}
}

// takeInSomeWay gets the claim's name by a claim, an invite or a rename.
func takeInSomeWay(ctx context.Context, s *Service, c board.Claim) (board.NameEntry, error) {
	switch name := c.Name; rand.IntN(4) {
	case 0:
		list, err := s.Invites.Create(ctx, board.InviteRequest{Count: 1, Names: []board.UserID{name}})
		return append(list, board.NameEntry{})[0], err
	case 1:
		c.Name = "first name " + c.User
		if _, err := s.Names.Claim(ctx, c); err != nil {
			return board.NameEntry{}, err
		}
		return s.Names.Rename(ctx, board.PersonChange{User: c.User, Name: board.Name(name)})
	}
	return s.Names.Claim(ctx, c)
}

// When the store fails in the middle of a claim, nobody has half a name, and a retry on another node finishes the claim.
func TestClaimFailsAtEveryCommit(t *testing.T) {
	c := visitor(1, "Ian") // two skeletons
	c.Account = "discord:1"
	const commits = 4 // both skeletons, the user, the account
	for working := range int64(commits + 1) {
		core := mem.NewData()
		st := mem.NewShared(core)
		var count atomic.Int64
		st.SetScript(func(call mem.Call) mem.Outcome {
			if call.Op == mem.OpCommit && count.Add(1) > working {
				return mem.Refuse(store.ErrFull)
			}
			return mem.Normal()
		})
		if _, err := openWith(t, Config{Store: st, SignIn: "accounts"}).Names.Claim(t.Context(), c); errors.Is(err, store.ErrFull) != (working < commits) {
			t.Fatalf("%d commits work: %v", working, err)
		}
		other := openInMode(t, core, "accounts")
		if _, err := other.Directory.ByAccount(t.Context(), c.Account); errors.Is(err, board.ErrEntryUnknown) != (working < commits) {
			t.Errorf("%d commits work: the account gets %v", working, err)
		}
		retry := c
		retry.ID = ""
		entry := claim(t, other, retry, nil)
		mustUse(t, other, entry.ID, "", "Ian")
		if list := entries(t, other); len(list) != 1 || list[0].User != c.User {
			t.Errorf("%d commits work: after the retry, the board has %+v", working, list)
		}
	}
}

func TestProgramsGetTheirNamesAtTheirAddress(t *testing.T) {
	s := openInMode(t, mem.NewData(), "open")
	n1, nl := claim(t, s, board.Claim{Name: "n1", Address: "a"}, nil), claim(t, s, board.Claim{Name: "nl", Address: "a"}, nil)
	for _, entry := range []board.NameEntry{n1, nl} {
		if again := claim(t, s, board.Claim{Name: entry.Name, Address: "a"}, nil); again != entry {
			t.Errorf("got %+v, then %+v", entry, again)
		}
		if owner, err := s.Directory.Owner(t.Context(), entry.FullName()); owner != entry || err != nil {
			t.Errorf("%s belongs to %+v, %v", entry.Name, owner, err)
		}
		claim(t, s, board.Claim{Name: entry.Name, Address: "b"}, board.ErrNameTaken)
		claim(t, s, visitor(1, entry.Name), board.ErrNameTaken)
	}
	claim(t, s, board.Claim{Name: "nI", Address: "b"}, board.ErrNameSimilar)

	claim(t, s, visitor(2, "Ann"), nil)
	claim(t, s, board.Claim{Name: "guarded", Address: "a", Password: "hash"}, nil)
	mustUse(t, s, n1.ID, "", "n1")
	claim(t, s, board.Claim{Name: "helper", Address: "a"}, nil)
	setRole(t, s, board.RoleRequest{Name: "helper", Role: board.RoleModerator, Existing: true}, nil)
	setRole(t, s, board.RoleRequest{Name: "nl", Role: board.RoleModerator, Existing: true}, board.ErrRefused) // a stranger may have its second token
	for _, name := range []board.UserID{"Ann", "guarded", "n1", "helper"} {                                   // a browser's, with a password, opened by its link, with a role
		claim(t, s, board.Claim{Name: name, Address: "a"}, board.ErrNameTaken)
	}
}

func TestLongNamesReserveTheirBeginning(t *testing.T) {
	s, long := openInMode(t, mem.NewData(), "open"), board.Name(strings.Repeat("山", 20))
	entry := claim(t, s, visitor(1, board.UserID(long)), nil)
	if entry.Name != long.Short() || entry.DisplayName != long {
		t.Errorf("got %+v", entry)
	}
	for _, name := range []board.Name{long, board.Name(long.Short())} {
		if user, err := s.Directory.UserCalled(t.Context(), name); user != entry.User || err != nil {
			t.Errorf("%s is %q, %v", name, user, err)
		}
	}
	claim(t, s, visitor(2, long.Short()), board.ErrNameTaken)
	claim(t, s, visitor(2, long.Short()+"田"), board.ErrNameSimilar)
}

// Startup time and memory would grow with the players if a node read their rows, or if claims reached the journal.
func TestClaimsCostNothingAtStartup(t *testing.T) {
	core := mem.NewData()
	s := openInMode(t, core, "open")
	fillWithInvites(s, 0)
	for i := range 300 {
		claim(t, s, visitor(i, board.UserID(fmt.Sprint("player ", i))), nil)
	}
	st := mem.NewShared(core)
	st.SetScript(func(c mem.Call) mem.Outcome {
		if c.Partition.Class == store.ClassClaims {
			t.Errorf("a starting node reads %s", c.Partition)
		}
		return mem.Normal()
	})
	openWith(t, Config{Store: st})
	if version := core.Head(store.People()).Version; version != 0 {
		t.Errorf("the journal has %d events, want none", version)
	}
}

func TestFloodOfClaimsIsRefusedAndLogged(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		st, logs := mem.New(), new(testlog.Buffer)
		s, err := Open(t.Context(), Config{Store: st, SignIn: "open", Log: logs.Logger()})
		if err != nil {
			t.Fatal(err)
		}
		defer s.Close()
		claim(t, s, visitor(0, "first"), nil)
		scriptCommits(st, math.MaxInt64, mem.Normal().After(time.Millisecond))
		var busy atomic.Int64
		var wg sync.WaitGroup
		const excess = 50
		for i := range gate.WaitingMax + excess {
			wg.Go(func() {
				if _, err := s.Names.Claim(t.Context(), visitor(i+1, board.UserID(fmt.Sprint("player ", i)))); errors.Is(err, board.ErrRegistryBusy) {
					busy.Add(1)
				} else if err != nil {
					t.Error(err)
				}
			})
		}
		wg.Wait()
		if got := len(entries(t, s)); busy.Load() != excess || got != 1+gate.WaitingMax || logs.Count("try again") != 1 {
			t.Errorf("%d refused, %d names, and the log says: %s", busy.Load(), got, logs)
		}
	})
}

// A visitor who sends many claims at once must not reserve all those names.
func TestOneVisitorReservesOneName(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		st := mem.New()
		s := openWith(t, Config{Store: st, SignIn: "open"})
		scriptCommits(st, math.MaxInt64, mem.Normal().After(time.Millisecond))
		var wg sync.WaitGroup
		for i := range 8 {
			wg.Go(func() { _, _ = s.Names.Claim(t.Context(), visitor(1, board.UserID(fmt.Sprint("name ", i)))) })
		}
		wg.Wait()
		reserved := 0
		for i := range 8 {
			if s.Names.CheckFree(t.Context(), board.Name(fmt.Sprint("name ", i))) != nil {
				reserved++
			}
		}
		if reserved != 1 {
			t.Errorf("%d names are reserved", reserved)
		}
	})
}

// Each read is a request to Cassandra, and these limit how many names it takes in a second.
func TestNewUsersClaimReadsOnlyTheName(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		st := mem.New()
		s, c := openWith(t, Config{Store: st, SignIn: "open"}), visitor(1, "Ann")
		var reads atomic.Int64
		st.SetScript(func(call mem.Call) mem.Outcome {
			if call.Op == mem.OpRow {
				reads.Add(1)
			}
			return mem.Normal()
		})
		s.Directory.NoteNewUser(c.User)
		claim(t, s, c, nil)
		if wantName(t, s, c.User, "Ann"); reads.Load() != 1 {
			t.Errorf("%d reads, want 1", reads.Load())
		}
	})
}

// Boards store these keys and values, so a change would lose every name.
func TestRowsKeepTheirFormat(t *testing.T) {
	core := mem.NewData()
	c := visitor(1, "Ann")
	c.Account, c.SinceMs = "discord:1", 5
	synctest.Test(t, func(t *testing.T) { claim(t, openInMode(t, core, "accounts"), c, nil) })
	const want = `46 link/2e00000000000001 {"user":"anon-1"}
46 user/anon-1 {"name":"Ann","link":"2e00000000000001","sign_in":"accounts","at_ms":5,"used_ms":946684800000,"account":"account/CnaIUnAVpgLCji3tYrrsWw"}
73 name/kV4NfUtALjAX0BC8HA6Dyg {"user":"anon-1"}
239 account/CnaIUnAVpgLCji3tYrrsWw {"user":"anon-1"}
`
	if got := dumpRows(core); got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}

func dumpRows(core *mem.Data) string {
	var b strings.Builder
	for n := range 256 {
		for _, row := range core.Rows(store.Claims(uint8(n))) {
			fmt.Fprintf(&b, "%d %s %s\n", n, row.Key, row.Value)
		}
	}
	return b.String()
}

// The oldest boards have claims in the journal.
func TestClaimInTheJournalKeepsItsName(t *testing.T) {
	st := storeWithEvent([]byte(`{"kind":"claimed","sign_in":"open","ids":["00000000000000aa"],"names":["bot"],"password":"hash","at_ms":1}`))
	s := openWith(t, Config{Store: st, SignIn: "open"})
	if entry := claim(t, s, board.Claim{Name: "bot", Password: "hash"}, nil); entry.ID != "00000000000000aa" {
		t.Errorf("got %+v", entry)
	}
	claim(t, s, visitor(1, "B0T"), board.ErrNameSimilar)
	claim(t, s, visitor(1, "Ann"), nil)
}
