package subscriber

import (
	"testing"

	"github.com/placed-board/placed/actors/feed"
	"github.com/placed-board/placed/actors/internal/coretest"
	"github.com/placed-board/placed/wire"
)

// A write without a permit takes processor time from placements, just when the machine has none to spare.
func TestSlowRoundsCauseNoWriteWithoutAPermit(t *testing.T) {
	f := newCrowdFixture(t)
	whole, part := f.openViewer(1), f.openViewer(2)
	f.toSubscriber(FromClient{Session: 2, Message: &wire.Subscribe{Chunks: wire.ChunkRect{Cols: 1, Rows: 1}}})
	part.take(t)
	sequence := uint64(0)
	for round := range 5 {
		for range feed.FramesPerWrite {
			f.nowMs += feed.RoundMsMax/feed.FramesPerWrite - feed.TickMs
			sequence++
			f.frame(chunk0, sequence, tile(1, 1))
			f.toSubscriber(Tick{})
		}
		f.toSubscriber(WritePermitGranted{})
		for _, c := range []*testConn{whole, part} {
			if len(c.sent) != 1 || c.sent[0].Count() != feed.FramesPerWrite+1 {
				t.Fatalf("round %d: want one write with all frames and a heartbeat, got %x", round, c.sent)
			}
			c.take(t)
		}
	}
}

// On a board without changes, only heartbeats keep the pages of a crowd from reconnecting.
func TestHeartbeatOfACrowdWaitsForAPermit(t *testing.T) {
	f := newCrowdFixture(t)
	c := f.openViewer(1)
	f.nowMs += HeartbeatMs
	if asked := coretest.Only[RequestWritePermit](f.sub.Receive(f.nowMs, Tick{})); len(asked) != 1 || len(c.sent) != 0 {
		t.Fatalf("%d requests for a permit and %d writes, want only one request", len(asked), len(c.sent))
	}
	f.toSubscriber(WritePermitGranted{})
	onlyMessage[*wire.Heartbeat](t, c.take(t))

	f.nowMs += heartbeatMsMax - 1
	if f.toSubscriber(Tick{}); len(c.sent) != 0 {
		t.Fatal("the subscriber wrote without a permit")
	}
	f.nowMs++
	f.toSubscriber(Tick{})
	onlyMessage[*wire.Heartbeat](t, c.take(t))
}

// Otherwise each tick would visit every session that has ever lagged or registered.
func TestSettledSessionsLeaveTheTicks(t *testing.T) {
	f := newFixture(t)
	f.open(1, alice)
	slow := f.openViewer(2)
	f.openViewer(3).stalled, slow.stalled = true, true
	f.frame(chunk0, 1, tile(1, 1))
	if f.toSubscriber(Tick{}); len(f.sub.unsettled) != 3 || f.sub.Lagging() != 2 {
		t.Fatalf("%d sessions are unsettled and %d lag, want 3 and 2", len(f.sub.unsettled), f.sub.Lagging())
	}
	f.toSubscriber(StatusChanged{Session: 1})
	f.toSubscriber(SessionClosed{Session: 3})
	slow.stalled = false
	f.toSubscriber(Tick{})
	if f.toSubscriber(Tick{}); len(f.sub.unsettled) > 0 {
		t.Errorf("%d sessions are still unsettled", len(f.sub.unsettled))
	}
}
