package main

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/placed-board/placed/board"
)

// TestBackupAndRestore backs up a running and a stopped node, then restores into an empty directory and over a board.
// Harmful restores are refused.
func TestBackupAndRestore(t *testing.T) {
	s := startServe(t, "--width", "200", "--height", "300")
	dir := t.TempDir()
	running, stopped := filepath.Join(dir, "running.tar"), filepath.Join(dir, "stopped.tar")
	wantSuccess := func(r result, words ...string) {
		t.Helper()
		if r.code != 0 || r.stderr != "" {
			t.Fatalf("got %+v, want success without warnings", r)
		}
		wantContains(t, r.stdout, words...)
	}
	call := func(args ...string) result { return runPlaced(t.Context(), args...) }
	wantSuccess(call("backup", running, "--admin", s.admin, "--data-dir", s.dir), running)
	failsWith(t, call("backup", running, "--admin", s.admin, "--data-dir", s.dir), running, "exists")
	failsWith(t, call("restore", running, "--data-dir", s.dir, "--yes"), "another placed uses the data in "+s.dir)
	failsWith(t, call("backup", filepath.Join(dir, "x.tar"), "--admin", "http://127.0.0.1:1", "--data-dir", s.dir), "127.0.0.1:1")
	if entries, err := os.ReadDir(dir); err != nil || len(entries) != 1 {
		t.Errorf("after failed backups: got files %v, %v; want only the first backup", entries, err)
	}
	s.stop()
	wantSuccess(call("backup", stopped, "--data-dir", s.dir), stopped)

	fresh := filepath.Join(t.TempDir(), "data")
	wantSuccess(call("restore", running, "--data-dir", fresh, "--by", "zoe"), "placed ctl verify", "keys are now in")
	wantSuccess(call("restore", stopped, "--data-dir", fresh, "--yes", "--by", "zoe", "--why", "moved"), "replaced-")
	if r := call("restore", running, "--data-dir", fresh); r.code != 2 && !strings.Contains(r.stderr, "not confirmed") {
		t.Errorf("restore without --yes: got %+v, want a refusal", r)
	}
	whole := readText(t, running)
	damaged := tempFile(t, "damaged.tar", whole[:len(whole)/2])
	failsWith(t, call("restore", damaged, "--data-dir", fresh, "--yes"), "damaged")

	t.Setenv("PLACED_DATA_DIR", fresh)
	again := startServe(t)
	var history []board.SettingsRecord
	decode(t, again.ctl("-o", "json", "settings", "history"), &history)
	if len(history) != 2 || history[1].Why != "restored: moved" || history[1].By != "zoe" || history[1].Height != 300 {
		t.Errorf("got history %+v, want zoe's restore as version 2", history)
	}
	again.verify()
}

// TestBoardResetInMemory: a board in memory cannot be backed up, so it cannot be reset.
func TestBoardResetInMemory(t *testing.T) {
	s := startServe(t, "--width", "200", "--height", "200", "--store", "mem")
	failsWith(t, s.ctl("board", "reset", "--yes", "--backup", filepath.Join(t.TempDir(), "x.tar")), "mem", "not reset")
}

// TestBoardResetKeepsBans resets a running board: bans, unbans and settings stay as they are.
func TestBoardResetKeepsBans(t *testing.T) {
	s := startServe(t, "--width", "200", "--height", "200")
	for _, args := range [][]string{{"ban", "eve", "--why", "spam", "--unseen"}, {"ban", "ann", "--unseen"}, {"unban", "ann"}, {"settings", "set", "--cooldown", "7s", "--frozen"}} {
		s.mustCtl(args...)
	}
	r := s.ctl("board", "reset", "--yes", "--backup", filepath.Join(t.TempDir(), "x.tar"))
	if r.code != 0 || !strings.Contains(r.stdout, "replaced") {
		t.Fatalf("got %+v, want the board replaced", r)
	}
	var bans []board.Ban
	decode(t, s.ctl("-o", "json", "ban", "list", "--all"), &bans)
	slices.SortFunc(bans, func(a, b board.Ban) int { return strings.Compare(string(a.User), string(b.User)) })
	if len(bans) != 2 || bans[0].User != "ann" || bans[0].UntilMs != 0 || bans[1].User != "eve" || bans[1].Why != "spam" || bans[1].UntilMs != board.BannedForever {
		t.Errorf("got bans %+v, want eve banned and ann unbanned", bans)
	}
	record := s.settings("get")
	if record.Version != 1 || record.CooldownMs != 7000 || !record.Frozen || record.Width != 200 || record.Why != "reset" {
		t.Errorf("got settings %+v, want the old values as version 1", record)
	}
}

// A restore counts the newer bans and revocations for the operator. TestModel and TestWhatSurvives check that it keeps them.
func TestRestoreCountsNewerBansAndRevocations(t *testing.T) {
	dir := t.TempDir()
	home, archive := filepath.Join(dir, "data"), filepath.Join(dir, "x.tar")
	s := serveInviteOnly(t, home)
	names := writeText(t, filepath.Join(dir, "names"), "Ann\nBob\n")
	s.mustCtl("invite", "create", "--names-from", names)
	s.mustCtl("ban", "ann", "--unseen", "--why", "mistake")
	mustRun(t, "backup", archive, "--admin", s.admin, "--data-dir", s.dir)
	s.mustCtl("unban", "ann")
	s.mustCtl("ban", "eve", "--unseen", "--why", "spam")
	s.mustCtl("invite", "revoke", "Bob")
	s.mustCtl("invite", "create", "1", "--why", "late")
	s.stop()
	r := runPlaced(t.Context(), "restore", archive, "--data-dir", s.dir, "--yes")
	if r.code != 0 || r.stderr != "" || !strings.Contains(r.stdout, "bans and unbans: 2\n  changed roles, withdrawn links and sign-outs: 1\n  new names and invites: 1\n") {
		t.Fatalf("got %+v, want a restore that keeps the newer changes", r)
	}
}
