package main

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/placed-board/placed/board"
)

// After a restore with another key, players are locked out. The operator must learn why, and how to end the warning.
func TestWrongSessionKeyIsReported(t *testing.T) {
	old, dir, archive := t.TempDir(), t.TempDir(), filepath.Join(t.TempDir(), "board.tar")
	warningsIn := func(dir string, flags ...string) string {
		t.Setenv("PLACED_DATA_DIR", dir)
		node := startServe(t, flags...)
		defer node.stop()
		var status board.Status
		node.ctlJSON(&status, "status")
		return strings.Join(status.Warnings, "\n")
	}
	wantNone := func(warnings string) {
		t.Helper()
		if strings.Contains(warnings, "session key") {
			t.Errorf("got the warnings %q, want none about the key", warnings)
		}
	}
	wantNone(warningsIn(old))
	if err := os.Remove(filepath.Join(old, "session-key")); err != nil {
		t.Fatal(err)
	}
	wantContains(t, runPlaced(t.Context(), "backup", archive).stderr, "lacks the board's session key")
	wantNone(warningsIn(dir))
	wantContains(t, runPlaced(t.Context(), "restore", archive, "--yes").stdout, "the session key here is not the backup")
	warning := warningsIn(dir)
	wantContains(t, warning, "the session key is not this board's")

	forget := regexp.MustCompile(`--forget-session-key \w+`).FindString(warning)
	wantNone(warningsIn(dir, strings.Fields(forget)...))
	mustRun(t, "restore", archive, "--yes")
	wantNone(warningsIn(dir))

	if err := os.Remove(filepath.Join(dir, "session-key")); err != nil {
		t.Fatal(err)
	}
	wantContains(t, warningsIn(dir, strings.Fields(forget)...), "the session key is not this board's") // the flag works once
}
