package backup

import (
	"bytes"
	"os"
	"path/filepath"
	"runtime"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/placed-board/placed/test/kit/testlog"
)

// leaveUndeletable creates a file in dir that the test's goroutine cannot delete, even as root.
func leaveUndeletable(t *testing.T, dir, name string) {
	t.Helper()
	if err := os.MkdirAll(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	touch(t, dir, name)
	if err := os.Chmod(dir, 0o500); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = os.Chmod(dir, 0o700) })
	runtime.LockOSThread() // capabilities belong to a thread, and a locked thread ends with its goroutine
	var none [2]unix.CapUserData
	if err := unix.Capset(&unix.CapUserHeader{Version: unix.LINUX_CAPABILITY_VERSION_3}, &none[0]); err != nil {
		t.Fatal(err)
	}
}

// TestRestoreBesideLeftovers: the files of an interrupted restore block neither the start nor the next restore.
func TestRestoreBesideLeftovers(t *testing.T) {
	archive, dataDir := smallArchive(t)
	leaveUndeletable(t, dataDir.restoring(), "000001.sst")
	if _, err := dataDir.finish(); err != nil {
		t.Fatal(err)
	}
	if _, err := dataDir.restore(t.Context(), Archive(bytes.NewReader(archive)), nil); err != nil {
		t.Fatal(err)
	}
	if result, err := dataDir.finish(); err != nil || result.Replaced == "" || result.Discarded {
		t.Fatalf("got %+v, %v, want a replaced board", result, err)
	}
	if got := checkJournal(t, mustOpen(t, dataDir.Board())); got != 3 {
		t.Errorf("the board has %d commits, want the archive's 3", got)
	}
}

// TestCopyBesideLeftovers: the files of one backup of Cassandra neither fail it nor get into the next one.
func TestCopyBesideLeftovers(t *testing.T) {
	dataDir := DataDir{t.TempDir()}
	for range 2 {
		dir, release, err := dataDir.ReserveTempDir()
		if err != nil || len(fileNames(dir)) > 0 {
			t.Fatalf("got %v, %v, want an empty directory", fileNames(dir), err)
		}
		leaveUndeletable(t, dir, "000001.sst")
		if err := release(); err != nil {
			t.Error(err)
		}
	}
}

// TestScheduleBesideLeftovers: a half-written backup does not keep the node from starting.
func TestScheduleBesideLeftovers(t *testing.T) {
	var log testlog.Buffer
	config := hourly(t.TempDir(), nil)
	config.Log = log.Logger()
	name := scheduledAgo(oldEpoch, 1) + partialSuffix
	leaveUndeletable(t, config.Dir, name)
	mustSchedule(t, config)
	if log.Count(filepath.Join(config.Dir, name)) != 1 {
		t.Errorf("no warning names the file: %s", log.String())
	}
}
