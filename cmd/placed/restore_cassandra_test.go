//go:build integration

package main

import (
	"path/filepath"
	"slices"
	"testing"
)

func TestAnEarlierCopyKeepsNewerProtectionsInCassandra(t *testing.T) {
	folder, at := lostServer(t)
	keyspace := newKeyspace(t)
	output := restoreOutput(t, append([]string{folder, "--at", at, "--create-schema"}, keyspace...)...)
	wantContains(t, output, "  erasures: 1\n", "  removals: 1\n", "  being private\n")
	wantLacks(t, output, mayLackProtections)
	startServe(t, keyspace...).wantProtections(true, true)
}

// The restore reads the keyspace that the archive is from. It only names that of another restore.
func TestAnArchiveKeepsTheProtectionsOfItsKeyspace(t *testing.T) {
	archive, old := filepath.Join(t.TempDir(), "backup.tar"), append(newKeyspace(t), "--create-schema")
	s := startServe(t, append(old, "--width=20", "--height=20")...)
	s.paint("troll", 1, 5)
	mustRun(t, "backup", archive, "--admin", s.admin, "--data-dir", s.dir)
	s.mustCtl("ban", "troll")
	s.stop()
	restore, exact := []string{archive, "--data-dir", s.dir, "--create-schema"}, append(newKeyspace(t), "--exact")
	wantLacks(t, restoreOutput(t, slices.Concat(restore, exact)...), "old keyspace")
	s = startServe(t, exact[:len(exact)-1]...)
	wantLacks(t, s.mustCtl("ban", "list").stdout, "troll")
	wantContains(t, restoreOutput(t, slices.Concat(restore, newKeyspace(t))...), "bans and unbans: 1",
		"from the old keyspace "+keyspaceIn(old), keyspaceIn(exact)+" also has this board")
}
