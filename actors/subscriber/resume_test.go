package subscriber

import (
	"slices"
	"testing"

	"github.com/placed-board/placed/actors/feed"
	"github.com/placed-board/placed/actors/region"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/wire"
)

// placeFor makes a frame with one placement every TickMs, for some seconds.
func (f *fixture) placeFor(seconds int) {
	for range seconds * 1000 / feed.TickMs {
		f.frame(chunk0, f.feed.FrameNumber()+1, tile(1, 2))
	}
}

// comeBack opens a session whose client was up to date missedMs ago, and returns its socket after the subscription.
func (f *fixture) comeBack(id wire.SessionID, missedMs uint64) *testConn {
	c := f.open(id, "")
	c.sent = nil
	f.toSubscriber(FromClient{Session: id, Message: &wire.Subscribe{Whole: true, Resume: wire.ResumeAfter(77, missedMs)}})
	return c
}

// Without this, each viewer of a dead node would need hundreds of chunks repaired for itself alone.
func TestViewersOfAnotherNodeShareWhatTheyMissed(t *testing.T) {
	f := newFixture(t)
	f.placeFor(20)
	first, second := f.comeBack(1, 5050), f.comeBack(2, 5100)
	if len(first.sent) != 1 || len(second.sent) != 1 || &first.sent[0][0] != &second.sent[0][0] {
		t.Fatalf("%d and %d writes, want the same bytes in one write each", len(first.sent), len(second.sent))
	}
	f.placeFor(1)
	got := first.take(t)
	base := got[0].(*wire.Base)
	ageMs := int64(200-base.Tick) * feed.TickMs
	if base.Resumed || ageMs < 5050+feed.RewindMarginMs || ageMs > 6050+feed.RewindMarginMs {
		t.Errorf("the base %+v is %d ms old, want the missed time and the margin", base, ageMs)
	}
	if want := []wire.ChunkAt{{Chunk: chunk0, Sequence: base.Tick}}; !slices.Equal(base.Chunks, want) {
		t.Errorf("the base has %v, want %v", base.Chunks, want)
	}
	for i, m := range got[1:] {
		if tick := m.(*wire.Frame).Tick; tick != base.Tick+1+uint64(i) {
			t.Fatalf("frame %d after the base of tick %d has tick %d", i, base.Tick, tick)
		}
	}
	if last := base.Tick + uint64(len(got)-1); last != 210 {
		t.Errorf("the frames end at tick %d, want 210", last)
	}
	later := f.comeBack(3, 6050).take(t)
	if last := later[len(later)-1].(*wire.Frame).Tick; last != 210 {
		t.Errorf("a later viewer's frames end at tick %d, want 210", last)
	}
}

// After an outage, the last viewers of a crowd are away for minutes.
func TestRewindLastsUntilAWholeCrowdIsBack(t *testing.T) {
	f := newFixture(t)
	f.placeFor(200)
	base := f.comeBack(1, 180_000).take(t)[0].(*wire.Base)
	if ageMs := int64(f.feed.FrameNumber()-base.Tick) * feed.TickMs; ageMs < 180_000 {
		t.Errorf("the base is %d ms old, want at least the three minutes that the viewer has missed", ageMs)
	}
}

// A busy node handles a subscription long after the client has measured its absence.
func TestRewindIncludesTheTimeThatASubscriptionWaited(t *testing.T) {
	f := newFixture(t)
	f.placeFor(20)
	conn := f.open(1, "")
	conn.take(t)
	f.placeFor(10)
	f.toSubscriber(FromClient{Session: 1, Message: &wire.Subscribe{Whole: true, Resume: wire.ResumeAfter(77, 5000)}})
	base := conn.take(t)[0].(*wire.Base)
	if beforeMs := (200 - int64(base.Tick)) * feed.TickMs; beforeMs < 5000 || beforeMs > 6000+feed.RewindMarginMs {
		t.Errorf("the base is from %d ms before the client connected, want the missed time and the margin", beforeMs)
	}
}

// An operator may well change a setting just before a node dies, or before a rolling restart.
func TestRewindReachesBackBeyondNewSettings(t *testing.T) {
	f := newFixture(t)
	f.placeFor(20)
	f.change(func(s *board.Settings) { s.Announcement = "One node restarts now" })
	f.placeFor(1)
	got := f.comeBack(1, 5000).take(t)
	base, frames := got[0].(*wire.Base), uint64(len(got)-1)
	if base.Tick > 210-5000/feed.TickMs || base.Tick+frames != 210 {
		t.Errorf("got the base of tick %d and %d frames, want at least 5 s of frames, up to tick 210", base.Tick, frames)
	}
}

func TestReturningViewerGetsTheNewestBase(t *testing.T) {
	for name, c := range map[string]struct {
		missedMs uint64
		before   func(*fixture)
	}{
		"from before the node's start": {30_000, func(*fixture) {}},
		"from before the ring":         {feed.RingAgeMsMax, func(f *fixture) { f.placeFor(feed.RingAgeMsMax / 1000) }},
		"after an absurd time":         {1 << 63, func(*fixture) {}},
		"from before a new size": {5000, func(f *fixture) {
			f.change(func(s *board.Settings) { s.Width = 60 })
			f.placeFor(1)
		}},
		"after too many bytes": {5000, func(f *fixture) {
			const imageBytes = board.ChunkTiles / 2 // four bits for each tile
			for i := range uint64(feed.RewindBytesMax/imageBytes + 1) {
				image := region.ChunkImage{Chunk: chunk1, Sequence: (i + 1) * board.ChunkTiles, Tiles: &board.Tiles{1: 2}}
				f.toFeed(feed.BlockImages{Block: chunk1.Block(), Chunks: []region.ChunkImage{image}})
				f.toFeed(feed.Tick{})
			}
		}},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t)
			f.placeFor(20)
			c.before(f)
			base := onlyMessage[*wire.Base](t, f.comeBack(1, c.missedMs).take(t))
			if base.Tick != f.feed.FrameNumber() || base.Resumed {
				t.Errorf("got %+v, want the base of tick %d", base, f.feed.FrameNumber())
			}
		})
	}
}
