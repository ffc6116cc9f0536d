package pebble

import (
	"crypto/rand"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/placed-board/placed/store"
)

// noLinks is a file system without hard links.
type noLinks struct{ vfs.FS }

func (noLinks) Link(oldname, newname string) error {
	return &os.LinkError{Op: "link", Old: oldname, New: newname, Err: syscall.EPERM}
}

// A board on exFAT needs a backup too. Its unchanged tables must keep their times, or each copy sends all of them.
func TestBackupWithoutHardLinks(t *testing.T) {
	s := mustOpen(t, testConfig(t, noLinks{vfs.Default}, filepath.Join(t.TempDir(), "board")))
	defer mustClose(t, s)
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	mustCommit(t, s, testCommit(store.Block(0), 1, 1, 100))
	claim := store.Row{Key: "user/a", Value: []byte("erased")}
	mustCommit(t, s, &store.Commit{Partition: store.Claims(7), Rows: []store.Row{claim}})
	first, releaseFirst, err := s.FilesForBackup(t.Context())
	check(err)
	second, releaseSecond, err := s.filesFromCheckpoint(t.Context(), feedSuffix, func() error { return nil })
	check(err)
	i := slices.IndexFunc(first, func(f store.BackupFile) bool { return strings.HasSuffix(f.Name, ".sst") })
	table, path := first[i], filepath.Join(s.config.Dir, first[i].Name)
	unchanged := func(f store.BackupFile) bool { return f.Name == table.Name && f.Written.Equal(table.Written) }
	if !slices.ContainsFunc(second, unchanged) {
		t.Errorf("the second copy lacks %s, or gives it another time", table.Name)
	}

	mustCommit(t, s, testCommit(store.Block(0), 2, 1, 100))
	check(s.flush(t.Context()))
	check(s.db.Compact(t.Context(), []byte{0}, []byte{0xff}, false))
	s.db.TestOnlyWaitForCleaning()
	wantBackup(t, first, 1, []byte(rand.Text()))
	check(releaseFirst())
	wantBackup(t, second, 1, []byte(rand.Text()))
	check(releaseSecond())
	await(t, "the replaced table to be removed", func() bool {
		_, err := os.Stat(path)
		return errors.Is(err, fs.ErrNotExist)
	})
}
