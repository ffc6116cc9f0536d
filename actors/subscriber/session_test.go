package subscriber

import (
	"testing"

	"github.com/placed-board/placed/actors/feed"
	"github.com/placed-board/placed/actors/internal/coretest"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/wire"
)

// A session whose socket is full keeps no queue: one repair brings it up to date, and nobody else waits for it.
func TestSubscriberLagging(t *testing.T) {
	f := newFixture(t)
	slow, fast := f.openViewer(1), f.openViewer(2)
	slow.stalled = true
	for i := range 5 {
		f.frame(chunk0, uint64(i+1), tile(i, 1))
	}
	f.frame(chunk1, 1, tile(1, 1))
	if got := fast.take(t); len(got) != 6 {
		t.Fatalf("the fast session got %d frames, want 6", len(got))
	}
	if len(slow.sent) != 0 || f.sub.Lagging() != 1 || f.sub.Counters().Lags != 1 {
		t.Fatalf("%d sent, %d lagging; want 0 and 1", len(slow.sent), f.sub.Lagging())
	}
	f.nowMs += HeartbeatMs
	f.toSubscriber(Tick{})
	slow.stalled = false
	f.toSubscriber(Tick{})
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
	if f.sub.Lagging() != 0 || f.sub.Counters().Recoveries != 1 {
		t.Errorf("%d sessions lag, want none after one recovery", f.sub.Lagging())
	}
	f.frame(chunk0, 6, tile(9, 1))
	if frame := onlyMessage[*wire.Frame](t, slow.take(t)); frame.Repair || frame.Tick != 7 {
		t.Errorf("got %+v, want the regular frame 7", frame)
	}
}

// Chunks that a lagging client requests are added to its next repair. The reply to an older request does not end the lag.
func TestSubscriberMatchesRepairsToRequests(t *testing.T) {
	f := newFixture(t)
	c := f.openViewer(1)
	f.frame(chunk0, 1, tile(1, 1))
	c.stalled = true
	f.frame(chunk0, 2, tile(2, 1))
	f.frame(chunk0, 3, tile(3, 1))
	c.stalled, f.feedDown = false, true
	f.toSubscriber(Tick{}) // asks the feed, which is busy
	f.feedDown = false
	c.take(t)
	sess := f.sub.sessions[1]
	repairID := sess.repairID
	f.toSubscriber(FromClient{Session: 1, Message: &wire.Repair{Chunks: []wire.ChunkAt{{Chunk: chunk0, Sequence: 1}, {Chunk: chunk1}}}})
	f.toSubscriber(FromFeed{feed.RepairReply{Session: 1, RepairID: repairID + 1000, Chunks: []wire.ChunkAt{{Chunk: chunk0, Sequence: 2}}}})
	if got := c.take(t); len(got) != 0 || !sess.lagging || len(sess.missed) != 2 || sess.repairID != repairID {
		t.Fatalf("got %+v, lagging %v, missed %v; want the stale reply ignored", got, sess.lagging, sess.missed)
	}
	f.toSubscriber(Tick{})
	coretest.None[wire.ServerMessage](t, c.take(t))
	f.toFeed(feed.GetRepair{Session: 1, RepairID: repairID, Chunks: []wire.ChunkAt{{Chunk: chunk0, Sequence: 2}}}) // the first request arrives late
	got := c.take(t)
	if len(got) != 2 || sess.lagging {
		t.Fatalf("got %+v, lagging %v; want 2 repairs and no lag", got, sess.lagging)
	}
	for i, begin := range []uint64{2, 1} {
		if frame := got[i].(*wire.Frame); !frame.Repair || len(frame.Sections) != 1 || frame.Sections[0].Sequence != begin || len(frame.Sections[0].Tiles) != 3-int(begin) {
			t.Errorf("got %+v, want a repair from sequence %d", frame, begin)
		}
	}

	c.stalled = true
	f.frame(chunk0, 4, tile(2, 1))
	f.frame(chunk0, 5, tile(3, 1))
	c.stalled, f.feedDown = false, true
	f.toSubscriber(Tick{})
	c.take(t)
	f.feedDown = false
	f.nowMs += feedTimeoutMs
	f.toSubscriber(Tick{}) // the feed has lost the request
	if frame := onlyMessage[*wire.Frame](t, c.take(t)); frame.Sections[0].Sequence != 4 || sess.lagging {
		t.Errorf("got %+v, want a repair from sequence 4", frame)
	}

	c.stalled = true
	f.frame(chunk0, 6, tile(2, 1))
	f.frame(chunk0, 7, tile(3, 1))
	c.stalled, f.feedDown = false, true
	f.toSubscriber(Tick{})
	f.feedDown = false
	c.take(t)
	f.toFeed(feed.GetRepair{Session: 1, Chunks: []wire.ChunkAt{{Chunk: chunk0, Sequence: 3}}}) // the client asked before the lag
	f.toFeed(feed.GetRepair{Session: 1, RepairID: sess.repairID, Chunks: []wire.ChunkAt{{Chunk: chunk0, Sequence: 6}}})
	if got := c.take(t); len(got) != 2 || got[1].(*wire.Frame).Sections[0].Sequence != 3 || sess.lagging {
		t.Fatalf("got %+v, want a second repair from sequence 3", got)
	}

	c.stalled = true
	f.toSubscriber(StatusChanged{Session: 1}) // the socket keeps it
	f.toFeed(feed.GetRepair{Session: 1, Chunks: []wire.ChunkAt{{Chunk: chunk0, Sequence: 2}}})
	c.stalled = false
	f.toSubscriber(Tick{})
	if got := c.take(t); len(got) != 2 || got[1].(*wire.Frame).Sections[0].Sequence != 2 {
		t.Errorf("got %+v, want the status and a repair from sequence 2", got)
	}
}

// The base that a session waits for is not lost among its answers.
func TestSubscriberNeverDropsTheBase(t *testing.T) {
	f := newFixture(t)
	f.frame(chunk0, 1, tile(1, 1))
	c := f.open(1, "")
	c.take(t)
	c.stalled = true
	for i := range sessionRepliesMax + 5 {
		if i == 2 {
			f.toSubscriber(FromClient{Session: 1, Message: &wire.Subscribe{Whole: true}})
		}
		f.toSubscriber(StatusChanged{Session: 1, Status: board.UserStatus{Turn: 1}})
	}
	f.frame(chunk0, 2, tile(1, 2))
	c.stalled = false
	f.toSubscriber(Tick{})
	got := c.take(t)
	if b, ok := got[1].(*wire.Base); !ok || b.Tick != 2 || b.Chunks[0].Sequence != 2 || len(got) != sessionRepliesMax+2 {
		t.Fatalf("got %+v, want the base of tick 2 before the queued replies", got)
	}
	f.frame(chunk0, 3, tile(1, 3))
	if frame := onlyMessage[*wire.Frame](t, c.take(t)); frame.Repair || frame.Tick != 3 {
		t.Errorf("got %+v, want the regular frame 3", frame)
	}
}

func TestSubscriberLimitsQueuedReplies(t *testing.T) {
	f := newFixture(t)
	c := f.openViewer(1)
	c.stalled = true
	for i := range sessionRepliesMax + 3 {
		f.toSubscriber(Answered{Session: 1, Outcome: board.PlaceOutcome{Verdict: board.VerdictAccepted, Turn: uint64(i)}})
	}
	if n := len(f.sub.sessions[1].replies); n != sessionRepliesMax || f.sub.Counters().RepliesDropped != 2 { // one is in the socket
		t.Fatalf("%d replies queued, %d dropped; want a full queue and 2", n, f.sub.Counters().RepliesDropped)
	}
	c.stalled = false
	f.toSubscriber(Tick{})
	got := c.take(t)
	if last := got[len(got)-1].(*wire.Placed); len(got) != sessionRepliesMax+1 || last.Turn != sessionRepliesMax+2 {
		t.Errorf("got %d answers ending with %+v, want only the oldest ones dropped", len(got), last)
	}
}
