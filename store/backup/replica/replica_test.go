package replica

import (
	"bytes"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"maps"
	mathrand "math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/testkit/testwait"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/backup"
	"github.com/placed-board/placed/store/backup/bucket"
	"github.com/placed-board/placed/store/pebble"
)

var (
	quiet   = slog.New(slog.DiscardHandler)
	errDown = errors.New("the bucket is down")
)

// world is a bucket in memory, and the clock of the servers that use it.
type world struct {
	t       *testing.T
	minFree int64 // bytes that the servers want free on their disk

	mu             sync.Mutex
	objects        map[string][]byte
	now            time.Time
	calls          int
	failFrom       int               // the first call that fails; 0 for none
	beforeSlowCall func(name string) // before the upload of a base and the deletion of a log; may be nil
}

func newWorld(t *testing.T) *world {
	t.Parallel()
	return &world{t: t, objects: map[string][]byte{}, now: time.Date(2030, 1, 1, 12, 0, 0, 0, time.UTC)}
}

// call runs a request. The first one that fails has its effect all the same, as if only the answer was lost.
func (w *world) call(effect func()) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.calls++; w.failFrom == 0 || w.calls <= w.failFrom {
		effect()
	}
	if w.failFrom != 0 && w.calls >= w.failFrom {
		return errDown
	}
	return nil
}

func (w *world) String() string { return "memory" }

func (w *world) Put(_ context.Context, name string, r io.Reader, _ int64) (string, error) {
	if w.beforeSlowCall != nil && strings.HasSuffix(name, kindBase) {
		w.beforeSlowCall(name)
	}
	data, err := io.ReadAll(r)
	return "", errors.Join(err, w.call(func() { w.objects[name] = data }))
}

func (w *world) Get(_ context.Context, name string) (io.ReadCloser, error) {
	var data []byte
	err := w.call(func() { data = w.objects[name] })
	if err == nil && data == nil {
		err = fs.ErrNotExist
	}
	return io.NopCloser(bytes.NewReader(data)), err
}

func (w *world) List(context.Context, string) (list []bucket.Object, _ error) {
	err := w.call(func() {
		for _, name := range slices.Sorted(maps.Keys(w.objects)) {
			list = append(list, bucket.Object{Name: name, Size: int64(len(w.objects[name]))})
		}
	})
	return list, err
}

func (w *world) Delete(_ context.Context, name string) error {
	if w.beforeSlowCall != nil && strings.HasSuffix(name, kindLog) {
		w.beforeSlowCall(name)
	}
	return w.call(func() { delete(w.objects, name) })
}

func (w *world) must(err error) {
	w.t.Helper()
	if err != nil {
		w.t.Fatal(err)
	}
}

func (w *world) open(dir string) *pebble.Store {
	config := pebble.DefaultConfig(dir)
	config.Logger, config.MemTableBytes, config.MinFreeBytes = quiet, 256<<10, w.minFree
	st, err := pebble.Open(config)
	w.must(err)
	w.t.Cleanup(func() { st.Close() })
	return st
}

// server is a store with a sender. Its commits are numbered entries of one journal.
type server struct {
	*world
	dir    string
	store  *pebble.Store
	sender *Sender
}

func (w *world) start(dir string) *server {
	s := &server{world: w, dir: dir, store: w.open(dir)}
	_ = s.store.Create(w.t.Context(), store.Meta{Format: store.FormatVersion, Epoch: mathrand.Uint64()}) // may exist
	meta, err := s.store.Meta(w.t.Context())
	w.must(err)
	s.sender, err = NewSender(Config{
		Store: s.store, Bucket: w, Epoch: meta.Epoch, Every: time.Millisecond, Log: quiet,
		Keys: map[string][]byte{"session-key": []byte("secret")}, Now: func() time.Time { return w.now },
	})
	w.must(err)
	return s
}

func (w *world) newDir() string { return filepath.Join(w.t.TempDir(), "board") }

func (s *server) restart() *server {
	s.must(s.store.Close())
	return s.start(s.dir)
}

// commit returns the number of the new commit.
func (s *server) commit() uint64 {
	head, err := s.store.Head(s.t.Context(), store.Block(0))
	if err == nil {
		_, err = store.Append(s.t.Context(), s.store, store.Block(0), head.Version+1, fmt.Append(nil, head.Version+1))
	}
	if err != nil {
		s.t.Error(err)
	}
	return head.Version + 1
}

func (s *server) roundAfter(d time.Duration) error {
	s.now = s.now.Add(d)
	return s.sender.Round(s.t.Context())
}

// copied makes a commit and a round, and returns the commit's number.
func (s *server) copied() uint64 {
	s.t.Helper()
	n := s.commit()
	s.must(s.roundAfter(10 * time.Second))
	return n
}

// restore returns the number of commits in a copy, and checks that none is missing.
func (w *world) restore(o RestoreOptions) (commits uint64, _ error) {
	o.Dir = w.newDir()
	result, err := Restore(w.t.Context(), w, o)
	if err != nil {
		return 0, err
	}
	st := w.open(o.Dir)
	defer st.Close()
	for entry, err := range st.Journal(w.t.Context(), store.Block(0), 1) {
		w.must(err)
		if commits++; string(entry.Value) != fmt.Sprint(commits) || string(result.Keys["session-key"]) != "secret" {
			w.t.Fatalf("commit %d is %q, and the keys are %q", commits, entry.Value, result.Keys)
		}
	}
	return commits, nil
}

func (w *world) wantRestored(o RestoreOptions, least, most uint64) {
	w.t.Helper()
	if got, err := w.restore(o); err != nil || got < least || got > most {
		w.t.Fatalf("restored %d commits (%v), want %d to %d", got, err, least, most)
	}
}

// takeOver restores the copy as placed restore does, and starts a server on it.
func (w *world) takeOver() *server {
	dir := backup.DataDir{Dir: w.t.TempDir()}
	unpack := func(dir string, _ func(*backup.Manifest) error) (backup.Manifest, error) {
		restored, err := Restore(w.t.Context(), w, RestoreOptions{Dir: dir})
		return restored.Manifest, err
	}
	_, err := dir.Restore(w.t.Context(), unpack, backup.Audit{}, quiet, nil)
	w.must(err)
	_, err = dir.FinishRestoreOrReset(nil, quiet)
	w.must(err)
	return w.start(dir.Board())
}

func TestRestoreHasEverythingBeforeTheLastGoodRound(t *testing.T) {
	w := newWorld(t)
	seed := mathrand.Uint64()
	t.Log("seed", seed)
	random := mathrand.New(mathrand.NewPCG(seed, 0))
	s := w.start(w.newDir())
	safe := s.copied()
	for range 15 {
		if random.IntN(5) == 0 {
			s = s.restart()
		}
		if random.IntN(3) == 0 {
			w.failFrom = w.calls + 1 + random.IntN(15)
		}
		before, newest := s.commit(), uint64(0)
		var writers sync.WaitGroup
		writers.Go(func() {
			for range 5 {
				newest = s.commit()
			}
		})
		writers.Go(func() { _ = s.store.PutSnapshot(t.Context(), 0, store.Snapshot{Version: before}) })
		err := s.roundAfter([]time.Duration{time.Second, 2 * time.Hour, day, 8 * day}[random.IntN(4)])
		writers.Wait()
		if err == nil {
			safe = before
		} else if w.failFrom == 0 {
			t.Fatal(err)
		}
		w.failFrom = 0
		w.wantRestored(RestoreOptions{}, safe, newest)
	}
}

func TestFailureAtEveryCallLeavesTheCopyWhole(t *testing.T) {
	w := newWorld(t)
	s := w.start(w.newDir())
	for call := 1; ; call++ {
		safe := s.copied()
		newest := s.commit()
		w.failFrom = w.calls + call
		err := s.roundAfter(8 * day) // sends a log and a base, and deletes old ones
		reached := w.calls >= w.failFrom
		w.failFrom = 0
		w.wantRestored(RestoreOptions{}, safe, newest)
		if !reached {
			w.must(err)
			return
		}
	}
}

func TestDamageNamesTheObjectAndAnEarlierTime(t *testing.T) {
	w := newWorld(t)
	s := w.start(w.newDir())
	s.copied()
	s.copied()
	good := w.now
	s.copied()
	s.copied()
	logs := slices.DeleteFunc(slices.Sorted(maps.Keys(w.objects)), func(name string) bool { return !strings.HasSuffix(name, ".log") })
	damaged, last := logs[len(logs)-2], logs[len(logs)-1]
	wantError := func(name string) {
		_, err := w.restore(RestoreOptions{})
		if text := fmt.Sprint(err); !strings.Contains(text, name) || !strings.Contains(text, good.Format(exactTime)) {
			t.Errorf("got %v, want an error with %s and %v", err, name, good)
		}
	}
	w.objects[damaged][3]++
	wantError(damaged)
	delete(w.objects, damaged)
	wantError(last)
	w.wantRestored(RestoreOptions{At: good.Add(9 * time.Second)}, 2, 2)
}

func TestEmptyServerAndOldServerLeaveTheCopyAlone(t *testing.T) {
	w := newWorld(t)
	old := w.start(w.newDir())
	old.copied()
	empty := w.start(w.newDir())
	if err := empty.roundAfter(30 * day); !errors.Is(err, ErrEmptyBoard) {
		t.Errorf("the empty server got %v", err)
	}
	w.now = w.now.Add(-31 * day) // the next server's clock is behind
	next := w.takeOver()
	next.copied()
	next.copied()
	old = old.restart()
	old.commit()
	if err := old.roundAfter(time.Hour); !errors.Is(err, ErrReplaced) {
		t.Errorf("the old server got %v", err)
	}
	w.wantRestored(RestoreOptions{}, 3, 3)

	empty.copied() // somebody plays there, so the choice is unclear
	if _, err := w.restore(RestoreOptions{}); !errors.Is(err, ErrSeveralBoards) {
		t.Errorf("got %v, want a choice of boards", err)
	}
}

func TestClonesOfOneDiskKeepEachOthersCopies(t *testing.T) {
	w := newWorld(t)
	a := w.start(w.newDir())
	a.copied()
	_, release, err := a.store.FilesForBackup(t.Context())
	w.must(err)
	clone := w.newDir()
	w.must(errors.Join(os.CopyFS(clone, os.DirFS(a.dir+".checkpoint/board")), release()))
	b := w.start(clone)
	b.copied()
	for range 3 {
		a.copied()
		a.commit()
		w.must(errors.Join(a.roundAfter(8*day), b.roundAfter(0)))
	}
	w.wantRestored(RestoreOptions{Board: filepath.Base(a.sender.stream.run)}, 7, 7)
	w.wantRestored(RestoreOptions{Board: filepath.Base(b.sender.stream.run)}, 2, 2)
}

func TestErasedNameExpiresAndIdleBoardIsSilent(t *testing.T) {
	w := newWorld(t)
	s := w.start(w.newDir())
	name := make([]byte, 16)
	rand.Read(name) // so that compression leaves it as it is
	set := func(value, old []byte) {
		rows := []store.Row{{Key: "user/a", Value: value}}
		_, err := s.store.Commit(t.Context(), &store.Commit{Partition: store.Claims(7), Rows: rows, Expected: old})
		w.must(err)
		s.copied()
	}
	hasName := func() bool { return bytes.Contains(bytes.Join(slices.Collect(maps.Values(w.objects)), nil), name) }
	set(name, nil)
	s = w.takeOver() // the name is now in two epochs
	s.copied()
	set([]byte("erased"), name)
	for hour := range 10 * 24 {
		if hour == 6*24 && !hasName() {
			t.Error("the old copies were deleted too early")
		}
		w.must(s.roundAfter(time.Hour))
	}
	if hasName() {
		t.Error("the name is still there after ten days")
	}
	calls := w.calls
	w.must(s.roundAfter(30 * day))
	if status := s.sender.Status(); w.calls != calls || status.Behind != 0 {
		t.Errorf("an idle board made %d requests, and has the status %+v", w.calls-calls, status)
	}
	w.wantRestored(RestoreOptions{}, 3, 3)
}

// A base can take minutes, and so can deleting the thousands of logs of a day.
func TestSlowWorkBlocksNeitherChangesNorArchives(t *testing.T) {
	w := newWorld(t)
	s := w.start(w.newDir())
	s.copied()
	s.copied()
	waiting, resume := make(chan string), make(chan struct{})
	w.beforeSlowCall = func(name string) {
		waiting <- name
		<-resume
	}
	go func() {
		defer close(waiting)
		if err := errors.Join(s.roundAfter(2*day), s.roundAfter(2*day)); err != nil {
			t.Error(err)
		}
	}()
	var held []string
	for name := range waiting {
		held = append(held, filepath.Ext(name))
		newest := s.commit()
		testwait.Within(time.Minute)(t, "the commit can be restored", func() bool {
			got, _ := w.restore(RestoreOptions{})
			return got == newest
		})
		w.must(backup.Source{Store: s.store}.Write(t.Context(), io.Discard))
		resume <- struct{}{}
	}
	if !slices.Contains(held, ".base") || !slices.Contains(held, ".log") {
		t.Errorf("held up %v, want a base and the deletion of a log", held)
	}
}

func TestDamagedTableIsReportedAndSentAgain(t *testing.T) {
	w := newWorld(t)
	s := w.start(w.newDir())
	_, err := s.store.Commit(t.Context(), &store.Commit{Partition: store.Claims(7), Rows: []store.Row{{Key: "user/a", Value: []byte{1}}}})
	w.must(err) // a base compacts the tables with claims, so the next one can use this table again
	s.copied()
	for name, content := range w.objects {
		if strings.Contains(name, ".sst") {
			content[3]++
		}
	}
	s.commit()
	if err := s.roundAfter(2 * day); !errors.Is(err, errBaseLost) {
		t.Errorf("got %v, want a report of the damage", err)
	}
	w.must(s.roundAfter(time.Minute))
	s = s.restart()
	s.copied()
	w.wantRestored(RestoreOptions{}, 3, 3)
}

func TestNearlyFullDiskIsCopied(t *testing.T) {
	w := newWorld(t)
	w.minFree = 1 << 62
	s := w.start(w.newDir())
	s.copied()
	s.copied()
	w.minFree = 0
	w.wantRestored(RestoreOptions{}, 2, 2)
}

func TestResetContinuesTheBoard(t *testing.T) {
	w := newWorld(t)
	dir := backup.DataDir{Dir: t.TempDir()}
	s := w.start(dir.Board())
	s.copied()
	before := w.now.Add(time.Second)
	w.must(errors.Join(s.store.Close(), dir.Reset(t.Context(), board.SettingsRecord{Settings: board.DefaultSettings()}, backup.Audit{By: "host"}, quiet)))
	carryNothing := func(context.Context, store.Store, store.Store, *backup.Carried, *slog.Logger) error { return nil }
	_, err := dir.FinishRestoreOrReset(carryNothing, quiet)
	w.must(err)
	w.must(w.start(dir.Board()).roundAfter(time.Minute))
	w.wantRestored(RestoreOptions{}, 0, 0)
	w.wantRestored(RestoreOptions{At: before}, 1, 1)
}

func TestOverflowBeginsANewRunThatReusesTables(t *testing.T) {
	w := newWorld(t)
	s := w.start(w.newDir())
	s.copied()
	first := s.sender.stream.run
	feed, err := s.store.Follow(t.Context(), 1)
	w.must(err)
	s.sender.stream.feed = feed
	s.copied()
	w.wantRestored(RestoreOptions{}, 2, 2)
	w.must(s.restart().roundAfter(time.Second))
	tables := map[string]bool{}
	for name := range w.objects {
		if o, _ := parseObject(bucket.Object{Name: name}); strings.Contains(name, ".sst") {
			if tables[o.label] {
				t.Errorf("%s was sent twice", o.label)
			}
			tables[o.label] = true
		}
	}
	if s.sender.stream.run == first || len(tables) == 0 {
		t.Errorf("the run is still %s, or there are no tables: %v", first, tables)
	}
}
