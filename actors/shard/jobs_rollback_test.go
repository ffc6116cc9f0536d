package shard

import (
	"fmt"
	"testing"

	"github.com/placed-board/placed/actors/internal/coretest"
	"github.com/placed-board/placed/board"
)

// A rollback or a stamp continues after a crash at any of its commits, as a clear does.
func TestPlannedJobsResumeAfterACrashAtEveryCommit(t *testing.T) {
	crashAtEveryCommit(t, board.Job{Kind: "rollback", By: "op", Why: "sim", Rect: clearRect, SinceMs: 1, User: "ann", AtMs: coretest.StartMs})
	crashAtEveryCommit(t, board.Job{Kind: "stamp", By: "op", Rect: clearRect, Stamp: "blob", AtMs: coretest.StartMs})
}

func crashAtEveryCommit(t *testing.T, job board.Job) {
	start := func(f *opsFixture) {
		f.run(f.shard.Receive(f.nowMs, StartJob{
			Job:   job,
			Reply: func(_ board.Job, err error) { f.answers = append(f.answers, err) },
		}))
	}
	check := func(f *opsFixture, j board.Job, what string) {
		for p, n := range f.written {
			if n != 1 || !clearRect.Contains(p) {
				t.Errorf("%s: %v was written %d times", what, p, n)
			}
		}
		for p, c := range f.tiles {
			if clearRect.Contains(p) && c != 7 {
				t.Errorf("%s: %v has colour %d", what, p, c)
			}
		}
		if j.Charged != len(f.written) || j.Placed != j.Charged || j.User != job.User || j.SinceMs != job.SinceMs || j.Stamp != job.Stamp {
			t.Errorf("%s: job %+v, %d tiles were written", what, j, len(f.written))
		}
	}
	f := newOpsFixture(t)
	f.paint(clearRect)
	before := f.commits
	start(f)
	check(f, f.wait(), "no crash")
	commits := f.commits - before
	for stop := before + 1; stop <= before+commits && !t.Failed(); stop++ {
		for _, lost := range []string{"nothing", "confirmations", "deliveries"} {
			f := newOpsFixture(t)
			f.paint(clearRect)
			f.stopAt, f.loseConfirmations, f.loseDeliveries = stop, lost == "confirmations", lost == "deliveries"
			start(f)
			f.loseConfirmations, f.loseDeliveries = false, false
			check(f, f.wait(), fmt.Sprintf("crash at commit %d of %d, %s lost", stop-before, commits, lost))
		}
	}
}

// A job requests its plan again if planning failed or the plan is old.
func TestRollbackPlansAgain(t *testing.T) {
	f := newOpsFixture(t)
	s := f.shard
	s.Receive(f.nowMs, StartJob{
		Job:   board.Job{Kind: "rollback", By: "op", Rect: board.Rect{Width: 100, Height: 100}, SinceMs: 1, AtMs: f.nowMs},
		Reply: func(board.Job, error) {},
	})
	j := s.jobs.all[0]
	chunk, _ := j.chunk(0)
	coretest.None[NeedPlan](t, s.Receive(f.nowMs+planTimeoutMs-1, Tick{}))
	coretest.One[NeedPlan](t, s.Receive(f.nowMs+planTimeoutMs, Tick{}))
	f.nowMs += planTimeoutMs
	coretest.None[NeedPlan](t, s.Receive(f.nowMs, ChunkPlanned{Number: j.number, Chunk: chunk, Failed: true}))
	coretest.One[NeedPlan](t, s.Receive(f.nowMs+chunkRetryMs, Tick{}))
	f.nowMs += chunkRetryMs
	var many []PlannedTile
	for tile := range uint16(board.ChunkTiles) {
		many = append(many, PlannedTile{Tile: tile, Colour: 3})
	}
	coretest.None[NeedPlan](t, s.Receive(f.nowMs, ChunkPlanned{Number: j.number, Chunk: chunk, Tiles: many}))
	if got := coretest.One[NeedPlan](t, s.Receive(f.nowMs+planMaxAgeMs, Tick{})); got.Chunk != chunk {
		t.Fatalf("requested a new plan for chunk %v, want %v", got.Chunk, chunk)
	}
}

// On an overloaded node, each request for a plan waits. One for each chunk of the board would take minutes.
func TestRollbackSkipsChunksWithoutChanges(t *testing.T) {
	f := newOpsFixture(t)
	painted := []board.Point{{}, {X: 50}, {X: 1234, Y: 777}, {X: 1999, Y: 1999}}
	for _, at := range painted {
		f.tiles[at] = 5
	}
	job := board.Job{Kind: "rollback", By: "op", Rect: board.Rect{Width: 2000, Height: 2000}, SinceMs: 1, User: "ann", AtMs: f.nowMs}
	f.run(f.shard.Receive(f.nowMs, StartJob{Job: job, Reply: func(_ board.Job, err error) { f.answers = append(f.answers, err) }}))
	if j := f.wait(); j.Placed != len(painted) || len(f.written) != len(painted) || f.plans > 40 {
		t.Errorf("%d plans have written %v; want at most 40 for %v", f.plans, f.written, painted)
	}
}
