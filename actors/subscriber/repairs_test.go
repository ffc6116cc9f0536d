package subscriber

import (
	"testing"

	"github.com/placed-board/placed/actors/feed"
	"github.com/placed-board/placed/actors/internal/coretest"
	"github.com/placed-board/placed/wire"
)

// Clients repeat their requests while the feed is slow. If each reached the feed, it would never catch up.
func TestRepairsWaitAndMerge(t *testing.T) {
	t.Run("in a crowd", func(t *testing.T) { checkRepairQueue(t, newCrowdFixture(t)) })
	t.Run("of few viewers", func(t *testing.T) { checkRepairQueue(t, newFixture(t)) })
}

func checkRepairQueue(t *testing.T, f *fixture) {
	for id := range wire.SessionID(3) {
		f.openViewer(id)
	}
	ask := func(id wire.SessionID, sequence uint64) Message {
		return FromClient{Session: id, Message: &wire.Repair{Chunks: []wire.ChunkAt{{Chunk: chunk0, Sequence: sequence}}}}
	}
	wantRequest := func(cause Message, id wire.SessionID, sequence uint64) {
		t.Helper()
		got := coretest.One[ToFeed](t, f.sub.Receive(f.nowMs, cause)).Message.(feed.GetRepair)
		if got.Session != id || len(got.Chunks) != 1 || got.Chunks[0].Sequence != sequence {
			t.Errorf("got %+v, want one chunk from %d for session %d", got, sequence, id)
		}
	}
	for range runningRepairsMax {
		wantRequest(ask(0, 1), 0, 1)
	}
	for _, m := range []Message{ask(1, 7), ask(2, 1), ask(1, 5), ask(1, 7), Tick{}} {
		coretest.None[ToFeed](t, f.sub.Receive(f.nowMs, m))
	}
	wantRequest(FromFeed{feed.RepairReply{Session: 0}}, 1, 5)
	f.nowMs += HeartbeatMs // the feed's answers are lost
	wantRequest(Tick{}, 2, 1)
	coretest.None[ToFeed](t, f.sub.Receive(f.nowMs, FromFeed{feed.RepairReply{Session: 2}}))
}
