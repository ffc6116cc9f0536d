//go:build integration && unix

package system

import (
	"cmp"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/placed-board/placed/test/kit/cassandratest"
)

// This file opens the boards of released_test.go from each form in which they are stored.

func (r release) openStopped(t *testing.T) { r.openDataDir(t, "data-stopped.tar.gz", "embedded") }

func (r release) openKilled(t *testing.T) {
	r.openDataDir(t, "data-killed.tar.gz", cmp.Or(r.afterKill, "embedded"))
}

func (r release) openBackup(t *testing.T) { r.restore(t) }

func (r release) openBackupInCassandra(t *testing.T) {
	r.restore(t, append(keyspaceFlags(t, cassandratest.NewKeyspace()), "--create-schema")...)
}

func (r release) openBackupOverDataDir(t *testing.T) { r.restoreOverDataDir(t, "replaced") }

func (r release) openExactBackupOverDataDir(t *testing.T) {
	r.restoreOverDataDir(t, "replaced-exact", "--exact")
}

func (r release) openCopy(t *testing.T) { r.restoreCopy(t, "embedded") }

func (r release) openEarlierCopy(t *testing.T) {
	r.checkPlayers = checkRequests // the recorded stream and saved turns came later
	at := strings.TrimSpace(readFile(t, r.path("earlier/at.txt")))
	r.restoreCopy(t, "earlier", "--at", at)
}

// keyspaceFlags returns the flags that select a keyspace of the shared Cassandra.
func keyspaceFlags(t *testing.T, keyspace string) []string {
	return []string{
		"--store", "cassandra", "--cassandra-hosts", cassandratest.SharedAddr(t), "--cassandra-keyspace", keyspace,
	}
}

func (r release) openDataDir(t *testing.T, archive, answers string) {
	n := newNode(t, r.flags...)
	unpack(t, r.path(archive), n.dir)
	r.check(n, answers, false)
}

func (r release) openKeyspace(t *testing.T) {
	keyspace := cassandratest.LoadKeyspace(t, "../../store/cassandra/testdata/keyspace-"+r.name+".cql.gz")
	r.env = []string{sharedSessionKey} // a keyspace does not hold its session key
	r.check(newNode(t, slices.Concat(r.flags, keyspaceFlags(t, keyspace))...), "cassandra", false)
}

// restore restores the release's backup into the store that the flags select, and checks the board.
func (r release) restore(t *testing.T, storeFlags ...string) {
	n := newNode(t, slices.Concat(r.flags, storeFlags)...)
	n.run(append([]string{"restore", gunzipped(t, r.path("backup.tar.gz")), "--data-dir", n.dir}, storeFlags...)...)
	r.check(n, "embedded", true)
}

// restoreOverDataDir restores the release's backup over the board in its data directory, and checks the result.
func (r release) restoreOverDataDir(t *testing.T, answers string, flags ...string) {
	n := newNode(t, r.flags...)
	unpack(t, r.path("data-stopped.tar.gz"), n.dir)
	backup := gunzipped(t, r.path("backup.tar.gz"))
	n.run(append([]string{"restore", backup, "--yes", "--data-dir", n.dir}, flags...)...)
	r.check(n, answers, true)
}

// restoreCopy restores the release's continuous backup into an empty data directory, and checks the keys and the board.
func (r release) restoreCopy(t *testing.T, answers string, flags ...string) {
	folder := t.TempDir()
	unpack(t, r.path("copy.tar.gz"), folder)
	if r.passphrase != "" {
		file := filepath.Join(t.TempDir(), "passphrase")
		if err := os.WriteFile(file, []byte(r.passphrase+"\n"), 0o600); err != nil {
			t.Fatal(err)
		}
		flags = append(flags, "--backup-passphrase-file", file)
	}
	n := newNode(t, r.flags...)
	n.run(append([]string{"restore", folder, "--data-dir", n.dir}, flags...)...)
	for name, want := range readJSON[map[string]string](t, r.path("keys.json")) {
		got := readFile(t, filepath.Join(n.dir, name))
		if got != want {
			t.Errorf("the restored %s is %q, want %q", name, got, want)
		}
	}
	r.env = nil // the session key must come from the copy
	r.check(n, answers, true)
}
