package main

import (
	"testing"

	"github.com/placed-board/placed/app/restore"
	"github.com/placed-board/placed/board"
)

// The time of the last restore decides which board continues a backup, and a webhook announces it.
func TestTheReasonRestoredIsNoRestore(t *testing.T) {
	s := startServe(t, "--width=20", "--height=20")
	for _, c := range []struct{ title, why, stored string }{
		{"One", "restored", "restored"},
		{"Two", "restored: the title", "restored: the title"},
		{"Two", "restored", "note: restored"},
		{"Two", "restored the title", "restored the title"},
	} {
		if got := s.settings("set", "--title", c.title, "--why", c.why).Why; got != c.stored {
			t.Errorf("%+v: got the reason %q", c, got)
		}
		var history []board.SettingsRecord
		s.ctlJSON(&history, "settings", "history")
		if restore.LastRestoredAtMs(history) != 0 {
			t.Errorf("%+v counts as a restore", c)
		}
	}
}
