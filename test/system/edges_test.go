//go:build integration && unix

package system

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/gorilla/websocket"

	"github.com/placed-board/placed/bench/load"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/test/kit/testport"
)

// sharedSessionKey gives an owner and its edges the same session key.
var sharedSessionKey = "PLACED_SESSION_KEY=" + strings.Repeat("5a", 32)

// owner is a node with the embedded store that edges can join.
type owner struct {
	*node
	remote string // the argument of --edge-of
}

// newOwner returns an owner that is not running yet.
func newOwner(t *testing.T, flags ...string) *owner {
	o := &owner{remote: testport.System.Free(t)}
	defaults := []string{"--gossip-listen", testport.System.Free(t), "--remote-listen", o.remote, "--width", "300", "--height", "250", "--cooldown", "100ms"}
	o.node = newNode(t, append(defaults, flags...)...)
	o.env = []string{sharedSessionKey}
	return o
}

func startOwner(t *testing.T, flags ...string) *owner {
	t.Helper()
	o := newOwner(t, flags...)
	o.start()
	return o
}

// newEdge returns an edge that is not running yet. Its data directory does not exist, as on a new machine.
func newEdge(t testing.TB, of string, flags ...string) *node {
	n := newNode(t, append([]string{"--edge-of", of}, flags...)...)
	n.env = []string{sharedSessionKey}
	return n
}

func (o *owner) startEdge(flags ...string) *node {
	o.t.Helper()
	n := newEdge(o.t, o.remote, flags...)
	n.start()
	return n
}

// awaitEdges waits until the owner has every shard, and its other members are that many edges that run no users and no regions.
func (o *owner) awaitEdges(count int) {
	o.t.Helper()
	wrong := func(m board.NodeReport) bool {
		if m.Address == o.remote {
			return m.Shards != board.Shards
		}
		return !m.Edge || !m.Heard || m.Shards+m.Users+m.Regions > 0
	}
	if why := poll(waitTimeout, func() string {
		report, err := o.admin().Cluster(o.t.Context())
		if len(report.Members) != 1+count || slices.ContainsFunc(report.Members, wrong) {
			return fmt.Sprintf("%+v, %v", report, err)
		}
		return ""
	}); why != "" {
		o.t.Fatalf("want an owner with %d edges: %s", count, why)
	}
}

// placeUntil repeats a placement until its answer has the code. CodeOK means accepted.
func placeUntil(t *testing.T, session *client.Session, at board.Point, colour board.Colour, code board.Code) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), waitTimeout)
	defer cancel()
	for {
		outcome, err := session.Place(ctx, at, colour)
		if err != nil {
			t.Fatalf("waiting for the answer %v: %+v, %v", code, outcome, err)
		}
		if outcome.Code == code {
			return
		}
		load.Sleep(ctx, refusedPause)
	}
}

func awaitTile(t *testing.T, session *client.Session, at board.Point, want board.Colour) {
	t.Helper()
	eventually(t, waitTimeout, fmt.Sprintf("colour %d at %v", want, at), func() bool {
		colour, ok := session.Tile(at)
		return ok && colour == want
	})
}

// TestEdgeServesPagesAndPrograms: people must not notice whether they reach the owner or an edge. The edge starts first.
func TestEdgeServesPagesAndPrograms(t *testing.T) {
	t.Parallel()
	o := newOwner(t, "--cooldown", "1h")
	edge := newEdge(t, o.remote)
	edge.launch()
	edge.awaitLog("waiting for the owner")
	o.start()
	edge.awaitReady()

	ada, at := edge.connect(client.Options{Name: "ada"}), board.Point{X: 7, Y: 8}
	placeUntil(t, ada, at, 5, board.CodeOK)
	late := o.startEdge()
	o.awaitEdges(2)
	for _, n := range []*node{o.node, edge, late} {
		moved := n.connect(client.Options{Token: ada.Token(), Whole: true, Mirror: true})
		awaitTile(t, moved, at, 5)
		placeUntil(t, moved, at, 6, board.CodeCooldown)
	}
	for path, want := range map[string]string{
		"/": "<html", "/api/v1/config": `"width":300`, "/api/v1/me": `"ada"`, "/api/v1/board": "", "/api/v1/chunks/0/0": "",
		"/api/v1/board.png": "PNG", "/api/v1/overview.png": "PNG", "/api/v1/heat.png": "PNG",
		"/api/v1/tiles/7/8": `"ada"`, "/api/v1/tiles/7/8/history": `"ada"`, "/api/v1/users/ada/history": `"x":7`,
		"/api/v1/past/" + o.status().Epoch: "", "/api/me.json": `"ada"`, "/api/place/board-bitmap": "",
		"/api/place/pixel.json?x=7&y=8": `"ada"`, "/api/place/time.json": "wait_seconds",
	} {
		eventually(t, waitTimeout, "GET "+path+" to answer with "+want, func() bool {
			a := late.fetch(http.MethodGet, path, ada.Token())
			return a.status == http.StatusOK && strings.Contains(string(a.body), want)
		})
	}
	drawAsIn2017(t, edge, late)
}

// drawAsIn2017 places a tile through the 2017 API of one node, and expects it on the 2017 websocket of another.
func drawAsIn2017(t *testing.T, drawing, watching *node) {
	t.Helper()
	_, address, _ := strings.Cut(string(watching.fetch(http.MethodGet, "/r/place", "").body), "ws://")
	address, _, _ = strings.Cut(address, `"`)
	socket, _, err := websocket.DefaultDialer.DialContext(t.Context(), "ws://"+address, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer socket.Close()
	token := drawing.connect(client.Options{Name: "old bot"}).Token()
	eventually(t, waitTimeout, "the cooldown of the old bot to start", func() bool {
		return drawing.fetch(http.MethodPost, "/api/place/draw.json?x=123&y=2&color=3", token).status == http.StatusTooManyRequests
	})
	_ = socket.SetReadDeadline(time.Now().Add(waitTimeout))
	for message := []byte{}; !strings.Contains(string(message), "123"); {
		if _, message, err = socket.ReadMessage(); err != nil {
			t.Fatal(err)
		}
	}
}

// TestEdgeTakesOperatorsCommands bans, clears, changes settings and verifies through an edge, while people place on all nodes.
func TestEdgeTakesOperatorsCommands(t *testing.T) {
	t.Parallel()
	o := startOwner(t)
	edge := o.startEdge()
	s := startStormOn(t, []*node{edge, o.node, o.startEdge()}, edgeLoad())
	s.awaitEveryone()
	s.ban(s.users[1])
	if bans, err := edge.admin().Bans(t.Context()); err != nil || len(bans) != 1 {
		t.Errorf("bans: %+v, %v", bans, err)
	}
	s.protectAndClear(board.Rect{Width: 20, Height: 20})
	edge.set("--region-size", "200")
	version := edge.set("--width", "400").Version
	for _, session := range s.sessions() {
		eventually(t, waitTimeout, "every session to get the settings", func() bool { return session.Settings().Version == version })
	}
	s.awaitEveryone()
	s.stop()
	s.verify(edge)
	_, backupErr := edge.admin().Backup(t.Context())
	for _, err := range []error{backupErr, edge.admin().Reset(t.Context(), o.status().Epoch, "system test")} {
		if err == nil || !strings.Contains(err.Error(), "send the command to its owner") {
			t.Errorf("backup or reset on an edge: %v", err)
		}
	}
	o.awaitEdges(2)
	s.node = o.node
	s.finish()
}

func edgeLoad() workload {
	l := singleNodeLoad()
	l.users = 12
	return l
}

// TestEdgeInvites: a new edge must not open a board that needs invites, and every node must obey invites that another one made or revoked.
func TestEdgeInvites(t *testing.T) {
	t.Parallel()
	o := startOwner(t, "--auth", "invite")
	edge := o.startEdge()
	if _, err := edge.api().Login(t.Context(), "uninvited"); err == nil || o.settings().SignIn != "invite" {
		t.Fatalf("signing in without an invite: %v; the board has --auth=%s", err, o.settings().SignIn)
	}
	for name, n := range map[string]struct{ host, guest *node }{"ada": {o.node, edge}, "bob": {edge, o.node}} {
		invites, err := n.host.admin().CreateInvites(t.Context(), 1, nil, 0, "system test")
		if err != nil {
			t.Fatal(err)
		}
		guest := n.guest.connect(client.Options{Invite: invites[0].Link, Name: name})
		placeUntil(t, guest, board.Point{}, 1, board.CodeOK)
		placeUntil(t, n.host.connect(client.Options{Token: guest.Token()}), board.Point{}, 2, board.CodeOK)
		n.host.ctl(nil, "invite", "revoke", name, "--why", "system test")
		eventually(t, waitTimeout, "the revoked guest to be signed out", func() bool {
			return n.guest.fetch(http.MethodGet, "/api/v1/me", guest.Token()).status == http.StatusUnauthorized
		})
	}

	o.stop()
	o.flags = append(o.flags, "--auth", "open")
	o.start()
	eventually(t, waitTimeout, "the edge to follow the owner's --auth", func() bool {
		_, err := edge.api().Anonymous(t.Context())
		return err == nil
	})
}

// TestEdgeNamesAndRoles: names work across an owner and its edges, and a moderator can use the desk through an edge.
func TestEdgeNamesAndRoles(t *testing.T) {
	t.Parallel()
	const asGuests = "--unlimited=127.0.0.2" // programs at an unlimited address claim no names
	o := startOwner(t, asGuests)
	o.set("--keep-names")
	edge := o.startEdge(asGuests)
	checkNamesAcross(t, []*node{o.node, o.startEdge(asGuests), edge}, board.Point{X: 1})
	_, token := edge.claim("ada", "")
	placeUntil(t, edge.connect(client.Options{Token: token}), board.Point{}, 1, board.CodeOK)
	awaitDesk := func(path string, status int) {
		t.Helper()
		eventually(t, waitTimeout, fmt.Sprintf("status %d from the desk's /%s", status, path), func() bool {
			return edge.fetch(http.MethodGet, "/api/v1/desk/"+path, token).status == status
		})
	}
	o.ctl(nil, "moderator", "add", "ada", "--existing")
	for _, path := range []string{"", "log", "bans", "jobs", "reports", "painters?rect=0,0,10,10"} {
		awaitDesk(path, http.StatusOK)
	}
	o.ctl(nil, "moderator", "remove", "ada")
	awaitDesk("", http.StatusForbidden)
}
