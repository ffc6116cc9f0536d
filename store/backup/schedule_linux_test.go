//go:build integration

package backup

import (
	"crypto/rand"
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
	"github.com/placed-board/placed/store/pebble"
	"github.com/placed-board/placed/test/kit/smalldisk"
	"github.com/placed-board/placed/test/kit/testfile"
)

// A backup that does not fit stops halfway and says why. The board keeps its space, and the older backups stay.
// The disk is large only in name: a tmpfs takes memory for what is written.
func TestScheduleOnAFullDisk(t *testing.T) {
	const boardBytes = 8 << 20
	dataDir, ok := smalldisk.Mount(t, reserveBytes+2*boardBytes+boardBytes/2)
	if !ok {
		t.Skip("no permission to mount a small disk: run the test as root")
	}
	st := newBoard(t, DataDir{dataDir}.Board())
	putNoise(t, st, boardBytes)
	filler := filepath.Join(dataDir, "filler")
	testfile.Write(t, filler, make([]byte, boardBytes))
	config := hourly(dataDir, st)
	config.Keep = 1
	mustSchedule(t, config) // makes the directory
	old := []string{scheduledAgo(oldEpoch, 2)}
	touch(t, config.Dir, old...)

	s := mustSchedule(t, config)
	err := s.BackUpWhenDue(t.Context())
	if err == nil || !strings.Contains(err.Error(), "no space") || !strings.Contains(err.Error(), config.Dir) {
		t.Errorf("got %v, want an error that names the full disk", err)
	}
	if got := fileNames(config.Dir); !slices.Equal(got, old) {
		t.Errorf("got files %q, want only the old backup", got)
	}
	if health := st.Health(t.Context()); health.LowSpace || health.Err != nil {
		t.Errorf("got health %+v, want a board that takes placements", health)
	}

	testfile.Write(t, filler, make([]byte, 2*boardBytes))
	elsewhere := config
	elsewhere.Dir = t.TempDir()
	if err := mustSchedule(t, elsewhere).BackUpWhenDue(t.Context()); err != nil {
		t.Errorf("a backup to another disk: %v", err)
	}

	if err := os.Remove(filler); err != nil {
		t.Fatal(err)
	}
	s = mustSchedule(t, config)
	runUntil(t, s, "a new backup", func() bool { return s.ageSeconds() < 3600 })
}

// The temporary copy of a board in another store stops before the disk is full, and is removed.
func TestTemporaryCopyOnAFullDisk(t *testing.T) {
	dataDir, ok := smalldisk.Mount(t, int(pebble.DefaultConfig("").MinFreeBytes)+1<<20)
	if !ok {
		t.Skip("no permission to mount a small disk: run the test as root")
	}
	st := mem.New()
	st.Data().Create(store.Meta{Format: store.FormatVersion})
	putNoise(t, st, store.BlobBytesMax)
	err := Source{Store: st, DataDir: DataDir{dataDir}}.Write(t.Context(), io.Discard)
	if left := fileNames(dataDir); !errors.Is(err, store.ErrFull) || len(left) > 0 {
		t.Errorf("got %v and files %q, want ErrFull and none", err, left)
	}
}

// The engine must not open on the last bytes of a disk. It would wait for space, inside a node that serves.
func TestTemporaryCopyOnTheLastBytes(t *testing.T) {
	const pageBytes = 4 << 10
	st := mem.New()
	st.Data().Create(store.Meta{Format: store.FormatVersion})
	for pages := 1; pages <= 8; pages++ {
		dataDir, ok := smalldisk.Mount(t, pages*pageBytes)
		if !ok {
			t.Skip("no permission to mount a small disk: run the test as root")
		}
		err := Source{Store: st, DataDir: DataDir{dataDir}}.Write(t.Context(), io.Discard)
		if left := fileNames(dataDir); !errors.Is(err, store.ErrFull) || len(left) > 0 {
			t.Errorf("%d free pages: got %v and files %q, want ErrFull and none", pages, err, left)
		}
	}
}

// putNoise stores a blob that does not compress.
func putNoise(t *testing.T, st store.Store, bytes int) {
	t.Helper()
	noise := make([]byte, bytes)
	_, _ = rand.Read(noise)
	if _, err := store.PutBlob(t.Context(), st, noise); err != nil {
		t.Fatal(err)
	}
}
