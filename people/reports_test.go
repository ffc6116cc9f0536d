package people

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store/mem"
)

// sendReport decides on a report and applies it, as the service does.
func sendReport(b *Registry, r board.Report, nowMs int64) error {
	r.ID = fmt.Sprint(b.version)
	e, err := b.reports.decideAdd(r, nowMs)
	if e != nil {
		_, err = b.apply(b.version+1, e)
	}
	return err
}

func TestReportsMerge(t *testing.T) {
	b := newRegistry()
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
	for _, r := range b.reports.open {
		counts = append(counts, r.merged().Count)
	}
	if want := []int{2, 1, 1}; !slices.Equal(counts, want) {
		t.Errorf("counts %v, want %v", counts, want)
	}
}

func TestMergedReportsKeepWhatIsNew(t *testing.T) {
	b := newRegistry()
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
	if got := b.reports.open[0].merged(); got.Count != 5 || got.Text != "rude" || got.Later != want {
		t.Errorf("got %+v, want 5 reporters and the later notes %q", got, want)
	}
}

// The event that settles a report holds all its notes, so they have to fit into one commit.
func TestTheLongestReportCanBeSettled(t *testing.T) {
	s := openWith(t, Config{Store: mem.NewShared(mem.NewData())})
	for i := range reportNotesMax + 2 {
		reporter := board.UserID(fmt.Sprintf("%02d%s", i, strings.Repeat("𝕨", 30)))
		text := fmt.Sprintf("%02d%s", i, strings.Repeat(`"`, board.WhyBytesMax-2))
		if err := s.AddReport(t.Context(), board.Report{Reporter: reporter, Reason: "picture", Text: text}); err != nil {
			t.Fatal(err)
		}
	}
	got, err := s.SettleReport(t.Context(), s.Reports()[0].ID, board.ReportSettled, "Ada")
	if notes := strings.Count(got.Later, "\n"); err != nil || got.Count != reportNotesMax+2 || notes != reportNotesMax {
		t.Errorf("got %d reporters and %d notes: %v", got.Count, notes, err)
	}
}

func TestReportsPerHour(t *testing.T) {
	b := newRegistry()
	for i := range ReportsPerHour {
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
	b := newRegistry()
	fill := func(from, to int) { // without decisions, which read all waiting reports
		for i := from; i < to; i++ {
			place := i % reportsOpenMax
			r := board.Report{ID: fmt.Sprint("r", place), Reporter: board.UserID(fmt.Sprint(i)), X: place * 100}
			b.reports.apply(&event{Kind: kindReported, Report: &r})
		}
	}
	want := func(what string, r board.Report, want error) {
		t.Helper()
		if err := sendReport(b, r, 1); !errors.Is(err, want) {
			t.Fatalf("%s: got %v, want %v", what, err, want)
		}
	}
	fill(1, reportsOpenMax)
	want("the last location", board.Report{Reporter: "ann", Y: 100}, nil)
	want("another location", board.Report{Reporter: "bob", Y: 200}, board.ErrRefused)
	fill(reportsOpenMax, reportsMax-1)
	want("the last report", board.Report{Reporter: "bob", Y: 100}, nil)
	want("another report", board.Report{Reporter: "cy", Y: 100}, board.ErrRefused)
	b.reports.apply(&event{Kind: kindReportHandled, Report: &board.Report{ID: "r1", State: board.ReportDismissed}})
	want("after a dismissal", board.Report{Reporter: "cy", Y: 100}, nil)
}

// Trolls send all that they may for weeks, about new locations or about one. Nobody handles any report.
func TestHundredIdentitiesKeepNoHonestReportOut(t *testing.T) {
	for _, step := range []int{100, 0} {
		b, sent, nowMs := newRegistry(), 0, int64(0)
		for identities := 1; identities <= 100; identities++ { // the first ones take the shared room
			for refused := false; !refused; sent++ {
				nowMs += time.Hour.Milliseconds()
				r := board.Report{Reporter: board.UserID(fmt.Sprint(identities)), X: sent * step, Text: fmt.Sprint(sent)}
				refused = sendReport(b, r, nowMs) != nil
			}
		}
		for i := range ReportsPerHour {
			must(t, sendReport(b, board.Report{Reporter: "ann", User: "troll", X: 100 * i}, nowMs))
		}
		if newest := b.reports.open[len(b.reports.open)-1]; newest.Reporter != "ann" || sent < reportsSharedMax {
			t.Errorf("after %d false reports, the newest is %+v", sent, newest.Report)
		}
	}
}

func TestRemovalHidesReportsUntilItsUndo(t *testing.T) {
	core := mem.NewData()
	s := open(t, mem.NewShared(core))
	for _, r := range []board.Report{
		{Reporter: "troll", User: "artist", X: 500, Reason: "bot"},
		{Reporter: "troll", User: "vandal", X: 1, Reason: "text", Text: "a slur"},
		{Reporter: "ann", User: "vandal", X: 2, Reason: "picture", Text: "rude"},
		{Reporter: "troll", User: "vandal", X: 3, Reason: "other", Text: "another slur"},
		{Reporter: "bob", User: "vandal", X: 4, Reason: "text"},
	} {
		must(t, s.AddReport(t.Context(), r))
	}
	want := func(when string, want ...string) {
		t.Helper()
		for _, node := range []*Service{s, open(t, mem.NewShared(core))} {
			var got []string
			for _, r := range node.Reports() {
				got = append(got, fmt.Sprintf("%d %s %v %d %q %q", r.X, r.Reporter, r.Reporters.Users(), r.Count, r.Text, r.Later))
			}
			if slices.Sort(got); !slices.Equal(got, want) {
				t.Errorf("%s: got %q, want %q", when, got, want)
			}
		}
	}
	id, err := s.BeginRemoval(t.Context(), board.BulkAction{By: "Ada", Users: []board.UserID{"troll"}})
	must(t, err)
	want("after the removal", `2 ann [ann bob] 2 "rude" "text: \n"`)
	must(t, s.AddReport(t.Context(), board.Report{Reporter: "cy", User: "artist", X: 501, Reason: "bot"}))
	must(t, s.UndoRemoval(t.Context(), board.BulkAction{By: "Ada", Removal: id}))
	want("after its undo",
		`1 troll [troll ann bob] 3 "a slur" "picture: rude\nother: another slur\n"`,
		`500 troll [troll] 1 "" ""`, `501 cy [cy] 1 "" ""`) // nothing merges into a hidden report
}

func TestReportsSurviveARestoreButNotAReset(t *testing.T) {
	core := mem.NewData()
	start := func(epoch uint64, createdMs int64) *Service {
		return openWith(t, Config{Store: mem.NewShared(core), Epoch: epoch, CreatedMs: createdMs})
	}
	first := start(1, 0)
	for _, user := range []board.UserID{"troll", "other"} {
		if err := first.AddReport(t.Context(), board.Report{Reporter: "ann", User: user}); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := first.SettleReport(t.Context(), first.Reports()[0].ID, board.ReportDismissed, "Ada"); err != nil {
		t.Fatal(err)
	}
	if got := start(2, 0).Reports(); len(got) != 2 || !slices.Equal(got, first.Reports()) || got[1].By != "Ada" {
		t.Errorf("after a restore: %+v", got)
	}
	if got := start(3, first.Reports()[1].HandledMs).Reports(); len(got) != 0 {
		t.Errorf("after a reset: %+v", got)
	}
}
