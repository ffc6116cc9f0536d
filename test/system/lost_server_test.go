//go:build integration && campaign && unix

package system

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/test/kit/testproxy"
	"github.com/placed-board/placed/test/kit/tests3"
)

// copyTimeout ends the wait for a copy. It allows for several intervals, and for a request that times out.
const copyTimeout = 3 * time.Minute

// awaitBackup waits until the status of the backup is as wanted.
func (n *node) awaitBackup(what string, ok func(board.BackupStatus) bool) {
	n.t.Helper()
	if why := poll(copyTimeout, func() string {
		status, err := n.admin().Status(n.t.Context())
		if err != nil || status.Backup == nil || !ok(*status.Backup) {
			return fmt.Sprintf("%+v, %v", status.Backup, err)
		}
		return ""
	}); why != "" {
		n.t.Fatalf("want %s: %s", what, why)
	}
}

func (n *node) awaitCurrentCopy() {
	n.t.Helper()
	n.awaitBackup("a copy with all changes", func(s board.BackupStatus) bool { return s.Copied && s.BehindMs == 0 })
}

// startBucket starts SeaweedFS behind a proxy, and points the AWS variables at that.
func startBucket(t *testing.T) *testproxy.Proxy {
	server, err := tests3.Start(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = server.Close() })
	network := testproxy.New(t, server.Addr)
	for name, value := range tests3.Env("http://" + network.Addr()) {
		t.Setenv(name, value)
	}
	return network
}

// TestLostServerReturnsFromSeaweedFS loses a server twice. Neither an empty server nor the old one may spoil the backup.
func TestLostServerReturnsFromSeaweedFS(t *testing.T) {
	const location = tests3.Location + "/board"
	network := startBucket(t)
	passphrase := filepath.Join(t.TempDir(), "passphrase")
	if err := os.WriteFile(passphrase, []byte("correct horse battery staple\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	flags := []string{"--auth", "invite", "--backup-to", location, "--backup-passphrase-file", passphrase}
	o, old := newOwner(t, flags...), newOwner(t, flags...)
	o.env, old.env = nil, nil // the session key has to come from the backup
	restore := func() {
		o.run("restore", location, "--data-dir", o.dir, "--backup-passphrase-file", passphrase)
		o.start()
	}
	o.start()
	edge := newEdge(t, o.remote)
	edge.env = nil
	command(t, "", "mkdir", edge.dir)
	command(t, "", "cp", filepath.Join(o.dir, "session-key"), filepath.Join(o.dir, "admin-token"), edge.dir)
	edge.start()

	invites, err := o.admin().CreateInvites(t.Context(), 2, nil, 0, "system test")
	if err != nil {
		t.Fatal(err)
	}
	ada := o.connect(client.Options{Invite: invites[0].Link, Name: "ada", Whole: true, Mirror: true})
	bob := edge.connect(client.Options{Invite: invites[1].Link, Name: "bob", Whole: true, Mirror: true})
	place := func(s *client.Session, x int) { placeUntil(t, s, board.Point{X: x}, 5, board.CodeOK) }
	place(ada, 0)
	o.awaitCurrentCopy()

	network.Hold(testproxy.ToServer)
	o.awaitBackup("an error while the bucket is down", func(s board.BackupStatus) bool {
		place(bob, 1)
		return s.Error != "" && s.BehindMs > 0
	})
	network.Cut()
	network.Release(testproxy.ToServer)
	o.awaitCurrentCopy()

	o.kill()
	command(t, "", "mv", o.dir, old.dir)
	newNode(t, flags...).checkStartFails("placed restore " + location)
	lostEpoch := ada.Hello().Epoch
	restore()
	eventually(t, waitTimeout, "both sessions to follow the restored board", func() bool {
		return ada.Hello().Epoch != lostEpoch && bob.Hello().Epoch != lostEpoch
	})
	place(ada, 2)
	place(bob, 3)
	place(o.connect(client.Options{Token: ada.Token()}), 4)
	place(edge.connect(client.Options{Invite: invites[1].Link}), 5)
	awaitTile(t, ada, board.Point{X: 5}, 5)
	awaitTile(t, bob, board.Point{X: 4}, 5)
	o.awaitEdges(1)
	o.verify()
	o.awaitCurrentCopy()

	// The old server comes back, and its change makes a second board. The operator deletes that one.
	o.kill()
	command(t, "", "rm", "-r", o.dir)
	old.start()
	place(old.connect(client.Options{Token: ada.Token()}), 6)
	old.awaitCurrentCopy()
	status, err := old.admin().Status(t.Context())
	if err != nil || !strings.Contains(fmt.Sprint(status.Warnings), "also has the board") {
		t.Fatalf("the old server does not warn: %q, %v", status.Warnings, err)
	}
	old.stop()
	o.run("delete-backup", location, "--board", status.Backup.Board, "--yes", "--backup-passphrase-file", passphrase)
	restore()
	api := o.api()
	api.SetToken(ada.Token())
	for x, painter := range []string{"ada", "bob", "ada", "bob", "ada", "bob", ""} {
		tile, err := api.Tile(t.Context(), x, 0)
		if err != nil || string(tile.User) != painter {
			t.Errorf("tile %d is %+v, %v; want the painter %q", x, tile, err, painter)
		}
	}
	o.verify()
}
