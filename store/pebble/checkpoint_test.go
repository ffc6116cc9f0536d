package pebble

import (
	"bytes"
	"crypto/rand"
	"os"
	"path/filepath"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/placed-board/placed/store"
)

// An erased name may be in a table, in the memtable, or at the end of a log file that the engine has reused.
func TestBackupHasNoReplacedClaim(t *testing.T) {
	s := mustOpen(t, testConfig(t, vfs.Default, filepath.Join(t.TempDir(), "board")))
	defer mustClose(t, s)
	set := func(key string, value, old []byte) {
		mustCommit(t, s, &store.Commit{Partition: store.Claims(7), Rows: []store.Row{{Key: key, Value: value}}, Expected: old})
	}
	backup := func() (all []byte) {
		dir, release, err := s.CopyForBackup(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		defer release()
		files, _ := filepath.Glob(filepath.Join(dir, "*"))
		for _, file := range files {
			content, _ := os.ReadFile(file)
			all = append(all, content...)
		}
		return all
	}
	for round := range uint64(4) {
		key, name := "user/"+rand.Text(), make([]byte, 16)
		rand.Read(name) // so that compression leaves it as it is
		// The later logs are shorter than this one, so they do not overwrite the name.
		mustCommit(t, s, testCommit(store.Shard(0), round+1, 1, 8000>>round))
		set(key, name, nil)
		if round%2 == 0 && !bytes.Contains(backup(), name) {
			t.Fatalf("round %d: the backup lacks a name that is in use", round)
		}
		set(key, []byte("erased"), name)
		for i := range 2 {
			if bytes.Contains(backup(), name) {
				t.Errorf("round %d: backup %d has the replaced name", round, i)
			}
		}
	}
}
