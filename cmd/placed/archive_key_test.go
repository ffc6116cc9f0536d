package main

import (
	"bytes"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/store/backup"
)

// wantSignedIn checks that a node accepts the token that Ann got from another node.
func wantSignedIn(t *testing.T, s *testNode, ann *client.API) {
	t.Helper()
	api := &client.API{URL: s.board}
	api.SetToken(ann.Token())
	me, err := api.Me(t.Context())
	if err != nil || me.User != "Ann" {
		t.Errorf("Ann is signed in as %q, %v", me.User, err)
	}
}

// downloadFromDesk returns the archive that a host gets.
func downloadFromDesk(t *testing.T, s *testNode) []byte {
	token := strings.TrimSpace(readText(t, filepath.Join(s.dir, "admin-token")))
	n := &deskNode{t: t, url: s.board, operator: visitor{t: t, url: s.admin, token: token}}
	return n.staff("Hal", board.RoleHost).desk("POST", "/backup", "").want(200).body
}

// Each archive that an operator makes signs everybody in on a new machine, and other users cannot read it.
func TestOneArchiveBringsSignInsBack(t *testing.T) {
	out := t.TempDir()
	t.Setenv("PLACED_DATA_DIR", t.TempDir())
	t.Setenv("PLACED_SESSION_KEY", strings.Repeat("5a", 32))
	s := startServe(t, "--width=20", "--height=20")
	ann := s.login("Ann")
	archives := map[string]string{"running": filepath.Join(out, "a.tar"), "stopped": filepath.Join(out, "b.tar")}
	mustRun(t, "backup", archives["running"], "--admin", s.admin)
	s.stop()
	mustRun(t, "backup", archives["stopped"])

	redirected, err := os.Create(filepath.Join(out, "c.tar"))
	if err != nil {
		t.Fatal(err)
	}
	defer redirected.Close()
	archives["redirected"] = redirected.Name()
	run(t.Context(), []string{"backup", "-"}, redirected, t.Output())

	s = startServe(t, "--backup-every=1h", "--backup-dir", out)
	eventually(t, "a scheduled archive", func() bool { return backup.NewestScheduled(out) != "" })
	archives["scheduled"] = backup.NewestScheduled(out)
	s.stop()

	t.Setenv("PLACED_SESSION_KEY", "")
	for name, archive := range archives {
		t.Run(name, func(t *testing.T) {
			info, err := os.Stat(archive)
			if err != nil || info.Mode().Perm() != 0o600 && runtime.GOOS != "windows" {
				t.Errorf("other users can read the archive: %v, %v", info, err)
			}
			var report map[string]any
			decode(t, runPlaced(t.Context(), "test-backup", archive, "-o", "json", "--quiet"), &report)
			if report["session_key"] != "right" {
				t.Errorf("test-backup says that the key is %v", report["session_key"])
			}
			t.Setenv("PLACED_DATA_DIR", t.TempDir())
			mustRun(t, "restore", archive)
			wantSignedIn(t, startServe(t), ann)
		})
	}
}

// A server's desk hands out archives without the key. Whoever tests or restores one must learn that.
func TestArchiveWithoutAKeySaysSo(t *testing.T) {
	archive := tempFile(t, "desk.tar", string(downloadFromDesk(t, startServe(t, "--width=20", "--height=20"))))
	wantContains(t, runPlaced(t.Context(), "test-backup", archive).stderr, "has no session key")
	r := runPlaced(t.Context(), "restore", archive, "--data-dir", t.TempDir())
	wantContains(t, r.stdout, "copy the board's file session-key")
}

// With the session key, a server's host could sign in as anybody. A party's host has the key's file anyway.
func TestOnlyAPartysDeskHandsOutTheKey(t *testing.T) {
	deskHasKey := func(s *testNode) bool {
		key := strings.TrimSpace(readText(t, filepath.Join(s.dir, "session-key")))
		return bytes.Contains(downloadFromDesk(t, s), []byte(key))
	}
	if deskHasKey(startServe(t, "--width=20", "--height=20")) {
		t.Error("the download from a server's desk has the session key")
	}
	if party, _ := startParty(t, newParty(t)); !deskHasKey(party) {
		t.Error("the download from a party's desk lacks the session key")
	}
}

// An operator replaces a key that has leaked. An older archive must not bring that key back.
func TestRestoreKeepsANewerKey(t *testing.T) {
	dir, archive := t.TempDir(), filepath.Join(t.TempDir(), "board.tar")
	t.Setenv("PLACED_DATA_DIR", dir)
	startServe(t, "--width=20", "--height=20").stop()
	mustRun(t, "backup", archive)
	keyFile, newKey := filepath.Join(dir, "session-key"), strings.Repeat("5a", 32)
	writeText(t, keyFile, newKey)
	s := startServe(t)
	forget := regexp.MustCompile(`--forget-session-key \w+`).FindString(s.mustCtl("status").stdout)
	s.stop()
	startServe(t, strings.Fields(forget)...).stop()

	r := runPlaced(t.Context(), "restore", archive, "--yes")
	if r.code != 0 || readText(t, keyFile) != newKey || strings.Contains(r.stdout, "session key") {
		t.Errorf("the restore has not simply kept the new key: %+v", r)
	}
	s = startServe(t)
	if status := s.mustCtl("status").stdout; strings.Contains(status, "session key") {
		t.Errorf("the restored board does not accept the new key: %s", status)
	}
	s.stop()
	wantContains(t, runPlaced(t.Context(), "restore", archive, "--yes", "--exact").stdout, "session key replaces")
}
