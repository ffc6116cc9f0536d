package main

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/placed-board/placed/cmd/placed/internal/datadir"
	"github.com/placed-board/placed/cmd/placed/internal/serve"
	"github.com/placed-board/placed/test/kit/testfile"
	"github.com/placed-board/placed/test/kit/testport"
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
	t.Setenv(serve.JoinSecretVariable, otherSecret)
	archive, remote := filepath.Join(t.TempDir(), "board.tar"), testport.Command.Free(t)
	old := startServe(t, "--width=20", "--height=20")
	old.stop()
	mustRun(t, "backup", archive, "--data-dir", old.dir)
	owner := startServe(t, "--width=20", "--height=20", "--gossip-listen", "127.0.0.1:0", "--remote-listen", remote)

	for _, moveBack := range []func(){
		func() { wantServedWithWarning(t, old.dir, "--edge-of "+remote) },
		func() { mustRun(t, "restore", archive, "--yes", "--data-dir", old.dir) },
	} {
		startServe(t, "--edge-of", remote, "--data-dir", old.dir).stop()
		wantOldBoardRefused(t, old.dir)
		moveBack()
		mustRun(t, "backup", filepath.Join(t.TempDir(), "back.tar"), "--data-dir", old.dir)
	}

	// An edge may share the directory of its owner, whose board stays current.
	startServe(t, "--edge-of", remote, "--data-dir", owner.dir).stop()
	wantLacks(t, owner.mustCtl("status").stdout, mayBeOld)
	owner.stop()
	mustRun(t, "export", "--data-dir", owner.dir)
}

const mayBeOld = "this board may be an old copy"

func markIn(dir string) string { return filepath.Join(dir, "board", "MOVED") }

// tryToServe runs a node that should refuse to start.
func tryToServe(t *testing.T, flags ...string) result {
	ctx, cancel := context.WithTimeout(t.Context(), waitTimeout)
	defer cancel()
	return runPlaced(ctx, slices.Concat([]string{"serve"}, freePorts, flags)...)
}

// wantServedWithWarning checks that the embedded board can be served, and then backed up. Both must name otherStore.
func wantServedWithWarning(t *testing.T, dir, otherStore string) {
	t.Helper()
	s := startServe(t, "--data-dir", dir)
	wantContains(t, s.mustCtl("status").stdout, mayBeOld, otherStore, markIn(dir))
	wantContains(t, s.stderr.String(), mayBeOld)
	s.stop()
	r := runPlaced(t.Context(), "backup", filepath.Join(t.TempDir(), "board.tar"), "--data-dir", dir)
	if r.code != 0 {
		t.Errorf("placed backup: %+v", r)
	}
	wantContains(t, r.stderr, mayBeOld, otherStore)
}

// 0.6.0 wrote an empty mark, after a trial move as well as after a move.
func TestAnEmptyMarkWarnsUntilItIsDeleted(t *testing.T) {
	s := startServe(t, "--width=20", "--height=20")
	wantLacks(t, s.mustCtl("status").stdout+s.stderr.String(), mayBeOld)
	s.stop()
	testfile.Write(t, markIn(s.dir), "")
	wantOldBoardRefused(t, s.dir)
	for range 2 {
		wantServedWithWarning(t, s.dir, "with Cassandra")
	}
	s = startServe(t, "--data-dir", s.dir)
	if err := os.Remove(markIn(s.dir)); err != nil {
		t.Fatal(err)
	}
	wantLacks(t, s.mustCtl("status").stdout, mayBeOld)
}

// beginMove returns the move of a new, stopped board, and an archive of that board.
func beginMove(t *testing.T) (move datadir.Move, archive string) {
	s := startServe(t, "--width=20", "--height=20")
	s.stop()
	archive = filepath.Join(t.TempDir(), "board.tar")
	mustRun(t, "backup", archive, "--data-dir", s.dir)
	move = datadir.Move{Dir: s.dir, Flags: "--cassandra-keyspace club", Log: datadir.QuietLog(t.Output())}
	move.Begin()
	return move, archive
}

func TestAFinalMarkStopsTheServiceUntilItIsDeleted(t *testing.T) {
	move, _ := beginMove(t)
	move.Finish()
	trial := move
	trial.Flags = "--cassandra-keyspace spare"
	trial.Begin()
	wantExit(t, tryToServe(t, "--data-dir", move.Dir), 2, move.Flags, "To move it back", markIn(move.Dir))
	t.Setenv("NOTIFY_SOCKET", filepath.Join(t.TempDir(), "notify"))
	wantExit(t, tryToServe(t, "--data-dir", move.Dir), 78, move.Flags)
	if err := os.Remove(markIn(move.Dir)); err != nil {
		t.Fatal(err)
	}
	move.Finish()
	wantLacks(t, startServe(t, "--data-dir", move.Dir).mustCtl("status").stdout, mayBeOld)
}

// The live board has run since the trial move began, and happens to be stopped at that move's first change.
func TestAMoveIsNotFinalIfTheBoardWasServedMeanwhile(t *testing.T) {
	move, _ := beginMove(t)
	startServe(t, "--data-dir", move.Dir).stop()
	move.Finish()
	wantServedWithWarning(t, move.Dir, move.Flags)
}

// The replaced board knows nothing of the erasures in Cassandra.
func TestARestoreOverAMovedBoardSaysWhatItLacks(t *testing.T) {
	move, archive := beginMove(t)
	move.Finish()
	wantContains(t, restoreOutput(t, archive, "--data-dir", move.Dir), move.Flags, "Repeat any later erasure")
	wantLacks(t, restoreOutput(t, archive, "--data-dir", move.Dir), "Cassandra")
}
