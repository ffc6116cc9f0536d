package subscriber

import (
	"slices"
	"testing"

	"github.com/placed-board/placed/actors/feed"
	"github.com/placed-board/placed/actors/internal/coretest"
	"github.com/placed-board/placed/actors/user"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/player"
	"github.com/placed-board/placed/wire"
)

func TestSubscriberOpens(t *testing.T) {
	f := newFixture(t)
	f.frame(chunk0, 1, tile(1, 1))
	c := &testConn{}
	shard := f.toSubscriber(SessionOpened{Session: 3, Conn: c, Person: player.Session{User: alice, Name: board.Name(alice)}})
	if m, ok := shard[0].Message.(user.RegisterSession); len(shard) != 1 || !ok || m.Session != (user.SessionRef{Node: coretest.NodeA.Address, Session: 3}) {
		t.Fatalf("got %+v, want a registration of session 3", shard)
	}
	h := onlyMessage[*wire.Hello](t, c.take(t))
	if h.Epoch != 77 || h.Incarnation != 88 || h.Tick != 1 || h.User != alice || h.Known || h.Settings.Width != 120 || h.HeartbeatMs != HeartbeatMs {
		t.Fatalf("got %+v, want alice's Hello at tick 1", h)
	}
	f.frame(chunk0, 2, tile(2, 1))
	coretest.None[wire.ServerMessage](t, c.take(t))
	f.toSubscriber(FromClient{Session: 3, Message: &wire.Subscribe{Whole: true}})
	if b := onlyMessage[*wire.Base](t, c.take(t)); b.Tick != 2 || b.Resumed || !slices.Equal(b.Chunks, []wire.ChunkAt{{Chunk: chunk0, Sequence: 2}}) {
		t.Fatalf("got %+v, want a base with chunk 0 at sequence 2", b)
	}
	f.frame(chunk1, 1, tile(2, 1))
	if frame := onlyMessage[*wire.Frame](t, c.take(t)); frame.Tick != 3 || frame.Repair || frame.Sections[0].Chunk != chunk1 {
		t.Fatalf("got %+v, want frame 3 with chunk 1", frame)
	}
	f.toSubscriber(StatusChanged{Session: 3, Status: board.UserStatus{User: alice, Turn: 4, WaitMs: 5}})
	if m := onlyMessage[*wire.Me](t, c.take(t)); m.Turn != 4 || m.WaitMs != 5 {
		t.Fatalf("got %+v, want turn 4 and a wait of 5 ms", m)
	}
	shard = f.toSubscriber(SessionClosed{Session: 3})
	if _, ok := shard[0].Message.(user.ForgetSession); !ok || len(f.sub.order) != 0 {
		t.Errorf("got %+v, want ForgetSession and no session left", shard)
	}
	f.toSubscriber(SessionClosed{Session: 3})
	f.frame(chunk1, 2, tile(2, 2))
}

// A refusal carries the tile's current colour. The subscriber asks the feed only once, even if it gets no colour.
func TestSubscriberAnswers(t *testing.T) {
	f := newFixture(t)
	f.frame(chunk0, 1, tile(1, 9))
	c := f.openViewer(1)
	refused := board.PlaceOutcome{Verdict: board.VerdictRefused, Code: board.CodeFrozen, At: chunk0.Point(1)}
	f.toSubscriber(Answered{Session: 1, Outcome: refused})
	if p := onlyMessage[*wire.Placed](t, c.take(t)); !p.TrueColour || p.Colour != 9 {
		t.Fatalf("got %+v, want the current colour 9", p)
	}
	tiny := coretest.Rules(nil, func(s *board.Settings) { s.Width, s.Height = 1, 1 })
	f.feed = feed.New(77, 88, 0, tiny) // the feed knows other settings already
	refused.At = chunk1.Point(1)
	f.toSubscriber(Answered{Session: 1, Outcome: refused})
	if p := onlyMessage[*wire.Placed](t, c.take(t)); p.TrueColour {
		t.Fatalf("got %+v, want no colour for a tile off the board", p)
	}
	f.toSubscriber(Answered{Session: 99, Outcome: refused}) // a closed session
}

func TestSubscriberResumes(t *testing.T) {
	resume := func(tick uint64) *wire.Subscribe {
		return &wire.Subscribe{Whole: true, Resume: &wire.Resume{Epoch: 77, Incarnation: 88, Tick: tick}}
	}
	f := newFixture(t)
	for i := range 4 {
		f.frame(chunk0, uint64(i+1), tile(i, 1))
	}
	c := f.open(1, "")
	c.take(t)
	f.toSubscriber(FromClient{Session: 1, Message: resume(2)})
	got := c.take(t)
	if b, ok := got[len(got)-1].(*wire.Base); !ok || len(got) != 3 || !b.Resumed || b.Tick != 4 || got[0].(*wire.Frame).Tick != 3 {
		t.Fatalf("got %+v, want frames 3 and 4 and a resumed base", got)
	}
	for name, m := range map[string]*wire.Subscribe{
		"another incarnation":     {Whole: true, Resume: &wire.Resume{Epoch: 77, Incarnation: 89, Tick: 2}},
		"another epoch":           {Whole: true, Resume: &wire.Resume{Epoch: 78, Incarnation: 88, Tick: 2}},
		"a time in another epoch": {Whole: true, Resume: wire.ResumeAfter(78, 0)},
		"a future tick":           resume(9),
	} {
		f.toSubscriber(FromClient{Session: 1, Message: m})
		if b := onlyMessage[*wire.Base](t, c.take(t)); b.Resumed {
			t.Errorf("%s: got %+v, want a fresh base", name, b)
		}
	}
	c.stalled = true // the socket fills up during the resume
	f.toSubscriber(FromClient{Session: 1, Message: resume(1)})
	c.stalled = false
	f.toSubscriber(Tick{})
	got = c.take(t)
	if b, ok := got[len(got)-1].(*wire.Base); !ok || len(got) != 2 || b.Resumed || b.Chunks[0].Sequence != 4 {
		t.Fatalf("got %+v, want one frame and a fresh base", got)
	}
	f.feedDown = true // the feed has lost the request
	f.toSubscriber(FromClient{Session: 1, Message: resume(1)})
	f.nowMs += feedTimeoutMs
	f.toSubscriber(Tick{})
	if b := onlyMessage[*wire.Base](t, c.take(t)); b.Resumed {
		t.Errorf("got %+v, want a fresh base after the timeout", b)
	}
}

// Clients count the answers to their subscriptions: each gets one, also when the next one comes before the socket or the feed is free.
func TestSubscriberAnswersEachSubscribe(t *testing.T) {
	f := newFixture(t)
	c := f.openViewer(1)
	bases := func(what string, want int) {
		t.Helper()
		got := 0
		for _, m := range c.take(t) {
			if b, ok := m.(*wire.Base); ok {
				got++
				if len(b.Chunks) != 1 || b.Chunks[0].Sequence != f.feed.Counts()[0].Placements {
					t.Errorf("%s: got %+v, want the current sequence", what, b)
				}
			}
		}
		if got != want {
			t.Errorf("%s: %d answers to %d subscriptions", what, got, want)
		}
	}
	subscribe := FromClient{Session: 1, Message: &wire.Subscribe{Whole: true}}
	c.stalled = true
	f.frame(chunk0, 1, tile(1, 1))
	f.toSubscriber(subscribe)
	f.toSubscriber(subscribe)
	c.stalled = false
	f.toSubscriber(Tick{})
	bases("a full socket", 2)
	f.toSubscriber(subscribe)
	bases("a free socket", 1)
	f.feedDown = true
	f.toSubscriber(FromClient{Session: 1, Message: &wire.Subscribe{Whole: true, Resume: &wire.Resume{Epoch: 77, Incarnation: 88, Tick: 1}}})
	f.toSubscriber(subscribe)
	bases("an unfinished resume", 2)
	c.stalled = true
	for range 3 * sessionRepliesMax {
		f.toSubscriber(subscribe)
	}
	c.stalled = false
	f.toSubscriber(Tick{})
	bases("above the limit", 1+sessionRepliesMax) // the first one filled the socket
}

// A session of some chunks gets its part of a frame, and hashes of its part.
func TestSubscriberSendsParts(t *testing.T) {
	f := newFixture(t)
	c := f.open(1, "")
	c.take(t)
	f.toSubscriber(FromClient{Session: 1, Message: &wire.Subscribe{Chunks: wire.ChunkRect{Col: 1, Row: 0, Cols: 1, Rows: 3}}})
	onlyMessage[*wire.Base](t, c.take(t))
	f.frame(chunk0, 1, tile(1, 1))
	coretest.None[wire.ServerMessage](t, c.take(t))
	f.publish(chunk0, 2, tile(1, 2))
	f.frame(chunk1, 1, tile(1, 3))
	if frame := onlyMessage[*wire.Frame](t, c.take(t)); len(frame.Sections) != 1 || frame.Sections[0].Chunk != chunk1 {
		t.Fatalf("got %+v, want a frame with only chunk 1", frame)
	}
	f.nowMs += HeartbeatMs
	f.toSubscriber(Tick{Online: 4})
	want := board.Hashes{Tiles: board.TileHash(chunk1.Point(1), 3), Sequences: board.SequenceHash(chunk1, 1)}
	if h := onlyMessage[*wire.Heartbeat](t, c.take(t)); h.Hashes != want || h.Online != 4 || h.Tick != 2 {
		t.Fatalf("heartbeat %+v, want %+v", h, want)
	}
	f.toSubscriber(FromClient{Session: 1, Message: &wire.Repair{Chunks: []wire.ChunkAt{{Chunk: chunk0}, {Chunk: chunk1}}}})
	if frame := onlyMessage[*wire.Frame](t, c.take(t)); !frame.Repair || len(frame.Sections) != 1 || frame.Sections[0].Chunk != chunk1 {
		t.Fatalf("got %+v, want a repair of only chunk 1", frame)
	}
	f.toSubscriber(FromClient{Session: 1, Message: &wire.GetHashes{Chunks: wire.ChunkRect{Cols: 3, Rows: 3}}})
	if h := onlyMessage[*wire.ChunkHashes](t, c.take(t)); len(h.Chunks) != 2 || h.Chunks[0].Chunk != chunk0 || h.Chunks[0].Sequence != 2 || h.Chunks[1].Tiles != want.Tiles {
		t.Fatalf("got %+v, want the hashes of chunks 0 and 1", h)
	}
	f.toSubscriber(FromClient{Session: 1, Message: &wire.Subscribe{Chunks: wire.ChunkRect{Cols: 200, Rows: 200}}})
	if n := onlyMessage[*wire.Notice](t, c.take(t)); n.Code != board.CodeBadMessage {
		t.Errorf("got %+v, want CodeBadMessage", n)
	}
}

// A session that got the base of an earlier tick, or of another subscription, would apply later frames at the wrong sequences.
func TestSubscriberSharesOnlyACurrentBase(t *testing.T) {
	f := newFixture(t)
	var id wire.SessionID
	want := func(chunks int, subscribe wire.Subscribe) {
		t.Helper()
		id++
		c := f.open(id, "")
		c.take(t)
		f.toSubscriber(FromClient{Session: id, Message: &subscribe})
		if base := onlyMessage[*wire.Base](t, c.take(t)); len(base.Chunks) != chunks {
			t.Errorf("base %+v, want %d chunks", base, chunks)
		}
	}
	whole, corner := wire.Subscribe{Whole: true}, wire.Subscribe{Chunks: wire.ChunkRect{Cols: 1, Rows: 1}}
	want(0, whole)
	f.frame(farChunk, 1, tile(1, 3))
	want(0, corner)
	want(1, whole)
	want(0, corner)
	f.change(func(s *board.Settings) { s.Width, s.Height = board.ChunkSize, board.ChunkSize })
	want(0, whole)
}

func TestSubscriberHeartbeats(t *testing.T) {
	f := newFixture(t)
	a, b := f.openViewer(1), f.openViewer(2)
	f.frame(farChunk, 1, tile(1, 3))
	f.nowMs += HeartbeatMs - 2*feed.TickMs
	f.toSubscriber(Tick{})
	if len(a.take(t)) != 1 {
		t.Fatal("want only the frame before HeartbeatMs")
	}
	b.take(t)
	b.stalled = true
	f.frame(farChunk, 2, tile(1, 4))
	f.frame(farChunk, 3, tile(1, 5))
	f.toSubscriber(Tick{})
	got := a.take(t)
	h, ok := got[len(got)-1].(*wire.Heartbeat)
	if want := (board.Hashes{Tiles: board.TileHash(farChunk.Point(1), 5), Sequences: board.SequenceHash(farChunk, 3)}); !ok || h.Hashes != want {
		t.Fatalf("got %+v, want a heartbeat with %+v", got, want)
	}
	b.stalled, f.feedDown = false, true // its socket takes bytes again; the feed has not answered yet
	f.nowMs += HeartbeatMs
	f.toSubscriber(Tick{})
	if frame := onlyMessage[*wire.Frame](t, b.take(t)); frame.Tick != 2 {
		t.Fatalf("the lagging session got %+v, want only frame 2", frame)
	}
	a.take(t)
	f.nowMs -= 3_600_000 // the wall clock jumps back
	f.toSubscriber(Tick{})
	onlyMessage[*wire.Heartbeat](t, a.take(t))
}

// New settings reach every session once, in order with the frames. Chunks that they add to the board are sent as a repair.
func TestSubscriberSettings(t *testing.T) {
	f := newFixture(t)
	f.frame(chunk0, 1, tile(1, 1))
	f.frame(farChunk, 1, tile(1, 1))
	c, slow := f.openViewer(1), f.openViewer(2)
	f.change(func(s *board.Settings) { s.Width = 50 })
	if m := onlyMessage[*wire.SettingsChanged](t, c.take(t)); m.Settings.Width != 50 || m.Tick != 2 {
		t.Fatalf("got %+v, want width 50 at tick 2", m)
	}
	slow.take(t)
	if len(slices.Collect(f.sub.table.All())) != 1 {
		t.Fatalf("table %+v, want one chunk", f.sub.table)
	}
	slow.stalled = true
	f.frame(chunk0, 2, tile(2, 1)) // the socket keeps it
	f.change(func(s *board.Settings) { s.Width = 120 })
	f.change(func(s *board.Settings) { s.Announcement = "hello" })
	got := c.take(t)
	if len(got) != 4 {
		t.Fatalf("got %+v, want 4 messages", got)
	}
	if frame := got[2].(*wire.Frame); !frame.Repair || frame.Sections[0].Chunk != farChunk || frame.Sections[0].Sequence != 0 {
		t.Fatalf("got %+v, want a repair of the added chunk", frame)
	}
	slow.stalled = false
	f.toSubscriber(Tick{})
	got = slow.take(t)
	if len(got) != 3 {
		t.Fatalf("got %+v, want 3 messages", got)
	}
	if s, ok := got[1].(*wire.SettingsChanged); !ok || s.Settings.Announcement != "hello" {
		t.Fatalf("got %+v, want the newest settings", got[1])
	}
	if frame := got[2].(*wire.Frame); !frame.Repair || len(frame.Sections) != 1 || frame.Sections[0].Chunk != farChunk {
		t.Errorf("got %+v, want a repair of the added chunk", frame)
	}
}

// A new subscriber may know newer settings than the feed. A base of the feed's larger board would list chunks that the client drops, and that
// nothing would send again when the board grows.
func TestSubscriberStartsAheadOfTheFeed(t *testing.T) {
	f := newFixture(t)
	f.frame(board.NewChunkID(3, 3), 1, tile(1, 1))
	smaller := coretest.Rules(f.rules, func(s *board.Settings) { s.Width = 10 })
	f.sub = New(0, coretest.NodeA, NodeHello{Epoch: 77, Incarnation: 88}, smaller, PaceAboveViewers)
	c := f.openViewer(1)
	f.toFeed(feed.GetSequences{})
	coretest.None[wire.ServerMessage](t, c.take(t))
	f.toFeed(feed.SettingsChanged{Rules: smaller})
	f.toFeed(feed.Tick{})
	f.toSubscriber(Tick{})
	if b := coretest.One[*wire.Base](t, c.take(t)); len(b.Chunks) != 0 {
		t.Errorf("got %+v, want a base without chunks", b)
	}
}

// A client that was greeted with a smaller board has dropped some chunks. If it resumed, and the board grew again
// before the feed had published the smaller one, nothing would tell the client of those chunks.
func TestNoResumeWithSettingsAheadOfTheFeed(t *testing.T) {
	for name, c := range map[string]struct{ newSubscriber, feedKnows bool }{
		"at the new subscriber, before the feed knows the settings": {newSubscriber: true},
		"at another subscriber, before the feed publishes them":     {feedKnows: true},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t)
			f.frame(farChunk, 1, tile(1, 1))
			smaller := coretest.Rules(f.rules, func(s *board.Settings) { s.Width = 10 })
			if c.newSubscriber {
				f.sub = New(0, coretest.NodeA, NodeHello{Epoch: 77, Incarnation: 88}, smaller, PaceAboveViewers)
			}
			if c.feedKnows {
				f.toFeed(feed.SettingsChanged{Rules: smaller})
			}
			conn := f.open(1, "")
			resume := &wire.Resume{Epoch: 77, Incarnation: 88}
			f.toSubscriber(FromClient{Session: 1, Message: &wire.Subscribe{Whole: true, Resume: resume}})

			f.rules = smaller
			f.change(func(s *board.Settings) { s.Width = 120 })
			f.toSubscriber(Tick{})
			b := coretest.One[*wire.Base](t, conn.take(t))
			if b.Resumed || !slices.Equal(b.Chunks, []wire.ChunkAt{{Chunk: farChunk, Sequence: 1}}) {
				t.Errorf("got %+v, want a fresh base with the far chunk", b)
			}
		})
	}
}

// A subscriber that starts late gets the sequence of every chunk from the feed.
func TestSubscriberStartsLate(t *testing.T) {
	f := newFixture(t)
	f.frame(chunk0, 1, tile(1, 1))
	f.change(func(s *board.Settings) { s.Announcement = "hello" })
	f.sub = New(0, coretest.NodeA, NodeHello{Epoch: 77, Incarnation: 88}, f.rules, PaceAboveViewers)
	c := f.open(1, "")
	onlyMessage[*wire.Hello](t, c.take(t))
	f.feedDown = true
	f.toSubscriber(FromClient{Session: 1, Message: &wire.Subscribe{Whole: true}})
	f.toSubscriber(Tick{})
	f.nowMs += feedTimeoutMs - 1
	f.toSubscriber(Tick{})
	coretest.None[wire.ServerMessage](t, c.take(t))
	f.feedDown = false
	f.nowMs++
	f.toSubscriber(Tick{}) // asks again
	if b := onlyMessage[*wire.Base](t, c.take(t)); len(b.Chunks) != 1 || b.Tick != 1 {
		t.Errorf("got %+v, want a base with one chunk at tick 1", b)
	}
	d := f.open(2, "")
	if h := onlyMessage[*wire.Hello](t, d.take(t)); h.Settings.Announcement != "hello" || h.Tick != 1 {
		t.Errorf("got %+v, want the newest settings at tick 1", h)
	}
	f.nowMs += HeartbeatMs
	f.toSubscriber(Tick{})
	if h := onlyMessage[*wire.Heartbeat](t, c.take(t)); h.Hashes != f.feed.Hashes() {
		t.Errorf("got %+v, want the feed's hashes", h)
	}
}
