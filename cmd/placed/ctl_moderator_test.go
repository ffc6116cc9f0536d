package main

import (
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/cmd/placed/internal/serve"
)

// serveOpen starts an open board on which this machine counts as remote.
func serveOpen(t *testing.T, dir string) *testNode {
	t.Helper()
	t.Setenv("PLACED_DATA_DIR", dir)
	return startServe(t, "--width", "100", "--height", "100", "--unlimited", "192.0.2.1")
}

// elsewhere is a client behind a proxy that the node does not trust, so the node cannot tell its address.
var elsewhere = &http.Client{Transport: forwarded{}}

type forwarded struct{}

func (forwarded) RoundTrip(r *http.Request) (*http.Response, error) {
	r = r.Clone(r.Context())
	r.Header.Set("X-Forwarded-For", "198.51.100.7")
	return http.DefaultTransport.RoundTrip(r)
}

// wantRole checks the role that a link grants. An unnamed link gets the name Zoe.
func (s *testNode) wantRole(link string, want board.Role) {
	s.t.Helper()
	api := &client.API{URL: s.board}
	if _, err := api.UseInvite(s.t.Context(), strings.TrimSpace(link), "Zoe"); err != nil {
		s.t.Fatal(err)
	}
	if me, err := api.Me(s.t.Context()); err != nil || me.Role != want {
		s.t.Errorf("%+v, %v; want the role %q", me, err, want)
	}
}

// Neither a restore nor a reset may bring a removed role back, or free a name.
func TestRolesAndNamesOutliveRestoreAndReset(t *testing.T) {
	dir, archive := filepath.Join(t.TempDir(), "data"), filepath.Join(t.TempDir(), "board.tar")
	s := serveOpen(t, dir)
	hostLink := readText(t, filepath.Join(dir, serve.HostLinkFile))
	var ada client.Invitation
	s.ctlJSON(&ada, "moderator", "add", "Ada")
	s.wantRole(ada.Link, board.RoleModerator)
	if link, list := s.ctl("moderator", "link", "Ada"), s.ctl("moderator", "list"); !strings.Contains(link.stdout, ada.Link) ||
		!strings.Contains(list.stdout, "Ada") {
		t.Errorf("%+v, %+v", link, list)
	}
	mustRun(t, "backup", "--admin", s.admin, archive)
	s.wantRole(hostLink, board.RoleHost)
	s.ctlJSON(new(board.NameEntry), "moderator", "remove", "Ada")
	failsWith(t, s.ctl("moderator", "add", "Ada"), "--existing")
	s.login("Ann")
	checkUnchanged := func() {
		t.Helper()
		s.wantRole(hostLink, board.RoleHost)
		s.wantRole(ada.Link, board.RoleNone)
		if _, err := (&client.API{URL: s.board, HTTPClient: elsewhere}).Login(t.Context(), "Ann"); statusOf(err) != http.StatusConflict {
			t.Errorf("Ann's name is free: %v", err)
		}
		if _, err := os.Stat(filepath.Join(dir, serve.HostLinkFile)); err == nil {
			t.Error("the board offers a new host link")
		}
	}
	s.stop()
	mustRun(t, "restore", "--yes", archive)
	s = serveOpen(t, dir)
	checkUnchanged()
	s.mustCtl("board", "reset", "--yes", "--backup", archive+"2")
	s.stop()
	s = serveOpen(t, dir)
	checkUnchanged()
}

func TestBotsReconnectWithATokenFile(t *testing.T) {
	s := serveOpen(t, filepath.Join(t.TempDir(), "data"))
	dial := func(o client.Options) error {
		session, err := client.Dial(t.Context(), s.board, o)
		if err == nil {
			session.Close()
		}
		return err
	}
	for _, o := range []client.Options{{Name: "bot"}, {Anonymous: true}} {
		var room client.Room
		s.ctlJSON(&room, "room", "new")
		o.Room, o.TokenFile = room.Code, filepath.Join(t.TempDir(), "missing", "token")
		if dial(o) == nil {
			t.Error("signed in although the token file cannot be written")
		}
		o.TokenFile = filepath.Join(t.TempDir(), "token")
		for range 2 {
			if err := dial(o); err != nil {
				t.Errorf("%+v: %v", o, err)
			}
			s.ctlJSON(&room, "room", "new")
		}
		if o.TokenFile, o.HTTPClient = "", elsewhere; dial(o) == nil {
			t.Errorf("%+v signed in again from another address without its token", o)
		}
	}
}

func TestAccountsFlagsSayWhatIsMissing(t *testing.T) {
	for want, providers := range map[string]string{
		"--accounts-file": "", "client_secret": `[{"provider":"oidc"}]`,
		"--public-url": `[{"provider":"oidc","issuer":"https://id.invalid","client_id":"a","client_secret":"b"}]`,
	} {
		t.Setenv("PLACED_ACCOUNTS", providers)
		var out strings.Builder
		args := []string{"--auth", "accounts", "--data-dir", t.TempDir(), "--listen", "127.0.0.1:0", "--admin-listen", "127.0.0.1:0"}
		if code := run(t.Context(), args, &out, &out); code != 2 || !strings.Contains(out.String(), want) {
			t.Errorf("exit code %d, %s; want %s", code, &out, want)
		}
	}
}
