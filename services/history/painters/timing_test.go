package painters

import (
	"fmt"
	"strings"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/history/historytest"
	"github.com/placed-board/placed/services/history/timing"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
)

// timedEvent has two programs, an eager person, three ordinary ones, and a newcomer. It has the default cooldown.
func timedEvent(t *testing.T) *historytest.Event {
	e := historytest.NewEvent(t, mem.New())
	e.Set(board.Rect{}, false)
	e.NowMs += 1000 * hourMs
	paint := func(user board.UserID, tiles, delayMs int64) {
		for left := tiles; left > 0; left-- {
			atMs := e.NowMs - left*(board.DefaultSettings().CooldownMs+delayMs)
			e.Add(board.Placement{User: user, AtMs: atMs, SettingsVersion: 1}, board.Point{})
		}
	}
	paint("bot", timedPlacementsMax+50, 40)
	paint("sly", 300, 9000)
	paint("eager", 150, 40)
	paint("ann", 10, 20_000)
	paint("bob", 11, 30_000)
	paint("cyd", 12, 40_000)
	paint("new", 3, 0)
	return e
}

func timingOf(e *historytest.Event, user board.UserID) timing.Comparison {
	return historytest.Must(Timing(e.T.Context(), e.Store, user, e.NowMs))
}

func wantListed(e *historytest.Event, want string) {
	e.T.Helper()
	var got strings.Builder
	for _, p := range timingOf(e, "").Players {
		fmt.Fprintf(&got, "%s:%d:%t ", p.User, p.Facts.Placements, p.Facts.Unusual)
	}
	if got.String() != want {
		e.T.Errorf("the list is %q, want %q", &got, want)
	}
}

// The list must not show people with few tiles, call an eager person unusual, or keep those who were dealt with.
func TestTimingListsProgramsFirst(t *testing.T) {
	e := timedEvent(t)
	wantListed(e, "bot:2000:true sly:300:true eager:150:false ")

	const bot = board.UserID("bot")
	row := historytest.Must(store.ReadUserRow(t.Context(), e.Store, bot))
	row.BannedUntilMs = e.NowMs + hourMs
	e.Commit(store.Shard(bot.Shard()), store.Row{Key: string(bot), Value: row.AppendTo(nil)})
	wantListed(e, "sly:300:true eager:150:false ")

	e.End(1)
	wantListed(e, "")
	if got := timingOf(e, "sly").Players[0].Facts; got != (timing.Facts{}) {
		t.Errorf("the next event begins with %+v", got)
	}
}

func TestTheOrdinaryPlayerIsNeitherTheReportedOneNorAProgram(t *testing.T) {
	got := timingOf(timedEvent(t), "eager")
	want := timing.Facts{Placements: 11, Waits: 10, DelayMs: 30_000, StretchMs: 3_300_000}
	if len(got.Players) != 1 || got.Players[0].Facts.DelayMs != 40 || got.Ordinary != want || got.Incomplete {
		t.Errorf("got %+v, want the ordinary player %+v", got, want)
	}
}

func TestTimingAdmitsThatItSkipsUsers(t *testing.T) {
	e := historytest.NewEvent(t, mem.New())
	for i := range shardRowsMax + 1 {
		e.Commit(store.Shard(0), store.Row{Key: fmt.Sprint(i), Value: new(store.UserRow).AppendTo(nil)})
	}
	if !timingOf(e, "").Incomplete {
		t.Error("the answer claims to be complete")
	}
}
