package backup

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/pebble"
)

var discardLog = slog.New(slog.DiscardHandler)

func mustOpen(t testing.TB, dir string) *pebble.Store {
	t.Helper()
	config := pebble.DefaultConfig(dir)
	config.Logger, config.MemTableBytes = discardLog, 256<<10 // small, so that the engine writes tables
	st, err := pebble.Open(config)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = st.Close() })
	return st
}

func mustClose(t testing.TB, st store.Store) {
	t.Helper()
	if err := st.Close(); err != nil {
		t.Fatal(err)
	}
}

const oldEpoch = 77

// restore stages a backup's board.
func (d DataDir) restore(ctx context.Context, from Unpacker, confirm func(*Manifest) error) (m Manifest, err error) {
	err = d.Stage(ctx, discardLog, func(dir string) error {
		m, err = d.Unpack(ctx, from, dir, discardLog, confirm)
		return err
	})
	return m, err
}

func (d DataDir) finish() (Replacement, error) {
	return d.Finish(context.Background(), discardLog, leaveAsItIs)
}

func leaveAsItIs(string) error { return nil }

// newBoard makes an empty board.
func newBoard(t testing.TB, dir string) *pebble.Store {
	t.Helper()
	st := mustOpen(t, dir)
	if err := st.Create(t.Context(), store.Meta{Format: store.FormatVersion, Epoch: oldEpoch, Shards: board.UserShards}); err != nil {
		t.Fatal(err)
	}
	return st
}

var block = store.Block(board.NewBlockID(3, 4))

// appendCommits appends to the block's journal up to a version.
func appendCommits(ctx context.Context, st store.Store, from, to uint64) error {
	for v := from; v <= to; v++ {
		r, err := st.Commit(ctx, &store.Commit{Partition: block, Head: store.Head{Version: v, Attempt: v}, Rows: []store.Row{{Value: value(v)}}})
		if err != nil || !r.Applied {
			return fmt.Errorf("commit %d: %+v, %w", v, r, err)
		}
	}
	return nil
}

func value(v uint64) []byte { return bytes.Repeat(fmt.Appendf(nil, "%08d", v), 500) }

// checkJournal checks that the journal has no gap, and returns its version.
func checkJournal(t testing.TB, st store.Store) uint64 {
	t.Helper()
	version := uint64(0)
	for e, err := range st.Journal(t.Context(), block, 1) {
		if version++; err != nil || e.Version != version || !bytes.Equal(e.Value, value(version)) {
			t.Fatalf("journal at %d: %d, %v", version, e.Version, err)
		}
	}
	return version
}

// TestBackupAndRestoreOfABusyStore writes an archive during commits. The restored board has every commit acknowledged
// before, no torn ones, and a new epoch.
func TestBackupAndRestoreOfABusyStore(t *testing.T) {
	dataDir := DataDir{t.TempDir()}
	st := newBoard(t, dataDir.Board())
	const before, most = 300, 3000
	if err := appendCommits(t.Context(), st, 1, before); err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(t.Context())
	var writing sync.WaitGroup
	writing.Go(func() { _ = appendCommits(ctx, st, before+1, most) })
	var archive bytes.Buffer
	if err := (Source{Store: st, Version: "test"}).Write(t.Context(), &archive); err != nil {
		t.Fatal(err)
	}
	stop()
	writing.Wait()
	mustClose(t, st)
	m, err := Check(bytes.NewReader(archive.Bytes()))
	if err != nil || m.Epoch != fmt.Sprintf("%016x", oldEpoch) || m.Version != "test" || m.Bytes() == 0 {
		t.Fatalf("Check: got %+v, %v, want the board's manifest", m, err)
	}
	if exists(dataDir.Board() + ".checkpoint") {
		t.Error("the checkpoint is still there")
	}

	other := DataDir{filepath.Join(t.TempDir(), "data")}
	lock, err := other.Lock()
	if err != nil {
		t.Fatal(err)
	}
	defer lock.Close()
	if _, err := other.restore(t.Context(), Archive(bytes.NewReader(archive.Bytes())), nil); err != nil {
		t.Fatal(err)
	}
	if exists(other.Board()) {
		t.Error("the board is there before Finish")
	}
	if result, err := other.finish(); err != nil || result.Replaced != "" {
		t.Fatalf("settle: %+v, %v", result, err)
	}
	restored := mustOpen(t, other.Board())
	if got := checkJournal(t, restored); got < before || got > most {
		t.Errorf("got %d commits, want %d to %d", got, before, most)
	}
	meta, err := restored.Meta(t.Context())
	if err != nil || meta.Epoch == oldEpoch || meta.Shards != board.UserShards {
		t.Errorf("got meta %+v, %v, want a new epoch and the same shards", meta, err)
	}
	if err := appendCommits(t.Context(), restored, checkJournal(t, restored)+1, checkJournal(t, restored)+5); err != nil {
		t.Error(err)
	}
	mustClose(t, restored)
}

// smallArchive returns an archive and a data directory with another board.
func smallArchive(t *testing.T) ([]byte, DataDir) {
	t.Helper()
	st := newBoard(t, filepath.Join(t.TempDir(), "board"))
	if err := appendCommits(t.Context(), st, 1, 3); err != nil {
		t.Fatal(err)
	}
	var archive bytes.Buffer
	if err := (Source{Store: st, Version: "test"}).Write(t.Context(), &archive); err != nil {
		t.Fatal(err)
	}
	mustClose(t, st)
	dataDir := DataDir{t.TempDir()}
	st = newBoard(t, dataDir.Board())
	if err := appendCommits(t.Context(), st, 1, 1); err != nil {
		t.Fatal(err)
	}
	mustClose(t, st)
	return archive.Bytes(), dataDir
}

func (d DataDir) names(t *testing.T) []string {
	t.Helper()
	entries, err := os.ReadDir(d.Dir)
	if err != nil {
		t.Fatal(err)
	}
	var names []string
	for _, e := range entries {
		if e.Name() != lockName {
			names = append(names, e.Name())
		}
	}
	return names
}

// TestInterruptedRestores: wherever a restore is interrupted, the next start finds either the old board or the new one.
func TestInterruptedRestores(t *testing.T) {
	archive, _ := smallArchive(t)
	for name, c := range map[string]struct {
		interrupt func(d DataDir) error
		want      uint64 // commits of the board afterwards: 1 is the old one, 3 the new
		kept      bool   // the old board is kept
	}{
		"during extraction": {func(d DataDir) error {
			return errors.Join(os.Rename(d.ready(), d.restoring()), os.Remove(filepath.Join(d.restoring(), "FORMAT")))
		}, 1, false},
		"before it was staged":    {func(d DataDir) error { return os.Rename(d.ready(), d.restoring()) }, 1, false},
		"after it was staged":     {func(DataDir) error { return nil }, 3, true},
		"staged as a draft":       {func(d DataDir) error { return os.Rename(d.ready(), d.draft()) }, 3, true},
		"between the two renames": {func(d DataDir) error { return os.Rename(d.Board(), d.Board()+".replaced-1") }, 3, true},
	} {
		_, dataDir := smallArchive(t)
		if _, err := dataDir.restore(t.Context(), Archive(bytes.NewReader(archive)), nil); err != nil {
			t.Fatal(err)
		}
		if err := c.interrupt(dataDir); err != nil {
			t.Fatal(err)
		}
		for _, discards := range []bool{!c.kept, false} { // the second call must change nothing
			if result, err := dataDir.finish(); err != nil || result.Discarded != discards {
				t.Errorf("%s: got %+v, %v", name, result, err)
			}
		}
		st := mustOpen(t, dataDir.Board())
		if got := checkJournal(t, st); got != c.want {
			t.Errorf("%s: a board of %d commits, want %d", name, got, c.want)
		}
		mustClose(t, st)
		kept := slices.ContainsFunc(dataDir.names(t), func(name string) bool { return strings.Contains(name, ".replaced-") })
		if kept != c.kept || exists(dataDir.restoring()) || dataDir.hasStaged() {
			t.Errorf("%s: unexpected directory contents %v", name, dataDir.names(t))
		}
	}
}

// TestBackupErrors: an impossible backup fails before it writes anything, and a board in use is locked.
func TestBackupErrors(t *testing.T) {
	var out bytes.Buffer
	p := newBoard(t, filepath.Join(t.TempDir(), "board"))
	_, release, err := p.FilesForBackup(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if err := (Source{Store: p, Version: "test"}).Write(t.Context(), &out); !errors.Is(err, store.ErrBusy) || out.Len() > 0 {
		t.Errorf("concurrent backup: got %v, want ErrBusy", err)
	}
	if err := release(); err != nil {
		t.Error(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if err := (Source{Store: p, Version: "test"}).Write(ctx, &out); !errors.Is(err, context.Canceled) {
		t.Errorf("cancelled backup: got %v, want context.Canceled", err)
	}
	dataDir := DataDir{t.TempDir()}
	lock, err := dataDir.Lock()
	if err != nil {
		t.Fatal(err)
	}
	if _, err := dataDir.Lock(); !errors.Is(err, store.ErrLocked) {
		t.Errorf("second lock: got %v, want ErrLocked", err)
	}
	if err := lock.Close(); err != nil {
		t.Error(err)
	}
	if _, err := os.Stat(filepath.Join(dataDir.Dir, lockName)); err != nil && !errors.Is(err, fs.ErrNotExist) {
		t.Error(err)
	}
}

// TestBoardInUseIsNotReplaced: even if the process that uses it has not locked the data directory.
func TestBoardInUseIsNotReplaced(t *testing.T) {
	archive, dataDir := smallArchive(t)
	st := mustOpen(t, dataDir.Board())
	if _, err := dataDir.restore(t.Context(), Archive(bytes.NewReader(archive)), nil); !errors.Is(err, store.ErrLocked) {
		t.Errorf("restoring an open board: got %v, want ErrLocked", err)
	}
	if err := dataDir.StageDraft(discardLog, leaveAsItIs); err != nil {
		t.Fatal(err)
	}
	if _, err := dataDir.finish(); !errors.Is(err, store.ErrLocked) {
		t.Errorf("replacing an open board: got %v, want ErrLocked", err)
	}
	if n := checkJournal(t, st); n != 1 {
		t.Errorf("got %d commits, want 1", n)
	}
	mustClose(t, st)
	if result, err := dataDir.finish(); err != nil || result.Replaced == "" {
		t.Errorf("got %+v, %v, want a replaced board", result, err)
	}
}
