package pebble

import (
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"testing"

	engine "github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"github.com/placed-board/placed/store"
)

// TestOldEngineFormatIsUpgraded opens a board in the oldest format that the engine knows, and in the current one, with a
// power cut before each write. Open must upgrade boards before the engine drops their format.
func TestOldEngineFormatIsUpgraded(t *testing.T) {
	for _, dir := range []string{"old", "current"} {
		t.Run(dir, func(t *testing.T) { powerCutsAtStart(t, dir) })
	}
}

func powerCutsAtStart(t *testing.T, dir string) {
	const rows = 9
	disk := vfs.NewCrashableMem()
	current := mustOpen(t, testConfig(t, disk, "current"))
	for v := uint64(1); v <= rows; v++ {
		mustCommit(t, current, testCommit(store.Shard(0), v, v, 100))
	}
	mustClose(t, current)
	if err := copyInOldestFormat(disk, "current", "old"); err != nil {
		t.Fatal(err)
	}

	check := func(disk vfs.FS) error {
		c := testConfig(t, disk, dir)
		c.Logger = slog.New(slog.DiscardHandler)
		s, err := Open(c)
		if err != nil {
			return err
		}
		defer mustClose(t, s)
		if got := s.db.FormatMajorVersion(); got != engineFormat {
			return fmt.Errorf("the engine's format is %d, want %d", got, engineFormat)
		}
		if version, fresh, err := checkFormat(disk, dir); version != engineFormat || fresh || err != nil {
			return fmt.Errorf("the format file gives %d, %t, %v", version, fresh, err)
		}
		if h := mustHead(t, s, store.Shard(0)); h.Version != rows || h.Attempt != rows {
			return fmt.Errorf("head %+v", h)
		}
		return nil
	}
	var mu sync.Mutex // guards cuts: the engine writes from several goroutines
	cuts := 0
	err := check(errorfs.Wrap(disk, errorfs.InjectorFunc(func(op errorfs.Op) error {
		if !isWrite(op) {
			return nil
		}
		mu.Lock()
		defer mu.Unlock()
		cuts++
		for _, percent := range []int{0, 50} {
			crashed := disk.CrashClone(vfs.CrashCloneCfg{UnsyncedDataPercent: percent, RNG: seeded(int64(cuts))})
			if err := check(crashed); err != nil {
				t.Errorf("power cut %d before %v of %s, %d%% of unsynced data kept: %v", cuts, op.Kind, op.Path, percent, err)
			}
		}
		return nil
	})))
	if err != nil || cuts < 10 {
		t.Fatalf("got %d power cuts, %v, want at least 10 and no error", cuts, err)
	}
	if err := check(disk); err != nil {
		t.Fatalf("opened again: %v", err)
	}
}

func TestFormat(t *testing.T) {
	for name, want := range map[string]struct {
		content  string
		err      error
		wantText string
	}{
		"newer format":   {`{"format":3,"pebble":13,"more":true}`, store.ErrFormat, "format 3, this placed knows up to 2"},
		"older format":   {`{"format":1,"pebble":13}`, store.ErrFormat, "format 1, from before 0.1.0"},
		"newer engine":   {`{"format":2,"pebble":9000}`, store.ErrFormat, "engine format 9000"},
		"dropped engine": {fmt.Sprintf(`{"format":2,"pebble":%d}`, oldestFormat-1), store.ErrFormat, "an older version of placed"},
		"no format":      {`{}`, store.ErrCorrupt, "contains no format"},
		"not JSON":       {`hello`, store.ErrCorrupt, "contains no format"},
		"empty":          {``, store.ErrCorrupt, "contains no format"},
		"supported":      {`{"format":2,"pebble":20}`, nil, ""},
	} {
		t.Run(name, func(t *testing.T) {
			disk := vfs.NewMem()
			s := mustOpen(t, testConfig(t, disk, "data"))
			mustCommit(t, s, testCommit(store.Shard(0), 1, 1, 0))
			mustClose(t, s)
			if err := replaceFormatFile(disk, "data", want.content); err != nil {
				t.Fatal(err)
			}
			s, err := Open(testConfig(t, disk, "data"))
			if want.err == nil {
				if err != nil {
					t.Fatal(err)
				}
				mustClose(t, s)
				return
			}
			if !errors.Is(err, want.err) || !strings.Contains(err.Error(), want.wantText) || !strings.Contains(err.Error(), "data") {
				t.Fatalf("got %v, want %v that says %q", err, want.err, want.wantText)
			}
		})
	}
	t.Run("another program's store", func(t *testing.T) {
		disk := vfs.NewMem()
		s := mustOpen(t, testConfig(t, disk, "data"))
		mustCommit(t, s, testCommit(store.Shard(0), 1, 1, 0))
		mustClose(t, s)
		if err := disk.Remove("data/" + formatFile); err != nil {
			t.Fatal(err)
		}
		if _, err := Open(testConfig(t, disk, "data")); !errors.Is(err, store.ErrCorrupt) || !strings.Contains(err.Error(), "not a store of placed") {
			t.Fatalf("got %v, want a refusal", err)
		}
	})
	t.Run("interrupted first start", func(t *testing.T) {
		disk := vfs.NewMem()
		mustClose(t, mustOpen(t, testConfig(t, disk, "data")))
		if err := disk.Rename("data/"+formatFile, "data/"+formatFileFirst); err != nil {
			t.Fatal(err)
		}
		s := mustOpen(t, testConfig(t, disk, "data"))
		mustCommit(t, s, testCommit(store.Shard(0), 1, 1, 0))
		mustClose(t, s)
		s = mustOpen(t, testConfig(t, disk, "data"))
		defer mustClose(t, s)
		wantVersion(t, s, store.Shard(0), 1)
	})
}

// oldestFormat is the oldest format of the engine that this version can open.
const oldestFormat = engine.FormatMinSupported

// copyInOldestFormat copies a closed store to another directory, in the engine's oldest format.
func copyInOldestFormat(fs vfs.FS, from, to string) (err error) {
	source, err := engine.Open(from, &engine.Options{FS: fs, ReadOnly: true})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, source.Close()) }()
	target, err := engine.Open(to, &engine.Options{FS: fs, FormatMajorVersion: oldestFormat})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, target.Close()) }()
	all, err := source.NewIter(nil)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, all.Close()) }()
	flushed := false // flush after every second key
	for ok := all.First(); ok; ok = all.Next() {
		if err := target.Set(all.Key(), all.Value(), engine.Sync); err != nil {
			return err
		}
		if !flushed {
			if err := target.Flush(); err != nil {
				return err
			}
		}
		flushed = !flushed
	}
	return replaceFormatFile(fs, to, fmt.Sprintf(`{"format":%d,"pebble":%d}`, store.FormatVersion, oldestFormat))
}

func replaceFormatFile(fs vfs.FS, dir, content string) error {
	file, err := fs.Create(fs.PathJoin(dir, formatFile), vfs.WriteCategoryUnspecified)
	if err != nil {
		return err
	}
	_, err = file.Write([]byte(content))
	return errors.Join(err, file.Sync(), file.Close(), syncDir(fs, dir))
}

// Version 0.2.0 runs jobs before it reads the board's level. It would take an unfinished stamp for a clear.
func TestExcludeOldReleases(t *testing.T) {
	disk := vfs.NewMem()
	for range 2 {
		s := mustOpen(t, testConfig(t, disk, "data"))
		if err := s.ExcludeOldReleases(t.Context()); err != nil {
			t.Fatal(err)
		}
		mustClose(t, s)
	}
	if found, err := readFormat(disk, "data"); err != nil || found != (format{Format: 102, Pebble: uint64(engineFormat)}) {
		t.Errorf("got %+v, %v", found, err)
	}
}
