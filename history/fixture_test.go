package history

import (
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/history/historytest"
	"github.com/placed-board/placed/store"
)

var stage = historytest.Stage

func newEvent(t *testing.T, st store.Store) *historytest.Event {
	e := historytest.NewEvent(t, st)
	e.Plan = func(jobs []store.Job) ([]store.Change, error) {
		return NewPlanner(jobs, jobs[len(jobs)-1].Number).Plan(t.Context(), st, jobs, board.Everywhere())
	}
	e.PutStamp = func(stamp *board.Stamp) (string, error) { return PutStamp(t.Context(), st, stamp) }
	return e
}

func must[T any](value T, err error) T { return historytest.Must(value, err) }
