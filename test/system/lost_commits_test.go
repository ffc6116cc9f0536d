//go:build integration && unix

package system

import (
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/gocql/gocql"

	"github.com/placed-board/placed/bench/load"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/cassandra"
)

const lossWarning = "the store has lost commits"

// changeKeyspace runs statements in the cluster's keyspace, behind the nodes' backs.
func (c *testCluster) changeKeyspace(statements ...string) {
	c.t.Helper()
	config := gocql.NewCluster(c.hosts...)
	config.Keyspace, config.Timeout, config.ConnectTimeout = c.keyspace, waitTimeout, waitTimeout
	session, err := config.CreateSession()
	if err != nil {
		c.t.Fatal(err)
	}
	defer session.Close()
	for _, statement := range statements {
		if err := session.Query(statement).WithContext(c.t.Context()).Exec(); err != nil {
			c.t.Fatalf("%s: %v", statement, err)
		}
	}
}

// openStore opens the cluster's keyspace until the test ends.
func (c *testCluster) openStore() *cassandra.Store {
	c.t.Helper()
	config := cassandra.DefaultConfig()
	config.Hosts, config.Keyspace = c.hosts, c.keyspace
	st, err := cassandra.Open(c.t.Context(), config)
	if err != nil {
		c.t.Fatal(err)
	}
	c.t.Cleanup(func() { _ = st.Close() })
	return st
}

// setFirstBlockHead makes the journal of the top left block end at a version. It keeps the later rows.
func (c *testCluster) setFirstBlockHead(version int) {
	c.t.Helper()
	c.changeKeyspace(fmt.Sprintf("UPDATE journals SET head_version = %d "+
		"WHERE journal = 'block/0/0' AND bucket = 0 IF head_version != null", version))
}

// reviveArgs returns the command line that revives the cluster's board.
func (c *testCluster) reviveArgs() []string {
	return []string{
		"revive", "--yes", "--store", "cassandra",
		"--cassandra-hosts", strings.Join(c.hosts, ","), "--cassandra-keyspace", c.keyspace,
	}
}

// warnsOf reports whether a warning in the node's status contains text.
func (n *node) warnsOf(text string) bool {
	stdout, _, _ := n.tryCtl("status")
	return strings.Contains(stdout, text)
}

// wantMirror waits until a session that has stayed open shows the board of a node.
func wantMirror(t *testing.T, session *client.Session, n *node) {
	t.Helper()
	if why := poll(convergeTimeout, func() string { return load.MirrorDiff(session, n.board()) }); why != "" {
		t.Errorf("a viewer does not see the board: %s", why)
	}
}

// TestReviveAfterLostCommits: without the warning and the command, a region takes no tile again, and nobody knows why.
func TestReviveAfterLostCommits(t *testing.T) {
	t.Parallel()
	c := startCluster(t, setup{nodes: 2, flags: []string{"--width", "200", "--height", "100", "--cooldown", "0s"}})
	first, second := c.nodes[0], c.nodes[1]
	viewer := second.connect(client.Options{Whole: true, Mirror: true})
	ann := first.connect(client.Options{Name: "ann", Whole: true, Mirror: true})
	for x := range 4 {
		placeUntil(t, ann, board.Point{X: x}, 5, board.CodeOK)
	}
	if first.warnsOf(lossWarning) || first.warnsOf("commitlog_sync") || first.warnsOf("few replicas") {
		t.Error("the status warns about a healthy Cassandra")
	}
	eventually(t, waitTimeout, "the status to show one replica", func() bool { return first.status().Replicas == 1 })

	t.Log("the commits are missing until a repair, and the region recovers by itself")
	c.setFirstBlockHead(2)
	bob := second.connect(client.Options{Name: "bob"})
	if err := bob.PlaceAs(1, 1, board.Point{X: 10}, 6); err != nil {
		t.Fatal(err)
	}
	for _, n := range c.nodes {
		eventually(t, waitTimeout, "the warning", func() bool { return n.warnsOf("region 0,0 (block/0/0)") })
	}
	if !first.logged(lossWarning) && !second.logged(lossWarning) {
		t.Error("no log names the loss")
	}
	c.setFirstBlockHead(4)
	eventually(t, waitTimeout, "the warning to end", func() bool { return !first.warnsOf(lossWarning) })
	eventually(t, waitTimeout, "Bob's tile", func() bool {
		colour, _ := viewer.Tile(board.Point{X: 10})
		return colour == 6
	})

	t.Log("the commits are gone, and Ann's next tile links to one of them")
	first.stop()
	second.stop()
	st := c.openStore()
	lostState, _, err := store.ReplayBlock(t.Context(), st, 0)
	if err != nil {
		t.Fatal(err)
	}
	c.setFirstBlockHead(2)
	c.changeKeyspace("DELETE FROM journals WHERE journal = 'block/0/0' AND bucket = 0 AND version > 2")
	first.start()
	eventually(t, waitTimeout, "the warning after a start", func() bool { return first.warnsOf("back at version 2") })
	placeUntil(t, ann, board.Point{X: 150}, 7, board.CodeOK)
	if stdout, _, code := first.tryCtl("verify"); code == 0 || !strings.Contains(stdout, "block/0/0") {
		t.Errorf("ctl verify: code %d, want it to name the block: %s", code, stdout)
	}
	output, err := exec.CommandContext(t.Context(), first.binary, c.reviveArgs()...).CombinedOutput()
	if err == nil || !strings.Contains(string(output), "Stop all placed nodes") {
		t.Fatalf("revive while nodes run: %v: %s", err, output)
	}
	first.stop()
	lostSnapshot := store.Snapshot{Version: lostState.Version, Data: lostState.AppendTo(nil)}
	if err := st.PutSnapshot(t.Context(), 0, lostSnapshot); err != nil {
		t.Fatal(err)
	}

	if output := first.run(c.reviveArgs()...); !strings.Contains(output, "3 lost tiles of 2 players") {
		t.Errorf("got %q, want the count of lost tiles", output)
	}
	first.start()
	second.start()
	c.awaitMembers(first, 2)
	wantMirror(t, ann, first) // a placement for the old epoch would fail
	placeUntil(t, ann, board.Point{X: 20}, 8, board.CodeOK)
	wantMirror(t, viewer, first)
	wantMirror(t, viewer, second)
	for x, want := range map[int]board.Colour{0: 5, 1: 5, 2: 0, 3: 0, 10: 0, 150: 7, 20: 8} {
		eventually(t, waitTimeout, fmt.Sprintf("colour %d at x = %d", want, x), func() bool {
			got, known := viewer.Tile(board.Point{X: x})
			return known && got == want
		})
	}
	if report := second.verify(); report.Placements != 4 || second.warnsOf(lossWarning) {
		t.Errorf("got %d placements, want 4 and no warning", report.Placements)
	}
	first.run("backup", "--admin", first.adminURL, "--data-dir", first.dir, filepath.Join(t.TempDir(), "board.tar"))
}

// TestLossyCassandraIsRefused: a node must not accept tiles that a crash can lose, but a rescue must still work.
func TestLossyCassandraIsRefused(t *testing.T) {
	t.Parallel()
	c := startCluster(t, setup{nodes: 1, flags: defaultFlags})
	n := c.nodes[0]
	n.stop()
	c.changeKeyspace("ALTER KEYSPACE " + c.keyspace + " WITH durable_writes = false")
	n.checkStartFails("WITH durable_writes = true")
	n.run("backup", "--store", "cassandra", "--cassandra-hosts", c.hosts[0], "--cassandra-keyspace", c.keyspace,
		filepath.Join(t.TempDir(), "board.tar"))

	n.flags = append(n.flags, "--cassandra-accept-loss")
	n.start()
	eventually(t, waitTimeout, "the status to name the flag", func() bool { return n.warnsOf("--cassandra-accept-loss") })
}
