package bans_test

import (
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/idempotency"
	"github.com/placed-board/placed/services/people"
	"github.com/placed-board/placed/services/people/reports"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
)

func openWith(t testing.TB, cfg people.Config) *people.Service {
	t.Helper()
	cfg.Log = slog.New(slog.DiscardHandler)
	s, err := people.Open(t.Context(), cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(s.Close)
	return s
}

func open(t testing.TB, st store.Store) *people.Service {
	t.Helper()
	return openWith(t, people.Config{Store: st})
}

// trolls returns the users from to to-1. Their IDs take as much room in JSON as any can.
func trolls(from, to int) (users []board.UserID) {
	for i := from; i < to; i++ {
		users = append(users, board.UserID(fmt.Sprintf("%04d%s", i, strings.Repeat(`"`, board.UserBytesMax-4))))
	}
	return users
}

func inHours(n int) int64 { return time.Now().Add(time.Duration(n) * time.Hour).UnixMilli() }

func removalOf(by string, banUntilMs int64, users ...board.UserID) board.BulkAction {
	return board.BulkAction{By: by, Users: users, Scope: board.RemovalScope{Rect: board.Rect{Width: 9, Height: 9}, SinceMs: 5, BanUntilMs: banUntilMs}}
}

func remove(t *testing.T, s *people.Service, request board.BulkAction) string {
	t.Helper()
	id, err := s.Bulk.BeginRemoval(t.Context(), request)
	must(t, err)
	return id
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Error(err)
	}
}

func storedUsers(s *people.Service) (count int) {
	for _, a := range s.Bulk.Actions() {
		count += len(a.Users)
	}
	return count
}

func TestWhichRequestsJoinARemoval(t *testing.T) {
	hour := inHours(1)
	for name, c := range map[string]struct {
		next  board.BulkAction
		joins bool
		adds  int
	}{
		"a repeat":          {removalOf("Ada", hour+3000, trolls(0, 20)...), true, 0},
		"a few more names":  {removalOf("Ada", hour, trolls(2, 23)...), true, 3},
		"a longer ban":      {removalOf("Ada", board.BannedForever, trolls(0, 20)...), true, 20},
		"another moderator": {removalOf("Bo", hour, trolls(1, 21)...), true, 20},
		"one of the names":  {removalOf("Ada", hour, trolls(0, 1)...), false, 1},
		"a far larger one":  {removalOf("Ada", hour, trolls(0, 60)...), false, 60},
	} {
		s := open(t, mem.New())
		first := remove(t, s, removalOf("Ada", hour, trolls(0, 20)...))
		if joins, adds := remove(t, s, c.next) == first, storedUsers(s)-20; joins != c.joins || adds != c.adds {
			t.Errorf("%s: joins %t and adds %d users, want %t and %d", name, joins, adds, c.joins, c.adds)
		}
	}
}

// A user whose ban was lifted may have painted again, so the same request is no repeat for them.
// If it joined the first removal, one undo would bring back both drawings.
func TestRepeatRemovesAnUnbannedUserAgain(t *testing.T) {
	s, request := open(t, mem.New()), removalOf("Ada", board.BannedForever, "eve", "mal")
	first := remove(t, s, request)
	must(t, s.Bans.Record(t.Context(), board.Ban{User: "eve", By: "Bo"}, board.Ban{User: "eve"}))
	second := remove(t, s, request)
	if second == first || s.Bans.Recorded("eve").UntilMs != board.BannedForever {
		t.Errorf("got %+v, want a second removal that bans eve", s.Bulk.Actions())
	}
	if retry := remove(t, s, request); retry != second || len(s.Bulk.Actions()) != 2 {
		t.Errorf("got %+v, want a retry to store nothing", s.Bulk.Actions())
	}
}

func TestKeyTellsARetryFromASecondRemoval(t *testing.T) {
	for name, c := range map[string]struct {
		firstKey, secondKey string
		banUntilMs          int64
		liftsBan            bool
		wantSame            bool
	}{
		"a retry":                           {"a", "a", 0, false, true},
		"a retry without a key":             {"", "", 0, false, true},
		"a retry after the ban was lifted":  {"a", "a", board.BannedForever, true, true},
		"another request for a banned user": {"a", "b", board.BannedForever, false, true},
		"another removal without a ban":     {"a", "b", 0, false, false},
		"another removal after an unban":    {"a", "b", board.BannedForever, true, false},
	} {
		s, request := open(t, mem.New()), removalOf("Ada", c.banUntilMs, "eve")
		first, err := s.Bulk.BeginRemoval(idempotency.With(t.Context(), c.firstKey), request)
		must(t, err)
		must(t, s.Bulk.Finish(t.Context(), s.Bulk.Actions()[0].AtMs))
		if c.liftsBan {
			must(t, s.Bans.Record(t.Context(), board.Ban{User: "eve", By: "Bo"}, board.Ban{User: "eve"}))
		}
		second, err := s.Bulk.BeginRemoval(idempotency.With(t.Context(), c.secondKey), request)
		must(t, err)
		if same := second == first; same != c.wantSame {
			t.Errorf("%s: the same removal: %t, want %t", name, same, c.wantSame)
		}
		if c.liftsBan && c.wantSame && s.Bans.Recorded("eve").UntilMs != 0 {
			t.Errorf("%s has banned the user again", name)
		}
	}
}

func TestTwoNodesStoreOneRemoval(t *testing.T) {
	core := mem.NewData()
	nodes, ids := []*people.Service{open(t, mem.NewShared(core)), open(t, mem.NewShared(core))}, make([]string, 2)
	var running sync.WaitGroup
	for i, s := range nodes {
		running.Go(func() { ids[i] = remove(t, s, removalOf(fmt.Sprint("mod", i), inHours(1), trolls(i, 900+i)...)) })
	}
	running.Wait()
	must(t, nodes[0].Bulk.UndoRemoval(t.Context(), board.BulkAction{By: "Hal", Removal: ids[1]}))
	if inEffect := nodes[0].Bulk.RemovalsInEffect(); ids[0] != ids[1] || len(inEffect) != 0 {
		t.Errorf("got the removals %q, and %d in effect after one undo", ids, len(inEffect))
	}
	if again := remove(t, nodes[1], removalOf("mod1", inHours(1), trolls(1, 901)...)); again == ids[0] {
		t.Error("after an undo, the same request joins the undone removal")
	}
}

func TestRepeatCompletesAnInterruptedRemoval(t *testing.T) {
	st := mem.New()
	var commits atomic.Int64
	st.SetScript(func(c mem.Call) mem.Outcome {
		if c.Op == mem.OpCommit && commits.Add(1) == 3 {
			return mem.Refuse(store.ErrClosed)
		}
		return mem.Normal()
	})
	request := removalOf("Ada", board.BannedForever, trolls(0, board.RemovalUsersMax)...)
	request.Why = strings.Repeat(`"`, board.WhyBytesMax)
	ctx := idempotency.With(t.Context(), "key")
	if _, err := open(t, st).Bulk.BeginRemoval(ctx, request); err == nil {
		t.Fatal("the store has failed, but the removal has not")
	}
	s := open(t, st)
	first := s.Bulk.Actions()[0].ID
	id, err := s.Bulk.BeginRemoval(ctx, request)
	must(t, err)
	if id != first || storedUsers(s) != board.RemovalUsersMax {
		t.Errorf("got removal %s with %d users, want %s with each user once", id, storedUsers(s), first)
	}
}

// banRows stands in for the users' rows.
type banRows struct {
	t    *testing.T
	s    *people.Service
	rows map[board.UserID]board.Ban
}

func (b *banRows) row(user board.UserID) board.Ban {
	row := b.rows[user]
	row.User = user
	return row
}

// ban bans a user as the desk does.
func (b *banRows) ban(user, by board.UserID, untilMs int64) {
	replaced := b.row(user)
	b.rows[user] = board.Ban{User: user, By: by, UntilMs: untilMs, AtMs: time.Now().UnixMilli()}
	must(b.t, b.s.Bans.Record(b.t.Context(), b.rows[user], replaced))
}

// want carries out the bans of all bulk actions, and checks the user's row.
func (b *banRows) want(user, by board.UserID, untilMs int64) {
	b.t.Helper()
	for pass := range 2 {
		changes, err := b.s.Bans.Changes(b.t.Context(), []board.Ban{b.row(user)})
		if must(b.t, err); pass == 1 && len(changes) > 0 {
			b.t.Errorf("the second pass writes %+v", changes)
		}
		for _, ban := range changes {
			b.rows[user] = ban
		}
	}
	if got := b.rows[user]; got.By != by || got.UntilMs != untilMs {
		b.t.Errorf("%s: got %+v, want a ban by %s until %d", user, got, by, untilMs)
	}
}

func TestUndosRestoreBans(t *testing.T) {
	s, hour, day := open(t, mem.New()), inHours(1), inHours(24)
	undo := func(id string) { must(t, s.Bulk.UndoRemoval(t.Context(), board.BulkAction{By: "Hal", Removal: id})) }
	b := &banRows{t, s, map[board.UserID]board.Ban{"short": {User: "short", By: "root", UntilMs: hour, AtMs: 1}}}
	b.ban("long", "Bo", board.BannedForever)
	first := remove(t, s, removalOf("Ada", day, "short", "long", "later", "twice", "new"))
	b.want("short", "Ada", day)
	b.want("long", "Bo", board.BannedForever)
	b.want("new", "Ada", day)
	b.ban("later", "Bo", hour)
	second := remove(t, s, removalOf("Bo", hour, "twice"))
	b.want("twice", "Ada", day)

	undo(first)
	b.want("short", "root", hour)
	b.want("long", "Bo", board.BannedForever)
	b.want("later", "Bo", hour)
	b.want("twice", "Bo", hour)
	b.want("new", "Hal", 0)
	undo(second)
	b.want("twice", "Hal", 0)
	if single := s.Bans.Single([]board.Ban{b.row("short"), b.row("twice"), b.row("new")}); len(single) != 3 {
		t.Errorf("the log has %+v, want only the bans of root and Bo", single)
	}
}

// Mal undoes a removal before it has written its ban. Undoing Mal bans that user, so the host must be told.
func TestUndoModeratorCountsABanThatWasNeverWritten(t *testing.T) {
	s := open(t, mem.New())
	theirs := remove(t, s, removalOf("Ada", inHours(1), "eve"))
	must(t, s.Bulk.UndoRemoval(t.Context(), board.BulkAction{By: "Mal", Removal: theirs}))
	plan := s.Bulk.PlanModeratorUndo(board.BulkAction{By: "Hal", Moderator: "Mal", SinceMs: 1}, nil, nil)
	if want := (board.Reversed{Removals: 1, Unbans: 1}); plan.Reversed != want {
		t.Errorf("the plan has %+v, want %+v", plan.Reversed, want)
	}
}

func TestUndoModeratorReachesFarBack(t *testing.T) {
	const manyBans = 1000 // as many as people.Service.Actions remembers
	s, hour := open(t, mem.New()), inHours(1)
	b := &banRows{t, s, map[board.UserID]board.Ban{"troll": {User: "troll", By: "root", UntilMs: board.BannedForever, AtMs: 1}}}
	b.ban("troll", "Mal", 0)
	theirs := remove(t, s, removalOf("Ada", hour, "eve"))
	must(t, s.Bulk.UndoRemoval(t.Context(), board.BulkAction{By: "Mal", Removal: theirs}))
	b.rows["eve"] = board.Ban{User: "eve", By: "Mal", AtMs: s.Bulk.Actions()[1].AtMs}
	for i, guest := range trolls(0, manyBans+1) {
		b.ban(guest, "Mal", hour)
		if i <= reports.ClosedListedMax {
			must(t, s.Reports.Add(t.Context(), board.Report{User: guest, Reporter: guest}))
			_, err := s.Reports.Settle(t.Context(), s.Reports.List()[0].ID, board.ReportDismissed, "Mal")
			must(t, err)
		}
	}
	var rows []board.Ban
	for _, row := range b.rows {
		rows = append(rows, row)
	}
	request, jobs := board.BulkAction{By: "Hal", Moderator: "Mal", SinceMs: 5}, []board.Job{{By: "Mal", AtMs: 4}, {By: "Mal", AtMs: 5}, {By: "Ada", AtMs: 6}}
	want := board.Reversed{Jobs: 1, Removals: 1, Bans: manyBans + 1, Unbans: 2, Reports: reports.ClosedListedMax + 1}
	if plan := s.Bulk.PlanModeratorUndo(request, jobs, rows); plan.Reversed != want {
		t.Errorf("the plan has %+v, want %+v", plan.Reversed, want)
	}
	for range 2 {
		if undo, err := s.Bulk.UndoModerator(t.Context(), request, jobs, rows); err != nil || undo.Reversed != want || len(s.Bulk.Actions()) != 3 {
			t.Errorf("got %+v, %v, and %d actions; want %+v, stored once", undo.Reversed, err, len(s.Bulk.Actions()), want)
		}
	}
	b.want("troll", "root", board.BannedForever)
	b.want("eve", "Ada", hour)
	b.want(trolls(0, 1)[0], "Hal", 0)
	if users, _ := s.Bulk.Affected(s.Bulk.Actions()[2:]); len(users) != len(rows) {
		t.Errorf("%d users are affected, want %d", len(users), len(rows))
	}
	if list := s.Reports.List(); len(list) != want.Reports || list[len(list)-1].State != board.ReportOpen {
		t.Errorf("got %d reports, the oldest %+v; want all open", len(list), list[len(list)-1])
	}
}

// After a restore, an unfinished removal goes on. After a reset, it must not run on the new board, nor swallow a new request.
func TestOnlyAResetFinishesBulkActions(t *testing.T) {
	st, request := mem.New(), removalOf("Ada", board.BannedForever, "eve")
	old := remove(t, openWith(t, people.Config{Store: st, Epoch: 1}), request)
	restored := openWith(t, people.Config{Store: st, Epoch: 2}).Bulk.Actions()[0]
	if restored.Finished {
		t.Error("after a restore, the removal counts as finished")
	}
	s := openWith(t, people.Config{Store: st, Epoch: 3, CreatedMs: restored.AtMs})
	if id, actions := remove(t, s, request), s.Bulk.Actions(); id == old || !actions[0].Finished || actions[1].Finished {
		t.Errorf("got %+v, want the old removal finished, and a new one", actions)
	}
}
