//go:build integration

package main

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/placed-board/placed/cmd/placed/internal/datadir"
)

// copyIntoKeyspace restores a backup of a node's board into a new keyspace, from the node's data directory.
// It returns the flags for that keyspace, and for both the keyspace and the directory.
func copyIntoKeyspace(t *testing.T, s *testNode, backupFlags ...string) (keyspace, withDir []string) {
	archive := filepath.Join(t.TempDir(), "board.tar")
	mustRun(t, append([]string{"backup", archive, "--data-dir", s.dir}, backupFlags...)...)
	keyspace = newKeyspace(t)
	withDir = slices.Concat(keyspace, []string{"--data-dir", s.dir})
	mustRun(t, append([]string{"restore", archive, "--create-schema"}, withDir...)...)
	return keyspace, withDir
}

func boardOfAnn(t *testing.T) *testNode {
	t.Setenv("PLACED_SESSION_KEY", strings.Repeat("ab", 32))
	s := startServe(t, "--width=20", "--height=20")
	s.paint("Ann", 0, 5)
	return s
}

// The old board still has the erased name. The test then follows the refusal's advice for moving back.
func TestAMovedBoardIsRefusedUntilItMovesBack(t *testing.T) {
	old := boardOfAnn(t)
	old.stop()
	keyspace, withDir := copyIntoKeyspace(t, old)
	moved := startServe(t, withDir...)
	moved.mustCtl("people", "erase", "Ann", "--yes")
	wantLacks(t, moved.mustCtl("status").stdout, mayBeOld)
	eventually(t, "the move to be final", func() bool { return datadir.CheckServable(old.dir) != nil })
	moved.stop()
	wantExit(t, tryToServe(t, "--data-dir", old.dir), 2, "has moved to Cassandra", keyspaceIn(keyspace))

	archive := filepath.Join(t.TempDir(), "back.tar")
	mustRun(t, append([]string{"backup", archive}, withDir...)...)
	mustRun(t, "restore", archive, "--yes", "--data-dir", old.dir)
	back := startServe(t, "--data-dir", old.dir)
	wantLacks(t, back.mustCtl("status").stdout+back.publicBody("/api/v1/tiles/0/0"), mayBeOld, "Ann")
}

func TestAChangeOnAnotherNodeMakesAMoveFinal(t *testing.T) {
	old := boardOfAnn(t)
	old.stop()
	keyspace, withDir := copyIntoKeyspace(t, old)
	startServe(t, withDir...)
	startServe(t, keyspace...).settings("set", "--title", "Club")
	eventually(t, "the old board to be refused", func() bool { return datadir.CheckServable(old.dir) != nil })
}

func TestARehearsalDoesNotBlockAStoppedBoard(t *testing.T) {
	live := boardOfAnn(t)
	live.stop()
	keyspace, withDir := copyIntoKeyspace(t, live)
	wantServedWithWarning(t, live.dir, keyspaceIn(keyspace))

	trial := startServe(t, append(withDir, "--private=false")...)
	trial.verify()
	trial.stop()
	wantServedWithWarning(t, live.dir, keyspaceIn(keyspace))

	noBackup := append(withDir, "--backup-to=none")
	trial = startServe(t, noBackup...)
	trial.paint("Tester", 1, 5)
	trial.settings("set", "--title", "Trial")
	trial.mustCtl("ban", "Ann")
	trial.stop()
	wantServedWithWarning(t, live.dir, keyspaceIn(keyspace))
}

func TestARehearsalLeavesNoMarkOnARunningBoard(t *testing.T) {
	live := boardOfAnn(t)
	_, withDir := copyIntoKeyspace(t, live, "--admin", live.admin)
	trial := startServe(t, withDir...)
	live.stop()
	trial.mustCtl("ban", "Ann")
	trial.stop()
	if _, err := os.Stat(markIn(live.dir)); err == nil {
		t.Error("the live board has a mark")
	}
}

func TestAnotherBoardOnCassandraIsNoMove(t *testing.T) {
	live := boardOfAnn(t)
	live.stop()
	other := startServe(t, append(newKeyspace(t), "--data-dir", live.dir, "--create-schema", "--width=20", "--height=20")...)
	other.paint("Bob", 0, 5)
	other.stop()
	wantServedWithWarning(t, live.dir, "--store cassandra")
}
