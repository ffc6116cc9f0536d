package pebble

import (
	"crypto/rand"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/test/kit/testlog"
)

// scannedFS is a file system on which a virus scanner keeps all files of checkpoints open.
type scannedFS struct{ vfs.FS }

func (f scannedFS) Remove(name string) error {
	if strings.Contains(name, checkpointSuffix) {
		return os.ErrPermission
	}
	return f.FS.Remove(name)
}

func (scannedFS) RemoveAll(string) error { return os.ErrPermission }

// TestCheckpointsThatCannotBeDeleted: the store still opens, and each backup has the newest commit.
func TestCheckpointsThatCannotBeDeleted(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "board")
	version := uint64(0)
	for _, run := range []struct {
		disk      vfs.FS
		leftovers int
	}{{scannedFS{vfs.Default}, 2}, {scannedFS{vfs.Default}, 4}, {vfs.Default, 0}} {
		var log testlog.Buffer
		config := testConfig(t, run.disk, dir)
		config.Logger = log.Logger()
		s := mustOpen(t, config)
		if version == 0 {
			claim := store.Row{Key: "user/a", Value: []byte("erased")} // wantBackup looks for it
			mustCommit(t, s, &store.Commit{Partition: store.Claims(7), Rows: []store.Row{claim}})
		}
		for range 2 {
			version++
			mustCommit(t, s, testCommit(store.Block(0), version, 1, 100))
			files, release, err := s.FilesForBackup(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			wantBackup(t, files, int(version), []byte(rand.Text()))
			for _, file := range files {
				if strings.HasSuffix(file.Name, ".log") {
					t.Errorf("the backup has %s, which may hold erased names", file.Name)
				}
			}
			if err := release(); err != nil {
				t.Errorf("a complete backup fails: %v", err)
			}
		}
		mustClose(t, s)
		leftovers, _ := filepath.Glob(dir + checkpointSuffix + "*")
		warned := log.Count("cannot delete") > 0
		if len(leftovers) != run.leftovers || warned != (run.leftovers > 0) {
			t.Errorf("got %v, want %d leftovers, and a warning if any:\n%s", leftovers, run.leftovers, log.String())
		}
	}
}
