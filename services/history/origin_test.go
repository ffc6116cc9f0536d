package history_test

import (
	"errors"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/history"
	"github.com/placed-board/placed/services/history/historytest"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
)

// shortHistory returns a board with two placements and a rollback that writes nothing. Only the second colour
// and the rollback's user can differ, so all such boards have the same versions and times.
func shortHistory(t *testing.T, colour board.Colour, troll board.UserID) *historytest.Event {
	e := historytest.NewEvent(t, mem.New())
	e.Paint("ann", leftTile, 1)
	e.Paint("ann", leftTile, colour)
	e.Run(store.Job{Rect: bothArea, SinceMs: 1, Users: []board.UserID{troll}})
	return e
}

// When this fails, an edge serves a history that its owner has lost, or drops its sessions at a normal restart.
func TestWitnessRecognisesAnotherHistory(t *testing.T) {
	w := history.NewWitness(shortHistory(t, 2, "bob").Store)
	must(store.ReadJobs(t.Context(), w))
	must(0, w.SeeNewest(t.Context(), store.Block(leftTile.Block())))
	must(history.JournalOrigin(t.Context(), w, store.Block(leftTile.Block()), 1)) // an older entry must not replace the newest

	continued := shortHistory(t, 2, "bob")
	continued.Paint("cyd", leftTile, 3)
	continued.Run(store.Job{Clears: true, Rect: bothArea})
	for name, c := range map[string]struct {
		store store.Store
		want  error
	}{
		"the same history":  {shortHistory(t, 2, "bob").Store, nil},
		"it has continued":  {continued.Store, nil},
		"another placement": {shortHistory(t, 3, "bob").Store, history.ErrOtherHistory},
		"another job":       {shortHistory(t, 2, "cyd").Store, history.ErrOtherHistory},
		"an empty store":    {mem.New(), history.ErrOtherHistory},
	} {
		if err := w.Check(t.Context(), c.store); !errors.Is(err, c.want) {
			t.Errorf("%s: got %v, want %v", name, err, c.want)
		}
	}
}

func TestWitnessRemembersItsOwnCommits(t *testing.T) {
	w := history.NewWitness(mem.New())
	historytest.NewEvent(t, w).Set(leftArea, false)
	if err := w.Check(t.Context(), mem.New()); !errors.Is(err, history.ErrOtherHistory) {
		t.Errorf("a store without the commit: got %v", err)
	}
}

// When this fails, an atlas keeps what was rolled back, or is built again after each job of a later event.
func TestOriginOfAFinishedEvent(t *testing.T) {
	origin := func(e *historytest.Event) history.Origin {
		rule := history.NewRule(e.Jobs)
		return rule.Origin(rule.FinishedEvents()[0].Jobs)
	}
	e, endedLater := shortHistory(t, 2, "bob"), shortHistory(t, 2, "bob")
	e.End(1)
	endedLater.NowMs++
	endedLater.End(1)
	first := origin(e)
	if origin(endedLater) == first {
		t.Error("an event that has ended a second time has the same origin")
	}
	e.Run(store.Job{Rect: bothArea, SinceMs: e.NowMs + 1})
	if origin(e) != first {
		t.Error("a rollback in the next event has changed the origin")
	}
	e.Run(store.Job{Rect: bothArea, SinceMs: 1, Users: []board.UserID{"ann"}})
	if origin(e) == first {
		t.Error("a rollback in the event has not changed the origin")
	}
}
