package restore

import (
	"context"
	"fmt"
	"runtime"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/pebble"
)

// inVirtualTime runs a test that starts actors.
func inVirtualTime(t *testing.T, test func(*testing.T)) {
	// Go's race detector can crash if two threads run the timers of one bubble at the same moment.
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	synctest.Test(t, func(t *testing.T) {
		defer time.Sleep(time.Minute) // a timer of protoactor outlives the actors
		test(t)
	})
}

// watchedCommits calls before ahead of each commit. An error fails the commit.
type watchedCommits struct {
	store.Store
	before func(*store.Commit) error
}

func (w watchedCommits) Commit(ctx context.Context, c *store.Commit) (store.Result, error) {
	if err := w.before(c); err != nil {
		return store.Result{}, err
	}
	return w.Store.Commit(ctx, c)
}

// pausedAfterHiddenEvent returns a replaced board whose first event is hidden. It is paused, and protects an area.
func pausedAfterHiddenEvent(t *testing.T) []newerBoard {
	st := boardWith(t)
	hideFirstEvent(t, st)
	addVersions(t, st, turnOn[Pause], turnOn[ProtectedAreas])
	return []newerBoard{{Store: st, isReplaced: true}}
}

// unpackedBackup returns a target whose restore is later than all decisions so far. It needs virtual time.
func unpackedBackup(t *testing.T) store.Store {
	time.Sleep(time.Second)
	return boardWith(t, func(r *board.SettingsRecord) { r.Why, r.AtMs = restoredWord, time.Now().UnixMilli() })
}

func wantPauseAndArea(t *testing.T, st store.Store) {
	t.Helper()
	got, err := newestSettings(t.Context(), st)
	must(t, err)
	if !got.Paused || len(got.Protected) != 1 {
		t.Errorf("got the pause %t and the areas %v, want a pause and one area", got.Paused, got.Protected)
	}
}

// A restore into Cassandra continues on what its first attempt has written. That attempt may die at any commit.
func TestAnInterruptedEndOfAHiddenEventLosesNothing(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		newer := pausedAfterHiddenEvent(t)
		for commits, wasKilled := int64(0), true; wasKilled && !t.Failed(); commits++ {
			t.Logf("the first attempt dies after %d commits", commits)
			target := unpackedBackup(t)
			wasKilled = keepUntilKilled(t, target, newer, commits)

			var report Report
			must(t, keepProtections(t.Context(), target, newer, &report, quiet))
			wantPauseAndArea(t, target)
			if hidden := firstCorrection(t, target).Hidden; hidden == nil || !*hidden {
				t.Error("the event is public")
			}
			if len(report.Lost) > 0 || len(report.Notes) != 1 || !strings.Contains(report.Notes[0], "ended it again") {
				t.Errorf("got %q and %q, want only the note about the event's end", report.Lost, report.Notes)
			}
		}
	})
}

// keepUntilKilled lets keepProtections make some commits, and reports whether it has tried to make more.
func keepUntilKilled(t *testing.T, target store.Store, newer []newerBoard, commits int64) bool {
	ctx, kill := context.WithCancel(t.Context())
	defer kill()
	var count atomic.Int64
	dying := watchedCommits{target, func(*store.Commit) error {
		if count.Add(1) > commits {
			kill()
		}
		return ctx.Err()
	}}
	_ = keepProtections(ctx, dying, newer, &Report{}, quiet)
	return ctx.Err() != nil
}

// The restore has closed the board, and then cannot store the end job.
func TestAFailedEndOfAHiddenEventKeepsThePauseAndTheAreas(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		newer := pausedAfterHiddenEvent(t)
		target := watchedCommits{unpackedBackup(t), func(c *store.Commit) error {
			if c.Partition == store.Shard(board.OpsShard) && len(c.Rows) > 0 {
				return store.ErrFull
			}
			return nil
		}}
		var report Report
		must(t, keepProtections(t.Context(), target, newer, &report, quiet))
		wantPauseAndArea(t, target)
		if !strings.Contains(fmt.Sprint(report.Lost), "is public again") || len(report.Notes) > 0 {
			t.Errorf("got %q and %q, want only the warning that the event is public", report.Lost, report.Notes)
		}
	})
}

// The backup is of a board on which an earlier restore has ended an event. This restore ends none.
func TestTheEndByAnEarlierRestoreIsNotReported(t *testing.T) {
	st, result := restoreOver(t, func(st *pebble.Store) {
		hideFirstEvent(t, st)
		addVersions(t, st, turnOn[Pause], turnOn[ProtectedAreas])
	}, nothing)
	wantPauseAndArea(t, st)
	if strings.Contains(fmt.Sprint(result.Notes), "ended it again") {
		t.Errorf("got the notes %q, want none about an end", result.Notes)
	}
}
