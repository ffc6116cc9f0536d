package reports_test

import (
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"testing"

	"github.com/placed-board/placed/board"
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

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Error(err)
	}
}

// The event that settles a report holds all its notes, so they have to fit into one commit.
func TestTheLongestReportCanBeSettled(t *testing.T) {
	s := openWith(t, people.Config{Store: mem.NewShared(mem.NewData())})
	for i := range reports.LaterNotesMax + 2 {
		reporter := board.UserID(fmt.Sprintf("%02d%s", i, strings.Repeat("𝕨", 30)))
		text := fmt.Sprintf("%02d%s", i, strings.Repeat(`"`, board.WhyBytesMax-2))
		if err := s.Reports.Add(t.Context(), board.Report{Reporter: reporter, Reason: "picture", Text: text}); err != nil {
			t.Fatal(err)
		}
	}
	got, err := s.Reports.Settle(t.Context(), s.Reports.List()[0].ID, board.ReportSettled, "Ada")
	if notes := strings.Count(got.Later, "\n"); err != nil || got.Count != reports.LaterNotesMax+2 || notes != reports.LaterNotesMax {
		t.Errorf("got %d reporters and %d notes: %v", got.Count, notes, err)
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
		must(t, s.Reports.Add(t.Context(), r))
	}
	want := func(when string, want ...string) {
		t.Helper()
		for _, node := range []*people.Service{s, open(t, mem.NewShared(core))} {
			var got []string
			for _, r := range node.Reports.List() {
				got = append(got, fmt.Sprintf("%d %s %v %d %q %q", r.X, r.Reporter, r.Reporters.Users(), r.Count, r.Text, r.Later))
			}
			if slices.Sort(got); !slices.Equal(got, want) {
				t.Errorf("%s: got %q, want %q", when, got, want)
			}
		}
	}
	id, err := s.Bulk.BeginRemoval(t.Context(), board.BulkAction{By: "Ada", Users: []board.UserID{"troll"}})
	must(t, err)
	want("after the removal", `2 ann [ann bob] 2 "rude" "text: \n"`)
	must(t, s.Reports.Add(t.Context(), board.Report{Reporter: "cy", User: "artist", X: 501, Reason: "bot"}))
	must(t, s.Bulk.UndoRemoval(t.Context(), board.BulkAction{By: "Ada", Removal: id}))
	want("after its undo",
		`1 troll [troll ann bob] 3 "a slur" "picture: rude\nother: another slur\n"`,
		`500 troll [troll] 1 "" ""`, `501 cy [cy] 1 "" ""`) // nothing merges into a hidden report
}

func TestReportsSurviveARestoreButNotAReset(t *testing.T) {
	core := mem.NewData()
	start := func(epoch uint64, createdMs int64) *people.Service {
		return openWith(t, people.Config{Store: mem.NewShared(core), Epoch: epoch, CreatedMs: createdMs})
	}
	first := start(1, 0)
	for _, user := range []board.UserID{"troll", "other"} {
		if err := first.Reports.Add(t.Context(), board.Report{Reporter: "ann", User: user}); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := first.Reports.Settle(t.Context(), first.Reports.List()[0].ID, board.ReportDismissed, "Ada"); err != nil {
		t.Fatal(err)
	}
	if got := start(2, 0).Reports.List(); len(got) != 2 || !slices.Equal(got, first.Reports.List()) || got[1].By != "Ada" {
		t.Errorf("after a restore: %+v", got)
	}
	if got := start(3, first.Reports.List()[1].HandledMs).Reports.List(); len(got) != 0 {
		t.Errorf("after a reset: %+v", got)
	}
}
