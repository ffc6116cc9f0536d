package feed

import (
	"testing"

	"github.com/placed-board/placed/actors/internal/coretest"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/wire"
)

// A session whose socket is full keeps no queue: one repair brings it up to date, and nobody else waits for it.
func TestSubscriberLagging(t *testing.T) {
	r := newSubscriberRig(t)
	slow, quick := r.live(1), r.live(2)
	slow.stalled = true
	for i := range 5 {
		r.frame(chunk0, uint64(i+1), t3(i, 1))
	}
	r.frame(chunk1, 1, t3(1, 1))
	if got := quick.take(t); len(got) != 6 {
		t.Fatalf("the fast session got %d frames, want 6", len(got))
	}
	if len(slow.sent) != 0 || r.sub.Lagging() != 1 || r.sub.Counters().Lags != 1 {
		t.Fatalf("%d sent, %d lagging; want 0 and 1", len(slow.sent), r.sub.Lagging())
	}
	r.nowMs += HeartbeatMs
	r.tell(SubscriberTick{})
	slow.stalled = false
	r.tell(SubscriberTick{})
	got := slow.take(t)
	if len(got) != 2 {
		t.Fatalf("the slow session got %+v, want 2 frames", got)
	}
	first, repair := got[0].(*wire.Frame), got[1].(*wire.Frame)
	if first.Tick != 1 || !repair.Repair || repair.Tick != 6 || len(repair.Sections) != 2 {
		t.Fatalf("got %+v and %+v, want frame 1 and a repair up to tick 6", first, repair)
	}
	if s := repair.Sections[0]; s.Kind != wire.SectionRun || s.Sequence != 1 || len(s.Tiles) != 4 {
		t.Fatalf("got %+v, want the 4 missed placements", s)
	}
	if r.sub.Lagging() != 0 || r.sub.Counters().Recoveries != 1 {
		t.Errorf("%d sessions lag, want none after one recovery", r.sub.Lagging())
	}
	r.frame(chunk0, 6, t3(9, 1))
	if f := only1[*wire.Frame](t, slow.take(t)); f.Repair || f.Tick != 7 {
		t.Errorf("got %+v, want the regular frame 7", f)
	}
}

// Chunks that a lagging client requests are added to its next repair. The reply to an older request does not end the lag.
func TestSubscriberTellsRepairsApart(t *testing.T) {
	r := newSubscriberRig(t)
	c := r.live(1)
	r.frame(chunk0, 1, t3(1, 1))
	c.stalled = true
	r.frame(chunk0, 2, t3(2, 1))
	r.frame(chunk0, 3, t3(3, 1))
	c.stalled, r.mute = false, true
	r.tell(SubscriberTick{}) // asks the feed, which is busy
	r.mute = false
	c.take(t)
	x := r.sub.sessions[1]
	ask := x.repairID
	r.tell(FromClient{Session: 1, Message: &wire.Repair{Chunks: []wire.ChunkAt{{Chunk: chunk0, Sequence: 1}, {Chunk: chunk1}}}})
	r.tell(RepairReply{Session: 1, RepairID: ask + 1000, Chunks: []wire.ChunkAt{{Chunk: chunk0, Sequence: 2}}})
	if got := c.take(t); len(got) != 0 || !x.lagging || len(x.missed) != 2 || x.repairID != ask {
		t.Fatalf("got %+v, lagging %v, missed %v; want the stale reply ignored", got, x.lagging, x.missed)
	}
	r.tell(SubscriberTick{})
	coretest.None[wire.ServerMessage](t, c.take(t))
	r.ask(GetRepair{Session: 1, RepairID: ask, Chunks: []wire.ChunkAt{{Chunk: chunk0, Sequence: 2}}}) // the first request arrives late
	got := c.take(t)
	if len(got) != 2 || x.lagging {
		t.Fatalf("got %+v, lagging %v; want 2 repairs and no lag", got, x.lagging)
	}
	for i, begin := range []uint64{2, 1} {
		if f := got[i].(*wire.Frame); !f.Repair || len(f.Sections) != 1 || f.Sections[0].Sequence != begin || len(f.Sections[0].Tiles) != 3-int(begin) {
			t.Errorf("got %+v, want a repair from sequence %d", f, begin)
		}
	}

	c.stalled = true
	r.frame(chunk0, 4, t3(2, 1))
	r.frame(chunk0, 5, t3(3, 1))
	c.stalled, r.mute = false, true
	r.tell(SubscriberTick{})
	c.take(t)
	r.mute = false
	r.nowMs += feedTimeoutMs
	r.tell(SubscriberTick{}) // the feed has lost the request
	if f := only1[*wire.Frame](t, c.take(t)); f.Sections[0].Sequence != 4 || x.lagging {
		t.Errorf("got %+v, want a repair from sequence 4", f)
	}

	c.stalled = true
	r.frame(chunk0, 6, t3(2, 1))
	r.frame(chunk0, 7, t3(3, 1))
	c.stalled, r.mute = false, true
	r.tell(SubscriberTick{})
	r.mute = false
	c.take(t)
	r.ask(GetRepair{Session: 1, Chunks: []wire.ChunkAt{{Chunk: chunk0, Sequence: 3}}}) // the client asked before the lag
	r.ask(GetRepair{Session: 1, RepairID: x.repairID, Chunks: []wire.ChunkAt{{Chunk: chunk0, Sequence: 6}}})
	if got := c.take(t); len(got) != 2 || got[1].(*wire.Frame).Sections[0].Sequence != 3 || x.lagging {
		t.Fatalf("got %+v, want a second repair from sequence 3", got)
	}

	c.stalled = true
	r.tell(StatusChanged{Session: 1}) // the socket keeps it
	r.ask(GetRepair{Session: 1, Chunks: []wire.ChunkAt{{Chunk: chunk0, Sequence: 2}}})
	c.stalled = false
	r.tell(SubscriberTick{})
	if got := c.take(t); len(got) != 2 || got[1].(*wire.Frame).Sections[0].Sequence != 2 {
		t.Errorf("got %+v, want the status and a repair from sequence 2", got)
	}
}

// The base that a session waits for is not lost among its answers.
func TestSubscriberOwesTheBase(t *testing.T) {
	r := newSubscriberRig(t)
	r.frame(chunk0, 1, t3(1, 1))
	c := r.open(1, "")
	c.take(t)
	c.stalled = true
	for i := range sessionRepliesMax + 5 {
		if i == 2 {
			r.tell(FromClient{Session: 1, Message: &wire.Subscribe{Whole: true}})
		}
		r.tell(StatusChanged{Session: 1, Status: board.UserStatus{Turn: 1}})
	}
	r.frame(chunk0, 2, t3(1, 2))
	c.stalled = false
	r.tell(SubscriberTick{})
	got := c.take(t)
	if b, ok := got[1].(*wire.Base); !ok || b.Tick != 2 || b.Chunks[0].Sequence != 2 || len(got) != sessionRepliesMax+2 {
		t.Fatalf("got %+v, want the base of tick 2 before the queued replies", got)
	}
	r.frame(chunk0, 3, t3(1, 3))
	if f := only1[*wire.Frame](t, c.take(t)); f.Repair || f.Tick != 3 {
		t.Errorf("got %+v, want the regular frame 3", f)
	}
}

func TestSubscriberKeepsFewNotes(t *testing.T) {
	r := newSubscriberRig(t)
	c := r.live(1)
	c.stalled = true
	for i := range sessionRepliesMax + 3 {
		r.tell(Answered{Session: 1, Outcome: board.PlaceOutcome{Verdict: board.VerdictAccepted, Turn: uint64(i)}})
	}
	if n := len(r.sub.sessions[1].replies); n != sessionRepliesMax || r.sub.Counters().RepliesDropped != 2 { // one is in the socket
		t.Fatalf("%d replies queued, %d dropped; want a full queue and 2", n, r.sub.Counters().RepliesDropped)
	}
	c.stalled = false
	r.tell(SubscriberTick{})
	got := c.take(t)
	if last := got[len(got)-1].(*wire.Placed); len(got) != sessionRepliesMax+1 || last.Turn != sessionRepliesMax+2 {
		t.Errorf("got %d answers ending with %+v, want only the oldest ones dropped", len(got), last)
	}
}
