package main

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/cmd/placed/internal/serve"
)

// TestTipsEndWhenTheBoardHasAHost fails if a newcomer is left to wonder why a second window has to wait too,
// or if the log of a board in use advises stopping it.
func TestTipsEndWhenTheBoardHasAHost(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "data")
	first := serveOpen(t, dir)
	eventually(t, "the tips", func() bool { return strings.Contains(first.stdout.String(), serve.NewcomerTips) })
	first.wantRole(readText(t, filepath.Join(dir, serve.HostLinkFile)), board.RoleHost)
	first.stop()

	second := serveOpen(t, dir)
	second.stop()
	if out := second.stdout.String(); !strings.Contains(out, "Only this machine") || strings.Contains(out, serve.NewcomerTips) {
		t.Errorf("a board with a host printed:\n%s", out)
	}
}

// TestStartSaysWhereTheTokenIs fails if an operator is sent to a file that does not exist.
func TestStartSaysWhereTheTokenIs(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "data")
	for _, c := range []struct{ variable, want string }{
		{"", filepath.Join(dir, "admin-token")},
		{strings.Repeat("t", 32), "PLACED_ADMIN_TOKEN"},
	} {
		t.Setenv("PLACED_ADMIN_TOKEN", c.variable)
		s := serveOpen(t, dir)
		s.stop()
		wantContains(t, s.stdout.String(), "token in "+c.want)
	}
}
