package pebble

import (
	"bytes"
	"crypto/rand"
	"errors"
	"io"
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
		_, release, err := s.FilesForBackup(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		defer release()
		files, _ := filepath.Glob(filepath.Join(s.config.Dir+checkpointSuffix, "board", "*"))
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

// Operators need a backup most when the disk is full, whether the node still runs or not.
func TestBackupOfAFullDisk(t *testing.T) {
	const commits = 100 // of 30 kB: several tables
	disk := newFullDisk()
	config := testConfig(t, disk, "data")
	s := mustOpen(t, config)
	for v := range uint64(commits) {
		mustCommit(t, s, testCommit(store.Block(0), v+1, 1, 30_000))
	}
	name := []byte(rand.Text())
	claim := &store.Commit{Partition: store.Claims(7), Rows: []store.Row{{Key: "user/a", Value: name}}}
	mustCommit(t, s, claim)
	claim.Expected, claim.Rows[0].Value = name, []byte("erased")
	mustCommit(t, s, claim)

	disk.setFree(0)
	files, release, err := s.FilesForBackup(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	mustCommit(t, s, testCommit(store.Block(0), commits+1, 1, 0)) // too late for this backup
	disk.isFull.Store(true)
	wantBackup(t, files, commits, name)
	disk.isFull.Store(false)
	if err := errors.Join(release(), s.Close()); err != nil {
		t.Fatal(err)
	}

	disk.isFull.Store(true)
	config.ReadOnly = true
	s = mustOpen(t, config)
	defer mustClose(t, s)
	if files, release, err = s.FilesForBackup(t.Context()); err != nil {
		t.Fatal(err)
	}
	defer release()
	wantBackup(t, files, commits+1, name)
}

// wantBackup checks that the files lack the erased name, and are a store with that many entries in its first block.
func wantBackup(t *testing.T, files []store.BackupFile, want int, erased []byte) {
	t.Helper()
	dir := t.TempDir()
	for _, file := range files {
		in, err := file.Open()
		if err != nil {
			t.Fatal(err)
		}
		content, err := io.ReadAll(in)
		err = errors.Join(err, in.Close(), os.WriteFile(filepath.Join(dir, file.Name), content, 0o600))
		if err != nil || int64(len(content)) != file.Size || bytes.Contains(content, erased) {
			t.Errorf("%s has %d of %d bytes, or the erased name: %v", file.Name, len(content), file.Size, err)
		}
	}
	s := mustOpen(t, testConfig(t, vfs.Default, dir))
	defer mustClose(t, s)
	entries := 0
	for _, err := range s.Journal(t.Context(), store.Block(0), 1) {
		if entries++; err != nil {
			t.Fatal(err)
		}
	}
	if value, err := s.Row(t.Context(), store.Claims(7), "user/a"); entries != want || string(value) != "erased" {
		t.Errorf("the backup has %d of %d entries, and the claim %q, %v", entries, want, value, err)
	}
}
