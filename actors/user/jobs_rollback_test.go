package user

import (
	"fmt"
	"testing"

	"github.com/placed-board/placed/actors/internal/coretest"
	"github.com/placed-board/placed/board"
)

// A rollback continues after a crash at any of its commits, as a clear does.
func TestRollbackGoesOnAfterACrashAtEveryCommit(t *testing.T) {
	start := func(r *opsRig) {
		r.run(r.shard.Receive(r.nowMs, StartJob{
			Job:   board.Job{Kind: "rollback", By: "op", Why: "sim", Rect: clearRect, SinceMs: 1, User: "ann", AtMs: r.nowMs},
			Reply: func(_ board.Job, err error) { r.answers = append(r.answers, err) },
		}))
	}
	check := func(r *opsRig, j board.Job, what string) {
		for p, n := range r.written {
			if n != 1 || !clearRect.Contains(p) {
				t.Errorf("%s: %v was written %d times", what, p, n)
			}
		}
		for p, c := range r.tiles {
			if clearRect.Contains(p) && c != 7 {
				t.Errorf("%s: %v has colour %d", what, p, c)
			}
		}
		if j.Charged != len(r.written) || j.Placed != j.Charged || j.User != "ann" || j.SinceMs != 1 {
			t.Errorf("%s: job %+v, %d tiles were written", what, j, len(r.written))
		}
	}
	r := newOpsRig(t)
	r.paint(clearRect)
	before := r.commits
	start(r)
	check(r, r.wait(), "no crash")
	commits := r.commits - before
	for stop := before + 1; stop <= before+commits && !t.Failed(); stop++ {
		for _, lost := range []string{"nothing", "confirmations", "deliveries"} {
			r := newOpsRig(t)
			r.paint(clearRect)
			r.stopAt, r.deaf, r.mute = stop, lost == "confirmations", lost == "deliveries"
			start(r)
			r.deaf, r.mute = false, false
			check(r, r.wait(), fmt.Sprintf("crash at commit %d of %d, %s lost", stop-before, commits, lost))
		}
	}
}

// A job requests its plan again if planning failed or the plan is old.
func TestRollbackPlansAgain(t *testing.T) {
	r := newOpsRig(t)
	s := r.shard
	s.Receive(r.nowMs, StartJob{
		Job: board.Job{Kind: "rollback", By: "op", Rect: clearRect, SinceMs: 1, AtMs: r.nowMs}, Reply: func(board.Job, error) {},
	})
	j := s.jobs.all[0]
	chunk, _ := j.chunk(0)
	coretest.None[NeedRollbackPlan](t, s.Receive(r.nowMs+planTimeoutMs-1, ShardTick{}))
	coretest.One[NeedRollbackPlan](t, s.Receive(r.nowMs+planTimeoutMs, ShardTick{}))
	r.nowMs += planTimeoutMs
	coretest.None[NeedRollbackPlan](t, s.Receive(r.nowMs, ChunkPlanned{Number: j.number, Chunk: chunk, Failed: true}))
	coretest.One[NeedRollbackPlan](t, s.Receive(r.nowMs+chunkRetryMs, ShardTick{}))
	r.nowMs += chunkRetryMs
	var many []PlannedTile
	for tile := range uint16(board.ChunkTiles) {
		many = append(many, PlannedTile{Tile: tile, Colour: 3})
	}
	coretest.None[NeedRollbackPlan](t, s.Receive(r.nowMs, ChunkPlanned{Number: j.number, Chunk: chunk, Tiles: many}))
	if got := coretest.One[NeedRollbackPlan](t, s.Receive(r.nowMs+planMaxAgeMs, ShardTick{})); got.Chunk != chunk {
		t.Fatalf("requested a new plan for chunk %v, want %v", got.Chunk, chunk)
	}
}
