//go:build integration && unix

package system

import (
	"fmt"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/placed-board/placed/bench/load"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/test/kit/testcert"
	"github.com/placed-board/placed/test/kit/testport"
)

// TestEdgesOutliveTheirOwner stops and kills the owner in a storm. Edges keep every session, and no accepted tile is lost (I2, I9).
func TestEdgesOutliveTheirOwner(t *testing.T) {
	t.Parallel()
	o := startOwner(t)
	edges := []*node{o.startEdge(), o.startEdge()}
	idle := edges[0].connect(client.Options{Name: "idle"})
	placeUntil(t, idle, board.Point{X: 999}, 1, board.CodeBounds)
	s := startStormOn(t, edges, edgeLoad())
	s.node = o.node
	for _, end := range []func(){o.stop, o.kill} {
		s.awaitEveryone()
		end()
		for _, edge := range edges {
			edge.awaitOwnerLost()
		}
		edges[0].awaitLog("store health changed")
		placeUntil(t, idle, board.Point{}, 1, board.CodeStore)
		for _, path := range []string{"/readyz", "/", "/api/v1/config", "/api/v1/board"} {
			if a := edges[0].fetch(http.MethodGet, path, idle.Token()); a.status != http.StatusOK {
				t.Errorf("GET %s without the owner: %d %s", path, a.status, a.body)
			}
		}
		if _, stderr, _ := edges[0].tryCtl("settings", "set", "--cooldown", "1h", "--why", "system test"); !strings.Contains(stderr, "cannot reach its owner") {
			t.Errorf("changing settings without the owner: %q", stderr)
		}
		o.start()
	}
	s.awaitEveryone()
	o.awaitEdges(2)
	s.checkStayedConnected()
	s.finish()
}

// awaitOwnerLost waits until an edge reports that it cannot reach its owner. The edge must not start serving in its place.
func (n *node) awaitOwnerLost() {
	n.t.Helper()
	eventually(n.t, waitTimeout, "the edge to report its owner as lost", func() bool {
		load.Sleep(n.t.Context(), scrapePause)
		metrics := n.metrics()
		return metrics["placed_edge_connected"] == 0 && metrics[`placed_cluster_members{state="serving"}`] == 0
	})
}

// TestEdgeIsKilledAndPaused kills an edge in a storm, and then pauses it until the owner declares it dead, as if its machine slept.
func TestEdgeIsKilledAndPaused(t *testing.T) {
	t.Parallel()
	o := startOwner(t)
	edge := o.startEdge()
	s := startStormOn(t, []*node{o.node, edge}, edgeLoad())
	s.awaitEveryone()
	edge.kill()
	o.awaitEdges(0)
	s.awaitAccepted(20)
	edge.start()
	s.awaitEveryone()

	edge.signal(syscall.SIGSTOP)
	o.awaitEdges(0)
	version := o.set("--announcement", "while the edge slept").Version
	s.awaitAccepted(20)
	edge.signal(syscall.SIGCONT)
	o.awaitEdges(1)
	s.awaitEveryone()
	eventually(t, waitTimeout, "the edge to get the settings", func() bool { return edge.status().SettingsVersion == version })
	s.finish()
}

// TestEdgesWithWrongClocks: edges whose clocks jump, as after sleep, stay ready. They neither outvote the owner nor run planned changes early.
func TestEdgesWithWrongClocks(t *testing.T) {
	t.Parallel()
	binary, err := faultyBinary()
	if err != nil {
		t.Fatal(err)
	}
	o := startOwner(t)
	o.ctl(nil, "settings", "plan", "add", "--cooldown", "1h", "--at", "30m", "--why", "system test")
	clock := filepath.Join(t.TempDir(), "clock")
	writeFile(t, clock, "1h")
	var edge *node
	for range 2 {
		edge = newEdge(t, o.remote)
		edge.binary, edge.env = binary, append(edge.env, "PLACED_CLOCK_FILE="+clock)
		edge.start()
	}
	for _, hours := range []float64{1, 2} {
		writeFile(t, clock, fmt.Sprintf("%vh", hours))
		eventually(t, waitTimeout, "the owner to see the edges' clocks", func() bool { return o.metrics()["placed_clock_ahead_seconds"] < 60-3600*hours })
	}
	placeUntil(t, edge.connect(client.Options{Name: "ada"}), board.Point{}, 1, board.CodeOK)
	o.awaitReady()
	edge.awaitReady()
	if cooldownMs := o.settings().CooldownMs; cooldownMs != 100 {
		t.Errorf("an edge ran the planned change early: the cooldown is %d ms", cooldownMs)
	}
}

// TestEdgeFollowsAReset: after a reset, people on an edge see the empty board and can place on it.
func TestEdgeFollowsAReset(t *testing.T) {
	t.Parallel()
	o := startOwner(t)
	ada := o.startEdge().connect(client.Options{Name: "ada", Whole: true, Mirror: true})
	placeUntil(t, ada, board.Point{}, 5, board.CodeOK)
	awaitTile(t, ada, board.Point{}, 5)
	o.ctl(nil, "board", "reset", "--yes", "--why", "system test", "--backup", filepath.Join(t.TempDir(), "backup.tar"))
	awaitTile(t, ada, board.Point{}, 0)
	placeUntil(t, ada, board.Point{}, 6, board.CodeOK)
	awaitTile(t, ada, board.Point{}, 6)
	o.awaitEdges(1)
}

// TestEdgesAndACopiedDirectory: a copy refuses to start next to the original. If it replaces the original, edges drop the tiles that it lacks.
func TestEdgesAndACopiedDirectory(t *testing.T) {
	t.Parallel()
	o, second := startOwner(t), newOwner(t)
	o.stop()
	command(t, "", "cp", "-pR", o.dir, second.dir)
	o.start()
	edge := o.startEdge()
	second.checkStartFails("is a copy of the board that " + o.remote + " is serving")
	placeUntil(t, edge.connect(client.Options{Name: "ada"}), board.Point{}, 5, board.CodeOK)
	watcher := edge.connect(client.Options{Whole: true, Mirror: true})
	awaitTile(t, watcher, board.Point{}, 5)

	o.stop()
	o.dir = second.dir
	o.start()
	eventually(t, waitTimeout, "the edge to show the board of the copy", func() bool {
		body, err := edge.api().Board(t.Context())
		return err == nil && len(body.Chunks) == 0
	})
}

// clusterKeys returns the flags for a gossip key that repeats one byte, and for a certificate of a new authority.
func clusterKeys(t *testing.T, hexByte string) (gossip, tls []string) {
	dir := t.TempDir()
	keys := filepath.Join(dir, "gossip.keys")
	writeFile(t, keys, strings.Repeat(hexByte, 32))
	authority := testcert.NewAuthority(t, dir)
	cert, key := authority.Sign("placed", "placed")
	return []string{"--gossip-keys", keys}, []string{"--cluster-cert", cert, "--cluster-key", key, "--cluster-ca", authority.File}
}

// TestMisconfiguredEdges: each mistake ends the edge with an error that says what to do, and the board carries on.
func TestMisconfiguredEdges(t *testing.T) {
	t.Parallel()
	gossip, tls := clusterKeys(t, "01")
	otherGossip, otherTLS := clusterKeys(t, "02")
	keys, edgeAddress := slices.Concat(gossip, tls), testport.System.Free(t)
	o := startOwner(t, keys...)
	edge := o.startEdge(append([]string{"--remote-listen", edgeAddress}, keys...)...)
	otherBoard := newOwner(t)
	otherBoard.env = nil
	otherBoard.start()
	otherSessionKey := newEdge(t, o.remote, keys...)
	otherSessionKey.env = nil
	cases := []struct {
		mistake string
		edge    *node
		want    string
	}{
		{"another board", newEdge(t, otherBoard.remote), "if the address is right"},
		{"another session key", otherSessionKey, "copy the file session-key"},
		{"the page's port", newEdge(t, hostOf(o.url)), "the owner's --remote-listen"},
		{"an edge's address", newEdge(t, edgeAddress, keys...), "takes no edges"},
		{"no certificate", newEdge(t, o.remote, gossip...), "the same --cluster-ca"},
		{"another authority", newEdge(t, o.remote, slices.Concat(gossip, otherTLS)...), "the same --cluster-ca"},
		{"no gossip key", newEdge(t, o.remote, tls...), "the same --gossip-keys"},
		{"another gossip key", newEdge(t, o.remote, slices.Concat(otherGossip, tls)...), "the same --gossip-keys"},
	}
	for _, c := range cases {
		c.edge.launch()
	}
	for _, c := range cases {
		if code := c.edge.awaitExit(waitTimeout); code != 1 || !strings.Contains(c.edge.log(), c.want) {
			t.Errorf("%s: exit code %d, want 1 and %q", c.mistake, code, c.want)
		}
	}
	o.awaitEdges(1)
	placeUntil(t, edge.connect(client.Options{Name: "ada"}), board.Point{}, 1, board.CodeOK)
}

// TestEdgeFindsAnotherBoard: if another board takes the owner's address, a running edge exits instead of sending its people there.
func TestEdgeFindsAnotherBoard(t *testing.T) {
	t.Parallel()
	o := startOwner(t)
	edge := o.startEdge()
	o.kill()
	o.dir, o.env = filepath.Join(t.TempDir(), "other"), nil
	o.start()
	if code := edge.awaitExit(waitTimeout); code != 1 || !edge.logged("that board has another session key") {
		t.Errorf("exit code %d, want 1 and an error about the session key", code)
	}
	o.awaitEdges(0)
}

// TestOpenFileLimit: a node says how many sessions its files allow, and refuses more instead of starving its store.
func TestOpenFileLimit(t *testing.T) {
	t.Parallel()
	n := newNode(t)
	n.execPrefix = []string{"sh", "-c", `ulimit -n 200 && exec "$@"`, "sh"}
	n.start()
	eventually(t, waitTimeout, "the limit to be reported", func() bool {
		return strings.Contains(n.process.Stdout.String(), "at most 100, because this process may open only 200 files")
	})
	ada := n.connect(client.Options{Name: "ada"})
	for range 99 {
		n.connect(client.Options{})
	}
	if _, response := upgradeRaw(t, n); response.StatusCode != http.StatusServiceUnavailable {
		t.Errorf("a session over the limit: %s", response.Status)
	}
	placeUntil(t, ada, board.Point{}, 1, board.CodeOK)
}
