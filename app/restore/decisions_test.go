package restore

import (
	"testing"

	"github.com/placed-board/placed/board"
)

// With an earlier time, the host's curtain would lose against an older decision.
func TestAnEstimateSkipsOnlyRealRestores(t *testing.T) {
	byHost := func(r *board.SettingsRecord) { r.Curtain, r.Why, r.AtMs = true, restoredWord, 50 }
	byRestore := func(r *board.SettingsRecord) { r.Why, r.AtMs = restoredWord, 90 }
	st := boardWith(t, byHost, byRestore)
	newest, err := newestSettings(t.Context(), st)
	must(t, err)
	if got := estimateDecisions(t.Context(), st, newest)["curtain"].AtMs; got != 50 {
		t.Errorf("got the time %d, want 50", got)
	}
}
