package networks

import (
	"errors"
	"fmt"
	"log/slog"
	"net/netip"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
	"github.com/placed-board/placed/store/pebble"
	"github.com/placed-board/placed/test/kit/testlog"
	"github.com/placed-board/placed/test/kit/testwait"
)

var (
	school = netip.MustParsePrefix("198.51.100.0/24")
	cafe   = netip.MustParsePrefix("2001:db8:7::/48")

	discard    = slog.New(slog.DiscardHandler)
	errDown    = errors.New("the store is down")
	eventually = testwait.Within(20 * time.Second)
)

func open(t *testing.T, st store.Store) *Service {
	s := Open(t.Context(), Config{Store: st, SessionKey: []byte("key"), Log: discard})
	t.Cleanup(s.Close)
	return s
}

func lookUp(t *testing.T, s *Service, user board.UserID) board.Painter {
	t.Helper()
	p := board.Painter{ID: user}
	if err := s.AddNetworks(t.Context(), []*board.Painter{&p}); err != nil {
		t.Fatal(err)
	}
	return p
}

// recordNow records a user whose turn is not known.
func recordNow(s *Service, user board.UserID, from Origin, arrivedMs int64) {
	if onTurn := s.Record(user, from, arrivedMs); onTurn != nil {
		onTurn(0, 0)
	}
}

// place records a user in a synctest bubble, and returns the ID of their network.
func place(t *testing.T, s *Service, user board.UserID, network netip.Prefix) string {
	t.Helper()
	recordNow(s, user, Origin{Network: network}, 0)
	synctest.Wait()
	return lookUp(t, s, user).Network
}

// closeFor closes a network, and returns the end.
func closeFor(t *testing.T, s *Service, id string, d time.Duration) int64 {
	t.Helper()
	untilMs := time.Now().Add(d).UnixMilli()
	if err := s.CloseNetwork(t.Context(), id, untilMs); err != nil {
		t.Fatal(err)
	}
	return untilMs
}

func wantRefused(t *testing.T, when string, s *Service, network netip.Prefix, wantMs int64) {
	t.Helper()
	if got := s.RefusedUntil(network); got != wantMs {
		t.Errorf("%s: %v is refused until %d, want %d", when, network, got, wantMs)
	}
}

// Two nodes make the first salt at once. If each kept its own, one troll would be two groups.
func TestNodesAgreeOnIDs(t *testing.T) {
	config := pebble.DefaultConfig(t.TempDir())
	config.Logger, config.MemTableBytes, config.MinFreeBytes = discard, 1<<20, 0
	disk, err := pebble.Open(config)
	if err != nil {
		t.Fatal(err)
	}
	defer disk.Close()
	for name, st := range map[string]store.Store{"mem": mem.New(), "pebble": disk} {
		t.Run(name, func(t *testing.T) {
			nodes, networks := []*Service{open(t, st), open(t, st)}, []netip.Prefix{school, school, cafe}
			painters := make([]*board.Painter, 3*readsAtOnce)
			for i := range painters {
				painters[i] = &board.Painter{ID: board.UserID(fmt.Sprint("guest", i))}
				recordNow(nodes[i%2], painters[i].ID, Origin{Network: networks[i%3]}, int64(i+1))
			}
			sizes := map[string]int{}
			eventually(t, "all records", func() bool {
				clear(sizes)
				err := nodes[0].AddNetworks(t.Context(), painters)
				for _, p := range painters {
					sizes[p.Network]++
				}
				return err == nil && sizes[""] == 0
			})
			if first := painters[0]; len(sizes) != 2 || sizes[first.Network] != 2*readsAtOnce || first.ArrivedMs != 1 {
				t.Errorf("got the groups %v and %+v", sizes, first)
			}
			untilMs := closeFor(t, nodes[0], painters[0].Network, time.Hour)
			wantRefused(t, "after a restart", open(t, st), school, untilMs)
		})
	}
}

// A read for each newcomer would be one more request to Cassandra. Writing without it must not undo an erasure.
func TestNewcomersAreRecordedWithoutARead(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		st := mem.New()
		s := open(t, st)
		id := place(t, s, "first", school)
		if err := Erase(t.Context(), st, "erased"); err != nil {
			t.Fatal(err)
		}
		var reads atomic.Int64
		st.SetScript(func(c mem.Call) mem.Outcome {
			if c.Op == mem.OpRow {
				reads.Add(1)
			}
			return mem.Normal()
		})
		s.SignedIn("ann", Origin{Network: school})
		s.SignedIn("erased", Origin{Network: school})
		if got := place(t, s, "ann", school); got != id || reads.Load() != 1 { // that of the look-up
			t.Errorf("got the network %q after %d reads, want %q after 1", got, reads.Load(), id)
		}
		if got := place(t, s, "erased", school); got != "" {
			t.Errorf("an erased user has the network %q", got)
		}
	})
}

// Without both secrets, nobody may be able to try out which network an ID stands for.
func TestIDNeedsKeyAndSalt(t *testing.T) {
	one, other := salt{Random: "one"}, salt{Random: "other"}
	if id := one.id([]byte("key"), school); !isID(id) || id == other.id([]byte("key"), school) || id == one.id([]byte("new key"), school) {
		t.Errorf("the ID %q is invalid, or the same with another salt or key", id)
	}
}

func TestOnlyTheFirstPlacementCostsAWrite(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		st := mem.New()
		s := open(t, st)
		atSchool := place(t, s, "ann", school)
		var calls atomic.Int64
		st.SetScript(func(mem.Call) mem.Outcome {
			calls.Add(1)
			return mem.Normal()
		})
		s.SignedIn("troll", Origin{Network: school})
		s.SignedIn("troll", Origin{Network: cafe}) // renewing the token changes nothing
		recordNow(s, "ann", Origin{Network: cafe}, 0)
		if synctest.Wait(); calls.Load() != 0 {
			t.Errorf("a sign-in and a second placement made %d calls to the store", calls.Load())
		}
		if place(t, s, "troll", cafe) != atSchool || place(t, open(t, st), "ann", cafe) != atSchool {
			t.Error("a player has left the network of their sign-in")
		}
	})
}

// With a few writes at a time, a slow disk would record only a part of a rush.
func TestRushOfNewcomersIsRecorded(t *testing.T) {
	const perSecond, writeTakes = 1200, 20 * time.Millisecond
	synctest.Test(t, func(t *testing.T) {
		st := mem.New()
		s := open(t, st)
		var writes atomic.Int64
		st.SetScript(func(c mem.Call) mem.Outcome {
			if c.Commit != nil && c.Commit.Rows[0].Key != stateRow.Key {
				writes.Add(1)
			}
			return mem.Normal().After(writeTakes)
		})
		rush := func(s *Service) {
			for i := range 2 * perSecond {
				recordNow(s, board.UserID(fmt.Sprint(i)), Origin{Network: school}, 0)
				time.Sleep(time.Second / perSecond)
			}
			s.Close() // some records still wait
		}
		rush(s)
		rush(open(t, st)) // after a restart, the same players return
		if got := writes.Load(); got < 2*perSecond || got > 2*perSecond+writesAtOnce {
			t.Errorf("%d writes for %d players", got, 2*perSecond)
		}
	})
}

func TestClosing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		core := mem.NewData()
		here, otherStore := open(t, mem.NewShared(core)), mem.NewShared(core)
		there := open(t, otherStore)
		pass := func(d time.Duration) {
			time.Sleep(d)
			synctest.Wait()
		}
		id := place(t, here, "troll", school)
		untilMs := closeFor(t, here, id, time.Minute)
		wantRefused(t, "at once", here, school, untilMs)
		wantRefused(t, "another network", here, cafe, 0)
		if got, err := there.ClosedUntil(t.Context(), id); got != untilMs || err != nil {
			t.Errorf("ClosedUntil: %d, %v", got, err)
		}
		pass(pollEvery)
		wantRefused(t, "on another node", there, school, untilMs)

		otherStore.SetScript(func(mem.Call) mem.Outcome { return mem.Fail(errDown) })
		pass(trustedFor)
		wantRefused(t, "in a short outage", there, school, untilMs)
		pass(pollEvery)
		wantRefused(t, "in a long outage", there, school, 0)
		wantRefused(t, "after a start in an outage", open(t, otherStore), school, 0)

		pass(time.Until(time.UnixMilli(untilMs)))
		wantRefused(t, "at the end", here, school, 0)
		closeFor(t, here, id, time.Hour)
		if err := here.CloseNetwork(t.Context(), id, 0); err != nil {
			t.Fatal(err)
		}
		wantRefused(t, "opened again", here, school, 0)
	})
}

func TestClosingIsRefused(t *testing.T) {
	s := open(t, mem.New())
	for _, id := range []string{"", "198.51.100.0/24", "0123456789ABCDEF", "0123456789abcdef0", "0123456789abcd"} {
		if err := s.CloseNetwork(t.Context(), id, board.BannedForever); !errors.Is(err, board.ErrRefused) {
			t.Errorf("%q: %v", id, err)
		}
	}
	for i := range closedMax + 1 {
		if err := s.CloseNetwork(t.Context(), fmt.Sprintf("%016x", i), board.BannedForever); (err != nil) != (i == closedMax) || err != nil && !errors.Is(err, board.ErrRefused) {
			t.Fatalf("network %d: %v", i, err)
		}
	}
	if err := s.CloseNetwork(t.Context(), fmt.Sprintf("%016x", 0), 0); err != nil {
		t.Errorf("cannot open one of them: %v", err)
	}
}

func TestChangeOfTheSalt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		st := mem.New()
		s := open(t, st)
		restartAfter := func(ms int64) { // without the polls of all those days
			s.Close()
			time.Sleep(time.Duration(ms) * time.Millisecond)
			s = open(t, st)
		}
		old, arrivedMs := place(t, s, "troll", school), time.Now().UnixMilli()
		place(t, s, "gone", school)
		restartAfter(saltUsedMs - 1)
		place(t, s, "troll", school)
		time.Sleep(time.Millisecond)

		renewed := place(t, s, "troll", school)
		if renewed == old || place(t, s, "new", school) != renewed || lookUp(t, s, "troll").ArrivedMs != arrivedMs {
			t.Errorf("an active player has %+v, want the new ID of their network", lookUp(t, s, "troll"))
		}
		wantRefused(t, "closed by its old ID", s, school, closeFor(t, s, old, 1000*time.Hour))

		if s.recordedEarlier(checkedTurns+1, time.Now().UnixMilli()+1) {
			t.Error("a renewal that a crash has lost would not be repaired while the old ID still works")
		}

		first := s.known.Load().Salts[0].Random
		restartAfter(saltKeptMs - saltUsedMs)
		if stored, _ := st.Data().Row(stateRow.Partition, stateRow.Key); strings.Contains(string(stored), first) || lookUp(t, s, "gone").Network != old {
			t.Errorf("the old salt must go, and its records stay: %s", stored)
		}
	})
}

// Placements go on while the store hangs, and everybody gets their record afterwards.
func TestRecordsCatchUpAfterAnOutage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		st, logs := mem.New(), &testlog.Buffer{}
		s := Open(t.Context(), Config{Store: st, Log: slog.New(slog.NewTextHandler(logs, nil))})
		defer s.Close()
		id := place(t, s, "ann", school)
		st.SetScript(func(mem.Call) mem.Outcome { return mem.Fail(errDown).After(time.Second) })
		for i := range queueMax + writesAtOnce {
			recordNow(s, board.UserID(fmt.Sprint(i)), Origin{Network: school}, 0)
		}
		synctest.Wait()
		for i := range writesAtOnce + 1 {
			recordNow(s, board.UserID(fmt.Sprint("dropped", i)), Origin{Network: school}, 0)
		}
		st.SetScript(nil)
		time.Sleep(2*time.Second + retryAfter)
		for _, user := range []board.UserID{"0", board.UserID(fmt.Sprint("dropped", writesAtOnce))} {
			if lookUp(t, s, user).Network != "" || place(t, s, user, school) != id {
				t.Errorf("%s must get a record at their next placement", user)
			}
		}
		if text := logs.String(); strings.Count(text, "\n") != 1 || strings.Contains(text, "198.51") {
			t.Errorf("want one warning without an address: %s", text)
		}
	})
}

func TestNewcomersAreRecordedBeforeABacklog(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		st := mem.New()
		s := open(t, st)
		place(t, s, "ann", school)
		st.SetScript(func(mem.Call) mem.Outcome { return mem.Normal().After(time.Second) })
		for i := range 10 * writesAtOnce {
			recordNow(s, board.UserID(fmt.Sprint(i)), Origin{Network: school}, time.Now().Add(-time.Hour).UnixMilli())
		}
		recordNow(s, "new", Origin{Network: school}, time.Now().UnixMilli())
		time.Sleep(5 * time.Second) // enough for two records of each writer
		if lookUp(t, s, "new").Network == "" {
			t.Error("the newcomer waits behind returning players")
		}
	})
}

func TestErasedRecordNeverReturns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		st := mem.New()
		place(t, open(t, st), "ann", school)
		for _, user := range []board.UserID{"ann", "still queued"} {
			if err := Erase(t.Context(), st, user); err != nil {
				t.Fatal(err)
			}
			s := open(t, st)
			if place(t, s, user, school); lookUp(t, s, user) != (board.Painter{ID: user}) {
				t.Errorf("got %+v", lookUp(t, s, user))
			}
		}
	})
}

func TestDamagedRowsAreReplaced(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		st, ann := mem.New(), recordRow("ann")
		st.Data().Commit(&store.Commit{Partition: stateRow.Partition, Rows: []store.Row{{Key: stateRow.Key, Value: []byte("{")}}})
		st.Data().Commit(&store.Commit{Partition: ann.Partition, Rows: []store.Row{{Key: ann.Key, Value: []byte("{")}}})
		if id := place(t, open(t, st), "ann", school); !isID(id) {
			t.Errorf("got the ID %q", id)
		}
	})
}

// The backup has a salt of its own, and a network that was opened since.
func TestCarryStatePrefersTheReplacedBoard(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		replaced, backup := mem.New(), mem.New()
		newer, older := open(t, replaced), open(t, backup)
		untilMs := closeFor(t, newer, place(t, newer, "troll", school), time.Hour)
		closeFor(t, older, place(t, older, "ann", cafe), time.Hour)
		for _, from := range []store.Store{replaced, mem.New()} { // an empty board has nothing newer
			if _, err := CarryState(t.Context(), from, backup, false, func(err error) { t.Error(err) }); err != nil {
				t.Fatal(err)
			}
			restored := open(t, backup)
			wantRefused(t, "closed since", restored, school, untilMs)
			wantRefused(t, "opened since", restored, cafe, 0)
		}
	})
}

// A server that started before the restore has a salt of its own. That must not open the backup's networks.
func TestCarryStateOfAnUnrelatedBoardOnlyAdds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		replaced, backup := mem.New(), mem.New()
		other, own := open(t, replaced), open(t, backup)
		schoolMs := closeFor(t, other, place(t, other, "troll", school), time.Hour)
		cafeMs := closeFor(t, own, place(t, own, "ann", cafe), 2*time.Hour)
		for _, want := range []int{1, 0} {
			closed, err := CarryState(t.Context(), replaced, backup, true, func(err error) { t.Error(err) })
			if closed != want || err != nil {
				t.Fatalf("got %d new closures and %v, want %d", closed, err, want)
			}
		}
		restored := open(t, backup)
		wantRefused(t, "closed on the replaced board", restored, school, schoolMs)
		wantRefused(t, "closed in the backup", restored, cafe, cafeMs)
	})
}

// Each case is a player without a record. So they get one exactly if the node looks for it.
func TestReturningPlayersCostNoRead(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := open(t, mem.New())
		place(t, s, "first", school)
		saltMs := time.Now().UnixMilli()
		for user, c := range map[board.UserID]struct {
			turn       uint64
			previousMs int64
			looksForIt bool
		}{
			"regular":              {checkedTurns + 1, saltMs + 1, false},
			"in the first turns":   {checkedTurns, saltMs + 1, true},
			"in a checked turn":    {2 * recheckEvery, saltMs + 1, true},
			"last before the salt": {checkedTurns + 1, saltMs - 1, true},
			"in an unknown turn":   {0, 0, true},
		} {
			s.Record(user, Origin{Network: school}, 0)(c.turn, c.previousMs)
			synctest.Wait()
			if got := lookUp(t, s, user).Network != ""; got != c.looksForIt {
				t.Errorf("%s: recorded: %v, want %v", user, got, c.looksForIt)
			}
		}
		if s.Record("newcomer", Origin{Network: school}, saltMs) != nil {
			t.Error("a newcomer's record waits for their turn, so a retry after a crash would not repair it")
		}
	})
}
