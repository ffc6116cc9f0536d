package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store/migrate"
)

func wantLacks(t *testing.T, got string, words ...string) {
	t.Helper()
	for _, word := range words {
		if strings.Contains(got, word) {
			t.Errorf("%q must not be in:\n%s", word, got)
		}
	}
}

func TestNewBoardStartsInTheNewestFormat(t *testing.T) {
	t.Setenv("PLACED_DATA_DIR", filepath.Join(t.TempDir(), "data"))
	t.Setenv("PLACED_HOLD_LEVEL", "") // as in an emptied line of /etc/placed.env
	s := startServe(t, "--saved-turns=3")
	var status board.Status
	s.ctlJSON(&status, "status")
	if want := (board.UpgradeReport{Level: migrate.Newest()}); status.Upgrade != want {
		t.Errorf("got %+v, want %+v", status.Upgrade, want)
	}
	if first := s.settings("get"); first.Version != 1 || first.SavedTurns != 3 {
		t.Errorf("the first settings are %+v", first)
	}
	wantLacks(t, s.mustCtl("status").stdout, "upgrade")
	wantLacks(t, s.stderr.String(), "newer format")
}

// An operator who asks for a hold relies on the way back, and a start would end it.
func TestStartWithAHoldIsRefused(t *testing.T) {
	for name, ask := range map[string]func(*testing.T) []string{
		"flag":     func(*testing.T) []string { return []string{"--hold-level", "0.6.0"} },
		"variable": func(t *testing.T) []string { t.Setenv("PLACED_HOLD_LEVEL", "0.6.0"); return nil },
	} {
		t.Run(name, func(t *testing.T) {
			dir := filepath.Join(t.TempDir(), "data")
			r := runPlaced(t.Context(), append([]string{"serve", "--data-dir", dir, "--listen=127.0.0.1:0"}, ask(t)...)...)
			wantContains(t, r.stderr, "--hold-level", "placed backup", "remove the flag")
			if _, err := os.Stat(dir); r.code != 2 || err == nil {
				t.Errorf("exit code %d; the data directory exists: %t", r.code, err == nil)
			}
		})
	}
}
