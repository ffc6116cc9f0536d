package main

import (
	"context"
	"fmt"
	"net/http"
	"path/filepath"
	"strings"
	"testing"

	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/test/kit/testport"
)

func (s *testNode) isPrivate() bool {
	return getStatus(s.board+"/api/v1/board") == http.StatusUnauthorized
}

// A board must not become public because a flag was forgotten, or an older backup was restored.
func TestBoardStaysPrivate(t *testing.T) {
	dir, backup := filepath.Join(t.TempDir(), "data"), filepath.Join(t.TempDir(), "board.tar")
	t.Setenv("PLACED_DATA_DIR", dir)
	start := func(private bool, flags ...string) *testNode {
		t.Helper()
		s := startServe(t, flags...)
		if s.isPrivate() != private {
			t.Errorf("%v: want private to be %v", flags, private)
		}
		return s
	}
	s := start(false)
	s.mustCtl("board", "reset", "--yes", "--backup", backup)
	s.stop()
	start(true, "--private").stop()
	s = start(true)
	s.mustCtl("board", "reset", "--yes", "--backup", filepath.Join(t.TempDir(), "private.tar"))
	if !s.isPrivate() {
		t.Error("a reset has made the board public")
	}
	s.stop()
	mustRun(t, "restore", backup, "--data-dir", dir, "--yes")
	start(true).stop()
	start(false, "--private=false").stop()
	start(false).stop()
}

// An edge follows its owner, and the Go client reads a private board through it.
func TestPrivateBoardThroughAnEdge(t *testing.T) {
	t.Setenv("PLACED_SESSION_KEY", strings.Repeat("ab", 32))
	remote := testport.Command.Free(t)
	t.Setenv("PLACED_DATA_DIR", filepath.Join(t.TempDir(), "data"))
	owner := startServe(t, "--width=100", "--height=100", "--gossip-listen=127.0.0.1:0", "--remote-listen", remote)
	t.Setenv("PLACED_DATA_DIR", "")
	edge := startServe(t, "--edge-of", remote)
	owner.settings("set", "--private")
	eventually(t, "the edge to be private", edge.isPrivate)
	if _, err := (&client.API{URL: edge.board}).Board(t.Context()); statusOf(err) != http.StatusUnauthorized {
		t.Errorf("a stranger: got %v, want 401", err)
	}
	ann := &client.API{URL: edge.board}
	if _, err := ann.Login(t.Context(), "ann"); statusOf(err) != http.StatusForbidden {
		t.Errorf("a name without the room code: got %v, want 403", err)
	}
	var room client.Room
	owner.ctlJSON(&room, "room", "show")
	ann.Room = room.Code
	if _, err := ann.Login(t.Context(), "ann"); err != nil {
		t.Fatal(err)
	}
	if _, err := ann.Board(t.Context()); err != nil {
		t.Error(err)
	}
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	for _, err := range ann.Events(ctx, client.EventOptions{OnPosition: func(string) { stop() }}) {
		if ctx.Err() == nil {
			t.Errorf("the event stream: %v", err)
		}
	}
}

// A reset restarts the node within its process. The flag must not undo what the host has chosen since the start.
func TestPrivateFlagAppliesOnlyOnce(t *testing.T) {
	s := startServe(t, "--width=100", "--height=100", "--private=false")
	s.settings("set", "--private")
	s.mustCtl("board", "reset", "--yes", "--backup", filepath.Join(t.TempDir(), "board.tar"))
	if !s.isPrivate() {
		t.Error("the restart has made the board public")
	}
}

// --private=false may stay in a service's configuration. It must not publish a class's board at the next start.
func TestPrivateFlagAndTheHostsChoice(t *testing.T) {
	dir, backup := filepath.Join(t.TempDir(), "data"), filepath.Join(t.TempDir(), "board.tar")
	t.Setenv("PLACED_DATA_DIR", dir)
	s := startServe(t, "--width=100", "--height=100")
	var made client.Invitation
	s.ctlJSON(&made, "moderator", "add", "Tess", "--role=host")
	link := visitor{t: t, url: s.board}.send("POST", "/api/v1/invite", fmt.Sprintf(`{"invite":%q}`, made.Link))
	host := visitor{t: t, url: s.board, token: decodeReply[client.SignedIn](link).Token}
	host.change(`"patch":{"invites_only":true}`).want(http.StatusOK)
	s.stop()

	s = startServe(t, "--private=false")
	if settings := s.settings("get"); !s.isPrivate() || !settings.PrivateByHost {
		t.Errorf("after a start with --private=false, the settings are %+v", settings)
	}
	s.stop()

	s = startServe(t, "--private")
	host.url = s.board
	host.change(`"patch":{"private":false}`).want(http.StatusForbidden, "an operator has made this board private")
	s.mustCtl("board", "reset", "--yes", "--backup", backup)
	s.settings("set", "--private=false")
	host.change(`"patch":{"private":true}`).want(http.StatusOK)
	s.stop()

	// The operator may have removed tiles before publishing the board, and the restore brings them back.
	mustRun(t, "restore", backup, "--data-dir", dir, "--yes")
	host.url = startServe(t).board
	host.change(`"patch":{"private":false}`).want(http.StatusForbidden)
}
