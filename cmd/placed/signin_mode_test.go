package main

import (
	"net/http"
	"path/filepath"
	"strings"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/test/kit/testjson"
	"github.com/placed-board/placed/test/kit/testrequest"
)

// signInMode returns the sign-in mode that the page sees.
func (s *testNode) signInMode() string {
	s.t.Helper()
	var config struct {
		Auth string `json:"auth"`
	}
	testjson.Decode(s.t, testrequest.Get(s.t, s.board+"/api/v1/config"), &config)
	return config.Auth
}

// TestSignInIsRemembered: a board stays invite-only when a later start omits --auth=invite.
// The mode also survives a reset and a restore, until --auth changes it.
func TestSignInIsRemembered(t *testing.T) {
	dir, backup := filepath.Join(t.TempDir(), "data"), filepath.Join(t.TempDir(), "board.tar")
	start := func(dir, want string, args ...string) *testNode {
		t.Helper()
		t.Setenv("PLACED_DATA_DIR", dir)
		s := startServe(t, args...)
		if got := s.signInMode(); got != want {
			t.Errorf("%v: got mode %s, want %s", args, got, want)
		}
		return s
	}
	start(dir, "open").stop()
	start(dir, "invite", "--auth", "invite").stop()

	s := start(dir, "invite")
	var created []client.Invitation
	s.ctlJSON(&created, "invite", "create", "1")
	ann := dialSession(t, s.board, client.Options{Invite: created[0].Link, Name: "Ann"})
	token := ann.Token()
	_ = ann.Close()
	if _, err := (&client.API{URL: s.board}).Login(t.Context(), "Ann"); statusOf(err) != http.StatusForbidden {
		t.Errorf("sign-in by name: got %v, want 403", err)
	}
	var history []board.SettingsRecord
	s.ctlJSON(&history, "settings", "history")
	if len(history) != 2 || history[0].SignIn != "open" || history[1].SignIn != "invite" || history[1].By == "" || history[1].Why != "started with --auth=invite" {
		t.Errorf("got history %+v, want open, then invite", history)
	}
	for _, args := range [][]string{{"settings", "get"}, {"settings", "history"}} {
		if r := s.ctl(args...); !strings.Contains(r.stdout, "invite") {
			t.Errorf("%v does not print the sign-in mode: %s", args, r.stdout)
		}
	}
	s.mustCtl("board", "reset", "--yes", "--backup", backup)
	checkInviteOnly := func(s *testNode) {
		t.Helper()
		if got := s.signInMode(); got != "invite" {
			t.Errorf("got mode %s, want invite", got)
		}
		session := dialSession(t, s.board, client.Options{Token: token})
		_ = session.Close()
	}
	checkInviteOnly(s)
	s.stop()
	mustRun(t, "restore", backup, "--data-dir", dir, "--yes")
	s = start(dir, "invite")
	checkInviteOnly(s)
	s.stop()
	t.Setenv("PLACED_AUTH", "open")
	start(dir, "open").stop()
	t.Setenv("PLACED_AUTH", "")
	start(dir, "open").stop()
}

// TestRememberedSignInNeedsItsFlags: a board whose users come from elsewhere does not start as an open one. The error names what is missing.
func TestRememberedSignInNeedsItsFlags(t *testing.T) {
	key := strings.Repeat("k", 32)
	for mode, c := range map[string]struct {
		flags   []string
		missing string
	}{
		"proxy": {[]string{"--trusted-proxies", "127.0.0.1"}, "--trusted-proxies"},
		"jwt":   {[]string{"--jwt-alg", "HS256", "--jwt-issuer", "i", "--jwt-audience", "a"}, "--jwt-alg, --jwt-issuer, --jwt-audience"},
	} {
		t.Setenv("PLACED_DATA_DIR", filepath.Join(t.TempDir(), "data"))
		t.Setenv("PLACED_JWT_SECRET", key)
		startServe(t, append(c.flags, "--auth", mode)...).stop()
		wantExit(t, runPlaced(t.Context(), freePorts...), 2, "--auth="+mode, c.missing)
		s := startServe(t, c.flags...)
		if got := s.signInMode(); got != mode {
			t.Errorf("with its flags, but without --auth=%s: got mode %s", mode, got)
		}
		s.stop()
	}
}
