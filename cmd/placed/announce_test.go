package main

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/placed-board/placed/board"
)

// TestTipsEndWhenTheBoardHasAHost fails if a newcomer is left to wonder why a second window has to wait too,
// or if the log of a board in use advises stopping it.
func TestTipsEndWhenTheBoardHasAHost(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "data")
	first := serveOpen(t, dir)
	eventually(t, "the tips", func() bool { return strings.Contains(first.stdout.String(), newcomerTips) })
	first.wantRole(readText(t, filepath.Join(dir, hostLinkFile)), board.RoleHost)
	first.stop()

	second := serveOpen(t, dir)
	second.stop()
	if out := second.stdout.String(); !strings.Contains(out, "Only this machine") || strings.Contains(out, newcomerTips) {
		t.Errorf("a board with a host printed:\n%s", out)
	}
}
