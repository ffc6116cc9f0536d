package history_test

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/history"
	"github.com/placed-board/placed/services/history/historytest"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
)

// When this fails, an atlas keeps a removed drawing or shows a surprise, or it is drawn again for nothing.
func TestWhatChangesThePastOfAClosedEvent(t *testing.T) {
	corner, open := board.Point{X: stage.X, Y: stage.Y}, board.Rect{X: stage.X, Y: stage.Y, Width: 2, Height: 2}
	unopened := board.Rect{X: stage.X + 3, Y: stage.Y, Width: 1, Height: 1}
	closed := func(colour board.Colour) *historytest.Event {
		e := historytest.NewEvent(t, mem.New())
		e.Set(open, false)
		e.Stamp(unopened, 9)
		e.Paint("ann", corner, colour)
		e.Set(open, true)
		return e
	}
	rollBack := func(e *historytest.Event, rect board.Rect, users ...board.UserID) {
		e.Run(store.Job{Rect: rect, SinceMs: 1, Users: users})
	}
	type event = historytest.Event
	for name, c := range map[string]struct {
		beforeEnd, afterEnd func(*event)
		want                bool
	}{
		"only the end":           {},
		"a rollback of nothing":  {beforeEnd: func(e *event) { rollBack(e, stage, "bob") }},
		"a later raid":           {afterEnd: func(e *event) { e.Paint("bob", corner, 2); rollBack(e, stage, "bob") }},
		"a later stamp":          {afterEnd: func(e *event) { e.Stamp(stage, 2) }},
		"a late placement":       {beforeEnd: func(e *event) { e.Paint("bob", board.Point{X: 500}, 2) }, want: true},
		"a stamp":                {beforeEnd: func(e *event) { e.Stamp(open, 2) }, want: true},
		"a surprise opens":       {beforeEnd: func(e *event) { e.Set(stage, true) }, want: true},
		"a player's rollback":    {afterEnd: func(e *event) { rollBack(e, stage, "ann") }, want: true},
		"the stamp's rollback":   {beforeEnd: func(e *event) { rollBack(e, unopened) }, want: true},
		"the same, other colour": {beforeEnd: func(e *event) { *e = *closed(6) }, want: true},
	} {
		e := closed(5)
		bookmark := must(history.ReadBookmark(t.Context(), e.Store, history.Never))
		if !must(bookmark.SameRules(t.Context(), e.Store, history.Never)) {
			t.Fatal("the rules differ although nothing has happened")
		}
		if c.beforeEnd != nil {
			c.beforeEnd(e)
		}
		e.End(1)
		endMs := e.NowMs
		if c.afterEnd != nil {
			c.afterEnd(e)
		}
		if got := must(bookmark.Changed(t.Context(), e.Store, endMs)); got != c.want {
			t.Errorf("%s: changed is %v, want %v", name, got, c.want)
		}
		if must(bookmark.SameRules(t.Context(), e.Store, endMs)) {
			t.Errorf("%s: the rules are the same after a job", name)
		}
	}
}

// Whatever moderators do, a bookmark must not miss a change of the public past.
func TestBookmarkMissesNoChange(t *testing.T) {
	people, tiles := []board.UserID{"ann", "bob", "cy"}, historytest.TilesOf(stage)
	for seed := range uint64(200) {
		r, e := rand.New(rand.NewPCG(seed, 1)), historytest.NewEvent(t, mem.New())
		public := func() (all []board.Placement) {
			for p, err := range history.PublicPlacements(t.Context(), e.Store, history.Span{Rect: stage}, nil) {
				all = append(all, must(p, err))
			}
			return all
		}
		for range 4 {
			e.Paint(people[r.IntN(2)], tiles[r.IntN(len(tiles))], board.Colour(r.IntN(3)))
			for range 2 {
				before, bookmark := public(), must(history.ReadBookmark(t.Context(), e.Store, history.Never))
				e.Run(e.RandomJob(r, people))
				if !must(bookmark.Changed(t.Context(), e.Store, history.Never)) && !slices.Equal(before, public()) {
					t.Fatalf("seed %d: the last of the jobs %+v has changed the public past", seed, e.Jobs)
				}
			}
		}
	}
}
