package ranking

import (
	"reflect"
	"testing"
	"testing/synctest"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/history/historytest"
	"github.com/placed-board/placed/services/history/ranking/score"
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
		c.set(historytest.HostsSteps["open"])
		c.set(historytest.HostsSteps["close"])
		if result(r); c.closedMs.Load() != 0 {
			t.Error("a board without tiles has a result")
		}
		c.set(historytest.HostsSteps["open"])
		for x, user := range []board.UserID{"ann", "bob", "troll"} {
			c.Paint(user, board.Point{X: 60 + x}, 3)
		}
		c.ban("troll", c.NowMs+hourMs)
		c.show([]score.Group{{ID: "reds"}})
		c.follow("ann", "reds")
		open := c.settings.Load()
		closedMs := c.set(historytest.HostsSteps["close"])
		closed := c.settings.Swap(open) // the node hears of the closing only after it has counted a later follow
		c.follow("bob", "reds")
		result(r)
		c.settings.Store(closed)
		final := result(r)
		if usersOf(final.Hour.Standing) != "ann bob" || final.Event.Placed.Groups[0].Tiles != 1 || c.closedMs.Load() != closedMs {
			t.Fatalf("got %+v, with the followers at %d instead of %d", final, c.closedMs.Load(), closedMs)
		}

		c.set(historytest.HostsSteps["shrink"])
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
