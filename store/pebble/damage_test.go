package pebble

import (
	"bytes"
	"errors"
	"io"
	"log/slog"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/placed-board/placed/store"
)

// crashedCommits is the number of commits in the store of crashedDisk.
const crashedCommits = 30

// crashedDisk returns the disk of a killed process. Its store has two tables, and commits that are only in the log.
func crashedDisk(t *testing.T) *vfs.MemFS {
	disk := vfs.NewCrashableMem()
	config := testConfig(t, disk, "data")
	config.NoUpkeep = true
	s := mustOpen(t, config)
	defer mustClose(t, s)
	for version := uint64(1); version <= crashedCommits; version++ {
		mustCommit(t, s, testCommit(store.Shard(0), version, version, 100))
		if version == 10 || version == 20 {
			if err := s.db.Flush(); err != nil {
				t.Fatal(err)
			}
		}
	}
	return cloneDisk(t, disk)
}

func cloneDisk(t *testing.T, disk vfs.FS) *vfs.MemFS {
	clone := vfs.NewMem()
	if _, err := vfs.Clone(disk, clone, "data", "data"); err != nil {
		t.Fatal(err)
	}
	return clone
}

// rewrite replaces the content of a file, or deletes the file if change returns nil.
func rewrite(t *testing.T, disk vfs.FS, path string, change func([]byte) []byte) {
	t.Helper()
	file, err := disk.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	content, err := io.ReadAll(file)
	err = errors.Join(err, file.Close(), disk.Remove(path))
	if content = change(content); content != nil && err == nil {
		file, _ = disk.Create(path, vfs.WriteCategoryUnspecified)
		_, err = file.Write(content)
		err = errors.Join(err, file.Close())
	}
	if err != nil {
		t.Fatal(err)
	}
}

func remove([]byte) []byte { return nil }

// flipAt returns a change of the byte at a percentage of a file's length.
func flipAt(percent int) func([]byte) []byte {
	return func(b []byte) []byte {
		if len(b) > 0 {
			b[len(b)*percent/100] ^= 0x55
		}
		return b
	}
}

// filesOf returns the paths of the store's files whose names have a suffix, oldest first.
func filesOf(t *testing.T, disk vfs.FS, suffix string) (paths []string) {
	names, err := disk.List("data")
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range slices.Sorted(slices.Values(names)) {
		if strings.HasSuffix(name, suffix) {
			paths = append(paths, "data/"+name)
		}
	}
	return paths
}

// Whatever happens to one file, the store either has every commit, or says that it is damaged.
func TestDamageNeverGivesAnOlderBoard(t *testing.T) {
	crashed := crashedDisk(t)
	changes := map[string]func([]byte) []byte{
		"deleted": remove, "emptied": func([]byte) []byte { return []byte{} },
		"halved":        func(b []byte) []byte { return b[:len(b)/2] },
		"changed early": flipAt(30), "changed late": flipAt(97),
	}
	for _, path := range filesOf(t, crashed, "") {
		for how, change := range changes {
			t.Run(path+" "+how, func(t *testing.T) {
				disk := cloneDisk(t, crashed)
				rewrite(t, disk, path, change)
				config := testConfig(t, disk, "data")
				config.NoUpkeep = true
				s, err := Open(config)
				if err == nil {
					defer mustClose(t, s)
					wantVersion(t, s, store.Shard(0), crashedCommits)
				} else if !errors.Is(err, store.ErrCorrupt) || strings.HasSuffix(path, witnessFile) {
					t.Errorf("got %v", err)
				}
			})
		}
	}
}

// An operator who has moved the log away can put it back, or accept the loss as the message says.
func TestLostLogCanBePutBackOrAccepted(t *testing.T) {
	crashed := crashedDisk(t)
	for remedy, want := range map[string]uint64{"put back": crashedCommits, "accept": 20} {
		disk := cloneDisk(t, crashed)
		logs := filesOf(t, disk, ".log")
		for _, path := range logs {
			rewrite(t, disk, path, remove)
		}
		for range 2 { // a second start must not forget the loss
			_, err := Open(testConfig(t, disk, "data"))
			if !errors.Is(err, store.ErrCorrupt) || !strings.Contains(err.Error(), "delete data/"+witnessFile) {
				t.Fatalf("got %v, want a refusal", err)
			}
		}
		if remedy == "accept" {
			rewrite(t, disk, "data/"+witnessFile, remove)
			logs = nil
		}
		for _, path := range logs {
			if err := vfs.CopyAcrossFS(crashed, path, disk, path); err != nil {
				t.Fatal(err)
			}
		}
		s := mustOpen(t, testConfig(t, disk, "data"))
		wantVersion(t, s, store.Shard(0), want)
		mustClose(t, s)
	}
}

// A damaged table must neither flood the log nor displace whole backups.
func TestDamagedTableIsReportedOnce(t *testing.T) {
	disk := crashedDisk(t)
	table := filesOf(t, disk, ".sst")[0]
	rewrite(t, disk, table, flipAt(1))
	var log bytes.Buffer
	config := testConfig(t, disk, "data")
	config.NoUpkeep, config.Logger = true, slog.New(slog.NewTextHandler(&log, nil))
	s := mustOpen(t, config)
	if err := s.Damage(); err != nil {
		t.Fatalf("before any read: %v", err)
	}
	for range 3 {
		if err := s.db.Compact(t.Context(), []byte{0}, []byte{255}, false); err == nil {
			t.Fatal("the compaction has not read the damaged byte")
		}
	}
	if err := s.Damage(); !errors.Is(err, store.ErrCorrupt) || !strings.Contains(err.Error(), table) {
		t.Errorf("got %v, want damage in %s", err, table)
	}
	if _, _, err := s.FilesForBackup(t.Context()); !errors.Is(err, store.ErrCorrupt) {
		t.Errorf("a backup: got %v, want a refusal", err)
	}
	mustClose(t, s)
	if got := log.String(); strings.Count(got, "\n") != 1 || !strings.Contains(got, "placed restore") {
		t.Errorf("got the log %q, want one line with the way to restore", got)
	}
}
