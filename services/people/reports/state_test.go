package reports

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/people/internal/event"
)

// emptyState returns a state in which nobody is removed or erased.
func emptyState() *State {
	return NewState(StateConfig{
		Removed: func(board.UserID, int64) bool { return false },
		Erased:  func(board.UserID) bool { return false },
	})
}

// sendReport decides on a report and applies it, as the service does.
func sendReport(st *State, r board.Report, nowMs int64) error {
	r.ID = event.NewID()
	e, err := st.decideAdd(r, nowMs)
	if e != nil {
		st.Apply(e)
	}
	return err
}

func TestReportsMerge(t *testing.T) {
	b := emptyState()
	for _, r := range []board.Report{
		{Reporter: "ann", User: "troll", X: 50, Y: 50},
		{Reporter: "ann", User: "troll", X: 51, Y: 50}, // a repeat
		{Reporter: "bob", User: "troll", X: 30, Y: 70},
		{Reporter: "bob", User: "troll", X: 50, Y: 71},
		{Reporter: "bob", User: "other", X: 50, Y: 50},
	} {
		if err := sendReport(b, r, 1); err != nil {
			t.Fatal(err)
		}
	}
	var counts []int
	for _, r := range b.open {
		counts = append(counts, r.merged().Count)
	}
	if want := []int{2, 1, 1}; !slices.Equal(counts, want) {
		t.Errorf("counts %v, want %v", counts, want)
	}
}

func TestMergedReportsKeepWhatIsNew(t *testing.T) {
	b := emptyState()
	for _, r := range []board.Report{
		{Reporter: "ann", Reason: "picture", Text: "rude"},
		{Reporter: "bob", Reason: "picture"},
		{Reporter: "cy", Reason: "picture", Text: "it shows my address"},
		{Reporter: "dee", Reason: "bot"},
		{Reporter: "eve", Reason: "picture", Text: "rude"},
		{Reporter: "ann", Reason: "picture", Text: "and it grows"},
		{Reporter: "ann", Reason: "picture", Text: "and it grows"}, // a retry
	} {
		if err := sendReport(b, r, 1); err != nil {
			t.Fatal(err)
		}
	}
	const want = "picture: it shows my address\nbot: \npicture: and it grows\n"
	if got := b.open[0].merged(); got.Count != 5 || got.Text != "rude" || got.Later != want {
		t.Errorf("got %+v, want 5 reporters and the later notes %q", got, want)
	}
}

func TestReportsPerHour(t *testing.T) {
	b := emptyState()
	for i := range PerHour {
		if err := sendReport(b, board.Report{Reporter: "ann", X: 100 * i}, int64(i)); err != nil {
			t.Fatal(err)
		}
	}
	next, hourMs := board.Report{Reporter: "ann", Y: 100}, time.Hour.Milliseconds()
	if rate, ok := errors.AsType[*board.ReportRateError](sendReport(b, next, hourMs-1)); !ok || rate.WaitMs != 1 {
		t.Errorf("a millisecond early: %v", rate)
	}
	if err := sendReport(b, next, hourMs); err != nil {
		t.Errorf("after an hour: %v", err)
	}
}

// A full list refuses reports about new locations but still counts reports about known ones, up to the board's limit.
// Handled reports make room, so no board runs out of reports for good.
func TestReportsAreBounded(t *testing.T) {
	b := emptyState()
	fill := func(from, to int) { // without decisions, which read all waiting reports
		for i := from; i < to; i++ {
			place := i % waitingMax
			r := board.Report{ID: fmt.Sprint("r", place), Reporter: board.UserID(fmt.Sprint(i)), X: place * 100}
			b.Apply(event.New(0, event.Reported{Report: r}))
		}
	}
	want := func(what string, r board.Report, want error) {
		t.Helper()
		if err := sendReport(b, r, 1); !errors.Is(err, want) {
			t.Fatalf("%s: got %v, want %v", what, err, want)
		}
	}
	fill(1, waitingMax)
	want("the last location", board.Report{Reporter: "ann", Y: 100}, nil)
	want("another location", board.Report{Reporter: "bob", Y: 200}, board.ErrRefused)
	fill(waitingMax, partsMax-1)
	want("the last report", board.Report{Reporter: "bob", Y: 100}, nil)
	want("another report", board.Report{Reporter: "cy", Y: 100}, board.ErrRefused)
	b.Apply(event.New(0, event.ReportHandled{Report: board.Report{ID: "r1", State: board.ReportDismissed}}))
	want("after a dismissal", board.Report{Reporter: "cy", Y: 100}, nil)
}

// Trolls send all that they may for weeks, about new locations or about one. Nobody handles any report.
func TestHundredIdentitiesKeepNoHonestReportOut(t *testing.T) {
	for _, step := range []int{100, 0} {
		b, sent, nowMs := emptyState(), 0, int64(0)
		for identities := 1; identities <= 100; identities++ { // the first ones take the shared room
			for refused := false; !refused; sent++ {
				nowMs += time.Hour.Milliseconds()
				r := board.Report{Reporter: board.UserID(fmt.Sprint(identities)), X: sent * step, Text: fmt.Sprint(sent)}
				refused = sendReport(b, r, nowMs) != nil
			}
		}
		for i := range PerHour {
			if err := sendReport(b, board.Report{Reporter: "ann", User: "troll", X: 100 * i}, nowMs); err != nil {
				t.Error(err)
			}
		}
		if newest := b.open[len(b.open)-1].first(); newest.Reporter != "ann" || sent < sharedPartsMax {
			t.Errorf("after %d false reports, the newest is %+v", sent, newest)
		}
	}
}
