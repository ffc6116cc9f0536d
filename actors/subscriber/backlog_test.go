package subscriber

import (
	"bytes"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/placed-board/placed/actors/internal/coretest"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/wire"
)

func newCrowdFixture(t *testing.T) *fixture {
	f := newFixture(t)
	f.sub.paceAboveViewers = 0
	return f
}

func TestCrowdGetsFramesAndHeartbeatInOneWrite(t *testing.T) {
	f := newCrowdFixture(t)
	c := f.openViewer(1)
	f.frame(chunk0, 1, tile(1, 1))
	f.frame(chunk0, 2, tile(2, 1))
	if len(c.sent) != 0 {
		t.Fatal("the subscriber wrote without a permit")
	}
	f.nowMs += HeartbeatMs / 2
	f.toSubscriber(WritePermitGranted{})
	f.nowMs += HeartbeatMs / 2
	f.toSubscriber(Tick{})
	if len(c.sent) != 1 || c.sent[0].Count() != 3 {
		t.Fatalf("want one write with three messages, got %x", c.sent)
	}
	if heartbeat := onlyMessage[*wire.Heartbeat](t, c.take(t)[2:]); heartbeat.Tick != 2 {
		t.Errorf("the heartbeat has tick %d, want 2", heartbeat.Tick)
	}
}

func TestBacklogIsBounded(t *testing.T) {
	f := newCrowdFixture(t)
	c := f.openViewer(1)
	for i := range uint64(backlogMax) {
		f.frame(chunk0, i+1, tile(1, 1))
	}
	if got := len(coretest.Only[*wire.Frame](c.take(t))); got != backlogMax {
		t.Errorf("got %d frames without a permit, want %d", got, backlogMax)
	}
}

// A repair or a base that overtook a frame would put tiles on a client's board twice.
func TestBacklogKeepsTheOrderOfMessages(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		steps := rapid.SliceOfN(rapid.IntRange(0, 99), 20, 45).Draw(rt, "steps") // too few for a heartbeat
		play := func(f *fixture) []*testConn {
			conns, sequence := []*testConn{f.openViewer(0)}, uint64(0)
			for _, step := range steps {
				id := wire.SessionID(step / 10 % len(conns))
				send := func(m wire.ClientMessage) { f.toSubscriber(FromClient{Session: id, Message: m}) }
				switch step % 10 {
				case 0:
					f.toSubscriber(WritePermitGranted{})
				case 1:
					conns = append(conns, f.openViewer(wire.SessionID(len(conns))))
				case 2:
					send(&wire.Repair{Chunks: []wire.ChunkAt{{Chunk: chunk0}}})
				case 3:
					send(&wire.Subscribe{Chunks: wire.ChunkRect{Col: step / 50, Cols: 1, Rows: 1}})
				case 4:
					send(&wire.Subscribe{Whole: true, Resume: &wire.Resume{Epoch: 77, Incarnation: 88, Tick: sequence / 2}})
				case 5:
					f.toSubscriber(Answered{Session: id, Outcome: board.PlaceOutcome{Verdict: board.VerdictRefused, Code: board.CodeCooldown}})
				case 6:
					f.change(func(s *board.Settings) { s.CooldownMs++ })
				default:
					sequence++
					f.frame(chunk0, sequence, tile(1, 1))
				}
			}
			f.toSubscriber(WritePermitGranted{})
			return conns
		}
		want, got := play(newFixture(t)), play(newCrowdFixture(t))
		for i := range want {
			if !bytes.Equal(slices.Concat(got[i].sent...), slices.Concat(want[i].sent...)) {
				rt.Fatalf("session %d got %x in a crowd, and %x without one", i, got[i].sent, want[i].sent)
			}
		}
	})
}

// If a partial write caused a repair, the feed would make one for every session of a crowd, round after round.
func TestALargeWriteCausesNoRepair(t *testing.T) {
	f := newCrowdFixture(t)
	c := f.openViewer(1)
	f.feedDown, c.stalled = true, true
	f.frame(chunk0, 1, tile(1, 1))
	f.toSubscriber(WritePermitGranted{})
	f.frame(chunk0, 2, tile(2, 1))
	c.stalled = false
	f.toSubscriber(Tick{})
	if frames := coretest.Only[*wire.Frame](c.take(t)); len(frames) != 2 {
		t.Errorf("got %d of 2 frames without the feed's help", len(frames))
	}
}

func TestOnlyViewersMakeACrowd(t *testing.T) {
	f := newFixture(t)
	f.sub.paceAboveViewers = 1
	c := f.openViewer(1)
	f.open(2, "")
	f.openViewer(3)
	f.toSubscriber(SessionClosed{Session: 3})
	f.frame(chunk0, 1, tile(1, 1))
	onlyMessage[*wire.Frame](t, c.take(t))
}

// A write costs the same at any size, so three writes for new settings would triple the length of a round.
func TestCrowdGetsFramesAndSettingsInOneWrite(t *testing.T) {
	f := newCrowdFixture(t)
	viewer, idle := f.openViewer(1), f.open(2, "")
	idle.sent = nil
	f.frame(chunk0, 1, tile(1, 1))
	f.change(func(s *board.Settings) { s.Announcement = "Last call" })
	f.frame(chunk0, 2, tile(2, 1))
	f.toSubscriber(WritePermitGranted{})
	writes, got := len(viewer.sent), viewer.take(t)
	if writes != 1 || len(got) != 3 || got[1].(*wire.SettingsChanged).Tick != 1 {
		t.Errorf("%d writes with %+v, want one with a frame, the settings and a frame", writes, got)
	}
	onlyMessage[*wire.SettingsChanged](t, idle.take(t))
}
