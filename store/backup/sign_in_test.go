package backup

import (
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store/pebble"
)

func TestRestoreNeverOpensAClosedBoard(t *testing.T) {
	withSignIn := func(mode string) func(*pebble.Store) {
		return func(st *pebble.Store) {
			before, err := newestSettings(t.Context(), st)
			if err != nil {
				t.Fatal(err)
			}
			r := board.SettingsRecord{Settings: board.DefaultSettings()}
			r.Version, r.SignIn = before.Version+1, mode
			if err := commitSettings(t.Context(), st, r); err != nil {
				t.Fatal(err)
			}
		}
	}
	for archived, current := range map[string]string{"open": "invite", "invite": "open"} {
		st, _ := restoreOver(t, withSignIn(archived), withSignIn(current), discardLog, func(DataDir) {})
		if r, err := newestSettings(t.Context(), st); err != nil || r.SignIn != "invite" {
			t.Errorf("%s restored over %s: got %q, %v, want invite", archived, current, r.SignIn, err)
		}
		mustClose(t, st)
	}
}
