package moderation

import (
	"fmt"
	"math"
	"slices"
	"testing"

	"github.com/placed-board/placed/board"
)

// Paging by time must not lose entries that share a millisecond.
func TestPagesCoverTheLogOnce(t *testing.T) {
	var entries []LogEntry
	for i := range 3 * logPageEntries {
		entries = append(entries, LogEntry{AtMs: int64(i / 7), Count: i})
	}
	left := len(entries)
	for p := LogPage(entries, math.MaxInt64); len(p) > 0; p = LogPage(entries, p[len(p)-1].AtMs) {
		for _, e := range p {
			if left--; e.Count != left || len(p) >= logPageEntries+7 {
				t.Fatalf("entry %d on a page of %d, want entry %d", e.Count, len(p), left)
			}
		}
	}
	if left != 0 {
		t.Errorf("%d entries are on no page, want 0", left)
	}
}

func TestOnlyJobsInEffectOfferUndo(t *testing.T) {
	var offered []string
	for _, e := range jobEntries(indexJobs([]board.Job{{ID: "1"}, {ID: "2", Undoes: "1"}, {ID: "3", Undoes: "2"}, {ID: "4"}, {ID: "5", Undoes: "4"}})) {
		offered = append(offered, e.Undo)
	}
	if want := []string{"1", "", "3", "", "5"}; !slices.Equal(offered, want) {
		t.Errorf("got %q, want %q", offered, want)
	}
}

func TestOnlyCurrentBansAreInForce(t *testing.T) {
	recorded := []board.Ban{{User: "a", By: "Ada", UntilMs: 20}, {User: "a", By: "Ada", UntilMs: 30}, {User: "b", By: "Ada", UntilMs: 20}}
	current := []board.Ban{recorded[1], {User: "b", By: "root"}, {User: "c", By: "root", UntilMs: 5}}
	var got []string
	for _, e := range banEntries(append(recorded, current[1:]...), current, 10) {
		got = append(got, fmt.Sprintf("%s %s %t", e.What, e.Target, e.InForce))
	}
	if want := []string{"ban a false", "ban a true", "ban b false", "unban b false", "ban c false"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestPlannedChangesAreMarked(t *testing.T) {
	planned := board.SettingsRecord{Settings: board.Settings{Plan: []board.PlannedChange{{ID: "1", AtMs: 100}}}}
	cancelled := board.SettingsRecord{AtMs: 50}
	carriedOut := board.SettingsRecord{AtMs: 100, Settings: board.Settings{Frozen: true}}
	e := settingsEntries([]board.SettingsRecord{planned, cancelled, planned, carriedOut})
	if e[0].Planned || e[1].Planned || !e[2].Planned || e[2].Changes["frozen"] != true || len(e[2].Changes) != 2 {
		t.Errorf("got %+v", e)
	}
}
