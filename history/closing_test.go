package history

import (
	"reflect"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/history/ranking"
	"github.com/placed-board/placed/store"
)

// set stores the next version of the settings, and returns its time.
func (c *contest) set(change func(*board.Settings)) int64 {
	c.NowMs++
	next := c.Settings()
	next.Version, next.AtMs = must(c.Head(c.T.Context(), store.Settings())).Version+1, c.NowMs
	change(&next.Settings)
	c.Writer.Commit(store.Settings(), store.Row{Value: must(store.EncodeSettings(next))})
	c.settings.Store(&next)
	return c.NowMs
}

var hostsSteps = map[string]func(*board.Settings){
	"open":   func(s *board.Settings) { s.Frozen, s.Paused = false, false },
	"pause":  func(s *board.Settings) { s.Frozen, s.Paused = true, true },
	"close":  func(s *board.Settings) { s.Frozen, s.Paused = true, false },
	"shrink": func(s *board.Settings) { s.Width = 50 },
	"cancel": func(s *board.Settings) { s.Plan = nil },
	"plan": func(s *board.Settings) {
		s.AddPlan(board.PlannedChange{ID: "a", AtMs: 1 << 41, Patch: board.SettingsPatch{Frozen: new(false)}})
	},
}

// The step in capitals is the closing.
func TestWhenAnEventHasClosed(t *testing.T) {
	for _, steps := range []string{
		"open", "open pause", "close", "open close plan", "open close open", "open close pause",
		"open CLOSE", "open pause CLOSE", "open CLOSE shrink", "open CLOSE plan cancel", "open close open CLOSE",
		"open close next", "open close next pause close", "open close next open CLOSE",
	} {
		synctest.Test(t, func(t *testing.T) {
			c := newContest(t)
			event, wantMs := NewCurrentEvent(c, c.Settings), int64(0)
			var closing *board.SettingsRecord
			for step := range strings.FieldsSeq(steps) {
				if step == "next" {
					c.Run(store.Job{Clears: true, Rect: stage, EndsEvent: 1})
				} else if atMs := c.set(hostsSteps[strings.ToLower(step)]); step == "CLOSE" {
					wantMs = atMs
				}
				c.wait()
				closing = must(event.Closing(t.Context()))
			}
			if closing == nil && wantMs != 0 || closing != nil && closing.AtMs != wantMs {
				t.Errorf("%s: got %+v, want a closing at %d", steps, closing, wantMs)
			}
		})
	}
}

// When this fails, the winner changes while nobody can paint.
func TestOnlyModerationChangesAResult(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newContest(t)
		r := c.start(t.Context())
		result := func(r *Ranker) board.Rankings {
			c.wait()
			top := must(r.Top(t.Context()))
			top.AtMs = 0
			return top
		}
		c.set(hostsSteps["open"])
		c.set(hostsSteps["close"])
		if result(r); c.closedMs.Load() != 0 {
			t.Error("a board without tiles has a result")
		}
		c.set(hostsSteps["open"])
		for x, user := range []board.UserID{"ann", "bob", "troll"} {
			c.Paint(user, board.Point{X: 60 + x}, 3)
		}
		c.ban("troll", c.NowMs+hourMs)
		c.show([]ranking.Group{{ID: "reds"}})
		c.follow("ann", "reds")
		open := c.settings.Load()
		closedMs := c.set(hostsSteps["close"])
		closed := c.settings.Swap(open) // the node hears of the closing only after it has counted a later follow
		c.follow("bob", "reds")
		result(r)
		c.settings.Store(closed)
		final := result(r)
		if usersOf(final.Hour.Standing) != "ann bob" || final.Event.Placed.Groups[0].Tiles != 1 || c.closedMs.Load() != closedMs {
			t.Fatalf("got %+v, with the followers at %d instead of %d", final, c.closedMs.Load(), closedMs)
		}

		c.set(hostsSteps["shrink"])
		c.NowMs += 2 * hourMs
		for name, r := range map[string]*Ranker{"running": r, "restarted": c.start(t.Context())} {
			if got := result(r); !reflect.DeepEqual(got, final) {
				t.Errorf("%s: two hours later, the result is %+v", name, got)
			}
		}
		c.ban("troll", 0)
		c.ban("bob", c.NowMs+1)
		if got := usersOf(result(r).Event.Standing); got != "ann troll" {
			t.Errorf("after an unban and a short ban, the result has %q", got)
		}
	})
}
