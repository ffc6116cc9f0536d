package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/placed-board/placed/cmd/placed/internal/datadir"
	"github.com/placed-board/placed/cmd/placed/internal/serve"
)

// The tests of this file check that a command says which part of its job it has skipped, and why.

func TestInviteListNamesWhatItLeavesOut(t *testing.T) {
	dir := t.TempDir()
	s := serveInviteOnly(t, filepath.Join(dir, "data"))
	s.mustCtl("invite", "create", "--names-from", tempFile(t, "names", "Ann\nBob\n"))
	s.mustCtl("invite", "revoke", "Bob")
	s.mustCtl("moderator", "add", "Mira")
	r := s.mustCtl("invite", "list", "--csv", filepath.Join(dir, "links.csv"))
	wantContains(t, r.stderr, "1 invite without a valid link", "1 link of moderators")
}

func TestRestoreSaysThatItKeptTheSignIn(t *testing.T) {
	t.Setenv("PLACED_DATA_DIR", t.TempDir())
	archive := filepath.Join(t.TempDir(), "open.tar")
	startServe(t).stop()
	mustRun(t, "backup", archive)
	startServe(t, "--auth", "invite").stop()
	wantContains(t, runPlaced(t.Context(), "restore", archive, "--yes").stdout, "  the sign-in mode\n")
}

func TestServeNamesFilesThatItCannotWrite(t *testing.T) {
	dir := t.TempDir()
	t.Setenv("PLACED_DATA_DIR", dir)
	for _, name := range []string{serve.HostLinkFile, datadir.MetricsTokenFile} {
		if err := os.Symlink(filepath.Join(dir, "missing", name), filepath.Join(dir, name)); err != nil { // even root cannot write there
			t.Fatal(err)
		}
	}
	s := startServe(t, "--store", "mem")
	eventually(t, "the warning", func() bool { return strings.Contains(s.stderr.String(), "cannot save the host's link") })
	wantContains(t, s.stderr.String(), "does not exist", "cannot write a metrics token")
}
