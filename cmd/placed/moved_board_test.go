package main

import (
	"path/filepath"
	"testing"

	"github.com/placed-board/placed/internal/testkit/testport"
)

// wantOldBoardRefused checks that neither a backup nor an export reads the embedded board in dir.
func wantOldBoardRefused(t *testing.T, dir string) {
	t.Helper()
	archive := filepath.Join(t.TempDir(), "old.tar")
	wantExit(t, runPlaced(t.Context(), "backup", archive, "--data-dir", dir), 1, "is old", "--store cassandra")
	wantExit(t, runPlaced(t.Context(), "export", "--data-dir", dir), 1, "is old", "--admin")
}

// A nightly backup must not keep saving a board that nobody plays on. TestMoveBetweenStores covers Cassandra.
func TestOldEmbeddedBoardIsRefused(t *testing.T) {
	t.Setenv(joinSecretVariable, otherSecret)
	archive, remote := filepath.Join(t.TempDir(), "board.tar"), testport.Command.Free(t)
	old := serve(t, "--width=20", "--height=20")
	old.stop()
	mustRun(t, "backup", archive, "--data-dir", old.dir)
	owner := serve(t, "--width=20", "--height=20", "--gossip-listen", "127.0.0.1:0", "--remote-listen", remote)

	for _, moveBack := range []func(){
		func() { serve(t, "--data-dir", old.dir).stop() },
		func() { mustRun(t, "restore", archive, "--yes", "--data-dir", old.dir) },
	} {
		serve(t, "--edge-of", remote, "--data-dir", old.dir).stop()
		wantOldBoardRefused(t, old.dir)
		moveBack()
		mustRun(t, "backup", filepath.Join(t.TempDir(), "back.tar"), "--data-dir", old.dir)
	}

	// An edge may share the directory of its owner, whose board stays current.
	serve(t, "--edge-of", remote, "--data-dir", owner.dir).stop()
	owner.stop()
	mustRun(t, "export", "--data-dir", owner.dir)
}
