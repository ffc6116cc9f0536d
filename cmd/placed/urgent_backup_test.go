package main

import (
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/test/kit/testport"
)

// protectionCase is one kind of protection, on the board of newGuardedBoard.
type protectionCase struct {
	name    string
	command string                                // of placed ctl, with the variables of guardedBoard
	atEdge  func(b *guardedBoard, edge *testNode) // replaces command
	holds   func(*guardedBoard) bool
}

var protectionCases = []protectionCase{
	{name: "settings", command: "settings set --private", holds: prints("settings get", `"private":true`)},
	{name: "plan", command: "settings plan add --at +1h --cooldown 1s", holds: prints("settings get", `"plan":[{`)},
	{name: "erasure", command: "people erase Troll --yes", holds: lacks("people list", `"Troll"`)},
	{name: "own erasure through an edge", atEdge: trollErases, holds: lacks("people list", `"Troll"`)},
	{name: "rename", command: "people rename Troll Calm", holds: prints("people list", `"Calm"`)},
	{name: "ban", command: "ban Troll --why spam", holds: prints("ban list", `"spam"`)},
	{name: "rollback", command: "rollback --user Troll --since 1h --yes", holds: tileIs(0, 0)},
	{name: "clear", command: "clear 0,0,1,1 --yes", holds: tileIs(0, 0)},
	{name: "undo", command: "rollback --undo $JOB --yes", holds: tileIs(1, 6)},
	{
		name: "removal", command: "remove Troll --since 1h --yes --why raid",
		holds: func(b *guardedBoard) bool { return prints("ban list", `"raid"`)(b) && tileIs(0, 0)(b) },
	},
	{
		name: "closed network", command: "remove Troll --since 1h --close-network $NETWORK --yes",
		holds: func(b *guardedBoard) bool {
			return b.raider().send("POST", "/api/v1/anonymous", "").status == http.StatusForbidden
		},
	},
	{name: "withdrawn role", command: "moderator remove Founder", holds: lacks("moderator list", `"Founder"`)},
	{name: "withdrawn link", command: "invite revoke Founder", holds: prints("invite list", `"revoked"`)},
	{name: "new link", command: "people new-link Troll", holds: trollIsSignedOut},
	{name: "sign-out", command: "invite revoke Troll", holds: trollIsSignedOut},
	{name: "room code", command: "room new", holds: hasRoomCode},
	{name: "hidden event", command: "event hide 1", holds: prints("event list", `"hidden":true`)},
	{name: "removed group", command: "groups remove $GROUP --yes", holds: lacks("groups list", `"Stripes"`)},
}

// A protection that waited for the interval would be undone by the loss of the server.
// The first early copy must be enough, also if the protection takes several commits.
func TestProtectionsAreCopiedAtOnce(t *testing.T) {
	prepared := newGuardedBoard(t)
	for _, c := range protectionCases {
		t.Run(c.name, func(t *testing.T) {
			b, folder := *prepared, t.TempDir()
			flags := []string{"--backup-to", folder, "--backup-to-every=1h"}
			remote := testport.Command.Free(t)
			if c.atEdge != nil {
				flags = append(flags, "--gossip-listen=127.0.0.1:0", "--remote-listen", remote)
			}
			b.start(t, copyDataDir(t, prepared.dir), flags...)
			eventually(t, "the first copy", func() bool { return b.backupStatus().Copied })
			if c.holds(&b) {
				t.Fatal("the board has the protection before it was made")
			}
			before := logsIn(t, folder)
			if c.atEdge != nil {
				c.atEdge(&b, startServe(t, "--edge-of", remote))
			} else {
				b.do(c.command)
			}
			eventually(t, "an early copy", func() bool { return logsIn(t, folder) > before })

			restored := filepath.Join(t.TempDir(), "data")
			mustRun(t, "restore", folder, "--data-dir", restored)
			b.start(t, restored)
			eventually(t, "the protection on the restored board", func() bool { return c.holds(&b) })
		})
	}
}

// Otherwise a busy board would send a log every second.
func TestOrdinaryPlayWaitsForTheInterval(t *testing.T) {
	folder := t.TempDir()
	s := startServe(t, "--width=50", "--height=50", "--cooldown=0s", "--backup-to", folder, "--backup-to-every=1h")
	eventually(t, "the first copy", func() bool { return s.backupStatus().Copied })
	before := logsIn(t, folder) + 1
	var invite client.Invitation
	s.ctlJSON(&invite, "moderator", "add", "Founder")
	eventually(t, "the copy of the role", func() bool { return logsIn(t, folder) >= before })
	copiedAt := time.Now()

	founder := &client.API{URL: s.board}
	must := func(_ any, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	must(founder.UseInvite(t.Context(), invite.Link, ""))
	must((&client.API{URL: s.board}).Anonymous(t.Context()))
	group, err := founder.FoundGroup(t.Context(), "Stripes")
	must(nil, err)
	picture := &board.Picture{Width: 1, Height: 1, Tiles: []byte{0}, Palette: []uint32{board.DefaultPalette()[0].RGB}}
	must(founder.PutTemplate(t.Context(), group.ID, "flag", board.TemplateEdit{Picture: picture}))
	must(founder.SetGroupListed(t.Context(), group.ID, true))
	ann := s.login("Ann")
	must(nil, ann.Follow(t.Context(), group.ID))
	s.paint("Bob", 0, 5)
	must(nil, ann.Report(t.Context(), board.Point{}, "picture", ""))
	s.awaitNetwork()

	overdue := time.Since(copiedAt) + 2*time.Second // by then, an early copy would be there
	eventually(t, "the changes to wait", func() bool {
		return s.backupStatus().BehindMs > overdue.Milliseconds() || logsIn(t, folder) > before
	})
	if sent := logsIn(t, folder) - before; sent != 0 {
		t.Errorf("got %d early logs, want none", sent)
	}
}

// guardedBoard is a board on which each kind of protection has something to do.
type guardedBoard struct {
	*testNode
	variables  map[string]string
	trollToken string
}

// newGuardedBoard returns a board whose node has stopped. Troll has painted the tile 0, and Victim the tile 1.
func newGuardedBoard(t *testing.T) *guardedBoard {
	t.Setenv("PLACED_SESSION_KEY", strings.Repeat("ab", 32))
	b := &guardedBoard{}
	b.start(t, filepath.Join(t.TempDir(), "data"), "--width=50", "--height=50", "--cooldown=0s")
	b.do("event next --yes --wait")
	b.do("settings set --no-frozen")
	troll := b.raider()
	for _, path := range []string{"/api/v1/anonymous", "/api/login/Troll"} {
		troll.token = decodeReply[client.SignedIn](troll.send("POST", path, "").want(http.StatusOK)).Token
	}
	troll.paint(0, 0, 5)
	b.trollToken = troll.token
	b.paint("Victim", 1, 6)
	var rollback board.Job
	b.ctlJSON(&rollback, "rollback", "--user=Victim", "--since=1h", "--yes", "--wait")
	_, group := b.foundGroup()
	b.variables = map[string]string{"JOB": rollback.ID, "GROUP": string(group.ID), "NETWORK": b.awaitNetwork()}
	b.stop()
	return b
}

func (b *guardedBoard) start(t *testing.T, dir string, flags ...string) {
	t.Setenv("PLACED_DATA_DIR", dir)
	defer os.Unsetenv("PLACED_DATA_DIR")
	b.testNode = startServe(t, append(flags, "--trusted-proxies=127.0.0.1/32")...)
}

// do runs a command of placed ctl, and returns its JSON without spaces.
func (b *guardedBoard) do(command string) string {
	b.t.Helper()
	command = os.Expand(command, func(name string) string { return b.variables[name] })
	out := b.mustCtl(strings.Fields("-o json " + command)...).stdout
	return strings.Join(strings.Fields(out), "")
}

// awaitNetwork returns the network of the player who has painted the tile 0.
func (s *testNode) awaitNetwork() string {
	var painters board.Painters
	eventually(s.t, "the network to be recorded", func() bool {
		s.ctlJSON(&painters, "painters", "0,0,1,1")
		return len(painters.People) > 0 && painters.People[0].Network != ""
	})
	return painters.People[0].Network
}

func prints(command, text string) func(*guardedBoard) bool {
	return func(b *guardedBoard) bool { return strings.Contains(b.do(command), text) }
}

func lacks(command, text string) func(*guardedBoard) bool {
	return func(b *guardedBoard) bool { return !prints(command, text)(b) }
}

func tileIs(x int, colour board.Colour) func(*guardedBoard) bool {
	return func(b *guardedBoard) bool { return b.colours(x + 1)[x] == colour }
}

func hasRoomCode(b *guardedBoard) bool {
	var room client.Room
	b.ctlJSON(&room, "room", "show")
	return room.Code != ""
}

func trollIsSignedOut(b *guardedBoard) bool {
	troll := visitor{t: b.t, url: b.board, token: b.trollToken}
	return troll.send("GET", "/api/v1/me", "").status == http.StatusUnauthorized
}

func trollErases(b *guardedBoard, edge *testNode) {
	troll := visitor{t: b.t, url: edge.board, token: b.trollToken}
	troll.send("POST", "/api/v1/me/erase", `{"name":"Troll"}`).want(http.StatusNoContent)
}

// logsIn counts the logs of a continuous backup.
func logsIn(t *testing.T, folder string) int {
	logs, err := filepath.Glob(filepath.Join(folder, "*", "*", "*.log"))
	if err != nil {
		t.Fatal(err)
	}
	return len(logs)
}
