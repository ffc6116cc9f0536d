package replica

import (
	"bytes"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"maps"
	mathrand "math/rand/v2"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/placed-board/placed/app/restore"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/backup"
	"github.com/placed-board/placed/store/backup/bucket"
	"github.com/placed-board/placed/test/kit/testwait"
)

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
		err := s.roundAfter([]time.Duration{10 * time.Minute, 2 * time.Hour, day, 8 * day}[random.IntN(4)])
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

func TestErasedNameExpiresAndIdleBoardIsCheap(t *testing.T) {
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
	for range day / time.Second {
		w.must(s.roundAfter(time.Second))
		if status := s.sender.Status(); status.Behind != 0 {
			t.Fatalf("an idle board has the status %+v", status)
		}
	}
	t.Logf("an idle day has %d requests", w.calls-calls)
	if w.calls-calls > requestsOfIdleDay {
		t.Errorf("an idle day has %d requests", w.calls-calls)
	}
	restored, err := Restore(t.Context(), w, RestoreOptions{Dir: w.newDir()})
	if age := w.now.Sub(restored.CurrentAt); err != nil || age > idleEvery {
		t.Errorf("the copy of the idle board was last current %v ago (%v)", age, err)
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
			w.advance(time.Second)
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
	if err := s.roundAfter(2 * day); !isDamage(err) || s.sender.Status().Behind == 0 {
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
	w.must(errors.Join(s.store.Close(), restore.PrepareReset(t.Context(), dir, board.DefaultSettings(), "host", "", quiet)))
	_, err := restore.Finish(t.Context(), dir, quiet)
	w.must(err)
	w.must(w.start(dir.Board()).roundAfter(time.Minute))
	w.wantRestored(RestoreOptions{}, 0, 0)
	w.wantRestored(RestoreOptions{At: before}, 1, 1)
}

func TestOverflowBeginsANewRunThatReusesTables(t *testing.T) {
	w := newWorld(t)
	s := w.start(w.newDir())
	s.copied()
	first := s.sender.active.id
	feed, err := Embedded{s.store}.Follow(t.Context(), 1)
	w.must(err)
	s.sender.active.feed = feed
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
	if s.sender.active.id == first || len(tables) == 0 {
		t.Errorf("the run is still %s, or there are no tables: %v", first, tables)
	}
}
