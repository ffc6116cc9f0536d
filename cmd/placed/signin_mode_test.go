package main

import (
	"context"
	"io"
	"log/slog"
	"net/http"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/cmd/placed/internal/terminal"
	"github.com/placed-board/placed/internal/testkit/testjson"
	"github.com/placed-board/placed/internal/testkit/testrequest"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
	"github.com/placed-board/placed/transport"
	"github.com/placed-board/placed/transport/auth"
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
		s := serve(t, args...)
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
		serve(t, append(c.flags, "--auth", mode)...).stop()
		wantExit(t, runPlaced(t.Context(), freePorts...), 2, "--auth="+mode, c.missing)
		s := serve(t, c.flags...)
		if got := s.signInMode(); got != mode {
			t.Errorf("with its flags, but without --auth=%s: got mode %s", mode, got)
		}
		s.stop()
	}
}

// startMember starts the actors of a cluster node on a shared store. It has neither services nor HTTP listeners yet.
func startMember(t *testing.T, st store.Store, mode string, others ...*node) *node {
	t.Helper()
	args := append([]string{"--store", "cassandra", "--data-dir", t.TempDir(), "--auth", mode}, freePorts...)
	args = append(args, "--gossip-listen", "127.0.0.1:0", "--remote-listen", "127.0.0.1:0", "--allowed-origins", allowedOrigin)
	for _, other := range others {
		args = append(args, "--join", other.member.GossipAddress())
	}
	parser, _ := newParser(t.Context(), terminal.NewStreams(io.Discard, io.Discard))
	parsed, err := parser.Parse(args)
	if err != nil {
		t.Fatal(err)
	}
	n := parsed.Selected().Target.Addr().Interface().(*serveCommand).newNode(t.Context(), slog.New(slog.DiscardHandler))
	n.store = st
	t.Cleanup(func() { n.close() })
	mustStart(t, n, n.readFlags)
	n.initial.SignIn = ""                                         // as on a board that is older than this setting
	n.config.SessionKey = make([]byte, transport.SessionKeyBytes) // all nodes need the same
	mustStart(t, n, n.startActors)
	return n
}

// mustStart runs steps of runOnce. Any goroutine may call it.
func mustStart(t *testing.T, n *node, steps ...func(context.Context) error) {
	t.Helper()
	if err := n.start(t.Context(), steps...); err != nil {
		t.Error(err)
	}
}

// TestNodesAgreeOnSignInMode: nodes start together and only one has --auth=invite; the others restart to follow it.
// An old board with invites counts as invite-only.
func TestNodesAgreeOnSignInMode(t *testing.T) {
	t.Parallel()
	core := mem.NewData()
	members := []*node{startMember(t, mem.NewShared(core), "")}
	members = append(members, startMember(t, mem.NewShared(core), "invite", members...))
	members = append(members, startMember(t, mem.NewShared(core), "", members...))
	var wg sync.WaitGroup
	for _, m := range members {
		wg.Go(func() { mustStart(t, m, m.resolveAuth) })
	}
	wg.Wait()
	for i, m := range members {
		if m.config.Auth == auth.Invite {
			continue
		}
		stop := worker.NewGroup(m.log, nil).Start(m.restartOnAuthChange())
		eventually(t, "the node to request a restart", func() bool { return context.Cause(m.running) == errRestart })
		stop()
		if mustStart(t, m, m.resolveAuth); m.config.Auth != auth.Invite {
			t.Errorf("node %d: got mode %s, want invite", i, m.config.Auth)
		}
	}
	history, err := members[0].system.Operator.SettingsHistory(t.Context())
	if err != nil || len(history) > 3 || history[len(history)-1].SignIn != "invite" {
		t.Errorf("got history %+v, %v; want at most 3 versions, ending in invite", history, err)
	}

	old := mem.NewData()
	old.Commit(&store.Commit{Partition: store.People(), Head: store.Head{Version: 1, Attempt: 1}, Rows: []store.Row{{Value: []byte(`{"kind":"made","ids":["a"]}`)}}})
	m := startMember(t, mem.NewShared(old), "")
	if mustStart(t, m, m.resolveAuth); m.config.Auth != auth.Invite || m.system.Reader.Settings().Version != 1 {
		t.Errorf("old board with invites: got mode %s at version %d, want invite at version 1", m.config.Auth, m.system.Reader.Settings().Version)
	}
}
