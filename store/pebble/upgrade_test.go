package pebble

import (
	"fmt"
	"log/slog"
	"sync"
	"testing"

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
