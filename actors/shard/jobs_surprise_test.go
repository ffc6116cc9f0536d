package shard

import (
	"maps"
	"testing"

	"github.com/placed-board/placed/board"
)

// firstArea has a part of clearRect, and secondArea has more of it.
var (
	firstArea  = board.Rect{Width: 60, Height: 60}
	secondArea = board.Rect{X: 50, Width: 50, Height: 90}
)

// newSurprise returns a fixture with a finished stamp on clearRect, which reaches outside the open area firstArea.
func newSurprise(t *testing.T) (*opsFixture, board.Job) {
	f := newOpsFixture(t)
	f.paint(clearRect)
	f.open(firstArea, false)
	return f, f.finish(board.Job{Kind: "stamp", Rect: clearRect, Stamp: "blob"})
}

// open changes the open area, and whether the board is closed.
func (f *opsFixture) open(area board.Rect, closed bool) {
	record := f.rules.Record
	record.Version++
	record.AtMs, record.OpenArea, record.Frozen = f.nowMs, area, closed
	f.rules = f.rules.Next(record)
	f.run(f.shard.Receive(f.nowMs, SettingsChanged{Rules: f.rules}))
}

// finish starts a job, and waits until it is done.
func (f *opsFixture) finish(job board.Job) board.Job {
	job.By, job.AtMs = "op", f.nowMs
	f.run(f.shard.Receive(f.nowMs, StartJob{Job: job, Reply: func(board.Job, error) {}}))
	return f.wait()
}

// pass lets time pass.
func (f *opsFixture) pass(ms int64) {
	f.nowMs += ms
	f.run(f.shard.Receive(f.nowMs, Tick{}))
}

// wantStamped checks that stamps have written each tile of clearRect in the given areas once, and no other tile.
func (f *opsFixture) wantStamped(when string, areas ...board.Rect) {
	f.t.Helper()
	got, want := map[board.Point]int{}, map[board.Point]int{}
	for _, p := range f.applied {
		if p.Kind == board.KindStamp {
			got[p.At]++
		}
	}
	for at := range f.tiles {
		for _, area := range areas {
			if clearRect.Contains(at) && area.Contains(at) {
				want[at] = 1
			}
		}
	}
	if len(want) == 0 || !maps.Equal(got, want) {
		f.t.Errorf("%s: %d tiles are stamped, want %d, each once", when, len(got), len(want))
	}
}

// A tile of a stamp reaches the board when its area opens, and not before, wherever the shard crashes.
func TestSurpriseAppearsAsItsAreaOpens(t *testing.T) {
	for crashAfter := 1; !t.Failed(); crashAfter++ {
		f, job := newSurprise(t)
		f.wantStamped("at first", firstArea)
		if !job.Waits {
			t.Errorf("the job does not say that tiles wait: %+v", job)
		}
		f.restart()
		f.stopAt = f.commits + crashAfter
		f.open(secondArea, false)
		f.wait()
		f.wantStamped("after the area has moved", firstArea, secondArea)
		f.open(board.Rect{}, false)
		job = f.wait()
		f.wantStamped("on the whole board", clearRect)
		if job.Waits || job.Placed != len(f.applied) {
			t.Errorf("after %d placements, the job is %+v", len(f.applied), job)
		}
		if f.commits < f.stopAt {
			return
		}
	}
}

// A stamp inside the open area does not wait, not even on a closed board.
func TestStampInsideTheOpenAreaDoesNotWait(t *testing.T) {
	for _, area := range []board.Rect{{}, clearRect} {
		f := newOpsFixture(t)
		f.paint(clearRect)
		f.open(area, true)
		if job := f.finish(board.Job{Kind: "stamp", Rect: clearRect, Stamp: "blob"}); job.Waits {
			t.Errorf("in the area %v, the job is %+v", area, job)
		}
		f.wantStamped("at once", clearRect)
	}
}

// An undone surprise stays off the board, until the undo is undone.
func TestUndoneSurpriseWaits(t *testing.T) {
	f, stamp := newSurprise(t)
	painted := maps.Clone(f.tiles)
	undo := f.finish(board.Job{Kind: "rollback", Undoes: stamp.ID})
	f.tiles = painted // the fixture's undo has painted them as a stamp would
	f.open(board.Rect{}, false)
	f.pass(endingWaitMs)
	f.wantStamped("while it is undone", firstArea)
	f.finish(board.Job{Kind: "rollback", Undoes: undo.ID})
	f.wantStamped("after the undo's undo", clearRect)
}

// Ending an event removes the open area first. That must not show the surprise, but a host who opens all of a closed
// board must get it.
func TestSurpriseOnAClosedBoard(t *testing.T) {
	for _, eventEnds := range []bool{true, false} {
		f, _ := newSurprise(t)
		f.open(board.Rect{}, true)
		f.pass(-1) // the shard's clock is slower than that of the settings
		f.pass(endingWaitMs / 2)
		f.wantStamped("just after the change", firstArea)
		want := clearRect
		if eventEnds {
			f.finish(board.Job{Kind: "clear", Rect: clearRect, EndsEvent: 1})
			want = firstArea
		}
		f.pass(endingWaitMs)
		f.wait()
		f.wantStamped("later", want)
	}
}

// A surprise does not interrupt a running job. It runs before the jobs that have not begun, which are newer.
func TestSurpriseKeepsItsTurn(t *testing.T) {
	f, _ := newSurprise(t)
	f.loseConfirmations = true
	f.start(firstArea)
	f.start(clearRect)
	f.open(board.Rect{}, false)
	f.wantStamped("during the first clear", firstArea)
	f.loseConfirmations = false
	f.wait()
	f.wantStamped("after both clears", clearRect)
	for at, colour := range f.tiles {
		if clearRect.Contains(at) && colour != 0 {
			t.Fatalf("the second clear has left colour %d on %v", colour, at)
		}
	}
}
