//go:build integration

package main

import (
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/cmd/placed/internal/datadir"
	"github.com/placed-board/placed/cmd/placed/internal/serve"
)

// serveFirstNode starts a node that others can join.
func serveFirstNode(t *testing.T, keyspace []string, flags ...string) *testNode {
	const cluster = "--create-schema --cluster-host=127.0.0.1 --gossip-listen=127.0.0.1:0 --remote-listen=127.0.0.1:0"
	return startServe(t, slices.Concat(keyspace, strings.Fields(cluster), flags)...)
}

// serveNextNode runs the node's join command, followed by the flags.
func (s *testNode) serveNextNode(flags ...string) *testNode {
	line, _, _ := strings.Cut(readText(s.t, filepath.Join(s.dir, datadir.JoinCommandFile)), "\n")
	words := strings.Fields(line)
	secret := tempFile(s.t, "secret", strings.TrimPrefix(words[0], serve.JoinSecretVariable+"="))
	return startPlaced(s.t, slices.Concat(words[2:], flags, []string{"--join-secret-file", secret})...)
}

func (s *testNode) awaitStatus(words string) {
	s.t.Helper()
	eventually(s.t, words, func() bool { return strings.Contains(s.mustCtl("status").stdout, words) })
}

func (s *testNode) awaitCopyWithoutWarnings() {
	s.t.Helper()
	s.awaitStatus("the newest copy is")
	var status board.Status
	s.ctlJSON(&status, "status")
	wantLacks(s.t, strings.Join(status.Warnings, "\n"), "backup")
	if status.Backup.Failing || status.Backup.Error != "" {
		s.t.Errorf("got %+v, want a healthy backup", status.Backup)
	}
}

// deleteOldBoard follows the warning that a restored cluster gives after its first copy.
func (s *testNode) deleteOldBoard(folder string) {
	s.t.Helper()
	const warning = "the backup also has the board "
	s.awaitStatus(warning)
	wantContains(s.t, runPlaced(s.t.Context(), "test-backup", folder).stderr, "Add --board")
	_, rest, _ := strings.Cut(s.mustCtl("status").stdout, warning)
	id, _, _ := strings.Cut(rest, ",")
	mustRun(s.t, "delete-backup", folder, "--board", id, "--yes")
}

// TestClusterBackup restores a cluster's backup beside its old keyspace, and then after the loss of a keyspace.
func TestClusterBackup(t *testing.T) {
	folder, old, next := t.TempDir(), newKeyspace(t), newKeyspace(t)
	first := serveFirstNode(t, old, "--width=20", "--height=20", "--cooldown=0s")
	ann := visitor{t: t, url: first.board, header: http.Header{"Origin": {first.board}}}
	for _, path := range []string{"/api/v1/anonymous", "/api/login/Annabel"} {
		ann.token = decodeReply[client.SignedIn](ann.send("POST", path, "").want(200)).Token
	}
	first.paint("troll", 1, 5)
	first.mustCtl("event", "next", "--yes", "--wait")
	first.settings("set", "--no-frozen")
	ann.paint(0, 0, 5)
	carol := first.login("Carol")
	first.awaitStatus("this cluster has no backup")

	// The copy comes from a node that has the session key only from the join secret.
	second := first.serveNextNode("--backup-to", folder)
	second.awaitStatus("other nodes have a --backup-to")
	first.stop()
	second.awaitStatus("the newest copy is")
	second.stop()
	second = serveFirstNode(t, old, "--data-dir", first.dir) // without a backup, so only the keyspace has what follows
	second.mustCtl("people", "erase", "Annabel", "--yes")
	second.mustCtl("ban", "troll")
	second.mustCtl("event", "hide", "1")
	second.stop()
	mustRun(t, "test-backup", folder)

	restore := func(keyspace []string) (output string, _ *testNode) {
		dir := t.TempDir()
		output = restoreOutput(t, append([]string{folder, "--create-schema", "--data-dir", dir}, keyspace...)...)
		wantLacks(t, output, "session key")
		s := serveFirstNode(t, keyspace, "--data-dir", dir, "--backup-to", folder)
		s.wantProtections(true, false)
		var events []board.FinishedEvent
		if s.ctlJSON(&events, "event", "list"); len(events) != 1 || !events[0].Hidden {
			t.Errorf("got %+v, want one hidden event", events)
		}
		s.awaitStatus("nobody has changed this board since its restore") // so far, this could be a trial restore
		place(t, s.as(carol), client.PostRequest{X: 5, Y: 5, Colour: 5})
		s.deleteOldBoard(folder)
		s.stop() // a start lists the bucket at once
		s = serveFirstNode(t, keyspace, "--data-dir", dir, "--backup-to", folder)
		s.awaitCopyWithoutWarnings()
		return output, s
	}
	output, first := restore(next)
	wantContains(t, output, "from the old keyspace "+keyspaceIn(old), "erasures: 1", "bans and unbans: 1", "events: 1")
	wantLacks(t, output, "WARNING")
	wantLacks(t, output, endOfProtections)
	bases := filepath.Join(folder, "*", "*", "*.base")
	before, _ := filepath.Glob(bases)
	second = first.serveNextNode()
	second.awaitCopyWithoutWarnings()
	first.stop()
	second.awaitCopyWithoutWarnings()
	second.stop()
	if after, _ := filepath.Glob(bases); !slices.Equal(after, before) {
		t.Errorf("got %q, want no copy of an unchanged board after %q", after, before)
	}

	runCQL(t, "DROP KEYSPACE "+keyspaceIn(next))
	output, _ = restore(next)
	wantContains(t, output, "found no old keyspace", keyspaceIn(old)+" also has this board", endOfProtections)
}

// An event that is shorter than the interval must reach the backup all the same.
func TestClusterCopiesWhenItMatters(t *testing.T) {
	const notClosed = "the board has not closed in this copy"
	folder := t.TempDir()
	s := serveFirstNode(t, newKeyspace(t), "--width=20", "--height=20", "--cooldown=0s", "--backup-to", folder)
	testBackup := func() string { return runPlaced(t.Context(), "test-backup", folder).stdout }
	copyAfter := func(command ...string) {
		t.Helper()
		s.awaitStatus(" 1 placement\n")
		s.mustCtl(command...)
		eventually(t, "a copy", func() bool { return !strings.Contains(s.mustCtl("status").stdout, "not copied yet") })
	}
	s.awaitCopyWithoutWarnings()
	s.paint("troll", 1, 5)
	copyAfter("ban", "troll")
	wantContains(t, testBackup(), "any change after", notClosed)

	s.paint("ann", 2, 5)
	copyAfter("settings", "set", "--yes", "--frozen")
	report := testBackup()
	wantContains(t, report, "any change after")
	wantLacks(t, report, notClosed)
	s.awaitCopyWithoutWarnings()

	s.settings("set", "--no-frozen") // its copy has to wait for a minute, so the stop comes first
	if code := s.stop(); code != 0 {
		t.Errorf("got the exit code %d, want 0: %s", code, s.stderr.String())
	}
	wantContains(t, testBackup(), notClosed)
}
