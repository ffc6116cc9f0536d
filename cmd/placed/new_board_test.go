package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/store/backup"
)

// suggestedRestore returns the arguments of the restore that a message suggests.
func suggestedRestore(t *testing.T, message string) []string {
	t.Helper()
	_, command, found := strings.Cut(message, "with: placed ")
	if !found {
		t.Fatalf("the message suggests no restore: %s", message)
	}
	command, _, _ = strings.Cut(command, ". To start")
	return strings.Fields(command)
}

// A command with Cassandra's flags must not use an embedded board by mistake.
func TestCassandraFlagsNeedAStore(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "data")
	t.Setenv("PLACED_DATA_DIR", dir)
	for _, command := range []string{
		"serve --create-schema", "serve --cassandra-keyspace event", "serve --cassandra-hosts 127.0.0.1:9042",
		"restore board.tar --cassandra-keyspace event", "import rows.csv --create-schema", "backup --cassandra-tls",
	} {
		wantExit(t, runPlaced(canceled(t), strings.Fields(command)...), 2, "add --store cassandra")
	}
	t.Setenv("PLACED_CASSANDRA_KEYSPACE", "event")
	wantExit(t, runPlaced(canceled(t), "serve"), 2, "--cassandra-keyspace is set")
	if _, err := os.Stat(dir); err == nil {
		t.Error("a refused command has created the data directory")
	}
	s := startServe(t, "--store", "pebble")
	mustRun(t, "backup", filepath.Join(t.TempDir(), "board.tar"), "--admin", s.admin)
}

// A server that has lost its board must not take tiles on an empty one. The suggested restore must work.
func TestNoNewBoardBesideABackup(t *testing.T) {
	for _, flag := range []string{"--backup-to", "--backup-dir"} {
		t.Run(flag, func(t *testing.T) {
			dir, folder := t.TempDir(), t.TempDir()
			t.Setenv("PLACED_DATA_DIR", dir)
			flags := []string{flag, folder, "--backup-every=1s", "--width=20", "--height=20"}
			s := startServe(t, append(flags, "--title=Real")...)
			eventually(t, "an archive", func() bool {
				return backup.NewestScheduled(folder)+backup.NewestScheduled(filepath.Join(dir, "backups")) != ""
			})
			s.stop()
			if err := os.RemoveAll(dir); err != nil {
				t.Fatal(err)
			}
			r := tryToServe(t, flags...)
			wantExit(t, r, 2, "placed restore "+folder, "choose another "+flag)
			mustRun(t, suggestedRestore(t, r.stderr)...)
			if got := startServe(t, flags...).settings("get").Title; got != "Real" {
				t.Errorf("the board's title is %q", got)
			}
		})
	}
}

// A backup that cannot be read may have the real board. It never stops a board that exists, or its reset.
func TestUnreadableBackupStopsOnlyANewBoard(t *testing.T) {
	t.Setenv("PLACED_DATA_DIR", t.TempDir())
	unreadable := filepath.Join(tempFile(t, "file", ""), "backup")
	failsWith(t, tryToServe(t, "--backup-to", unreadable), "cannot read its backup")
	startServe(t, "--width=20", "--height=20").stop()
	s := startServe(t, "--backup-to", unreadable)
	place(t, s.login("Ann"), client.PostRequest{X: 1, Y: 1, Colour: 5})
	if err := os.Remove(filepath.Dir(unreadable)); err != nil {
		t.Fatal(err)
	}
	s.awaitGreenBackup()
	s.mustCtl("board", "reset", "--yes", "--backup", filepath.Join(t.TempDir(), "last.tar"))
	s.verify()
}
