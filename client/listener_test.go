package client

import (
	"math/rand/v2"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/wire"
)

// TestListenerMissesNothing: a session without a mirror receives every placement once, even across a reconnect.
func TestListenerMissesNothing(t *testing.T) {
	for name, c := range map[string]struct {
		options Options
		restart bool
		resumes uint64
	}{
		"lost connection":            {Options{Whole: true}, false, 1},
		"restarted node":             {Options{Whole: true}, true, 0},
		"lost connection, one chunk": {Options{Chunks: wire.ChunkRect{Cols: 1, Rows: 1}}, false, 1},
	} {
		t.Run(name, func(t *testing.T) {
			withNode(t, func(t *testing.T, n *fakeNode) {
				n.tick(3, n.onePerChunk()...) // before the session starts
				var received []board.Colour
				o := c.options
				o.Hooks.OnSection = func(_ FrameInfo, s *wire.Section) {
					for _, tile := range s.Tiles {
						received = append(received, tile.Colour)
					}
				}
				s := n.session(o)
				if err := s.Live(t.Context()); err != nil {
					t.Fatal(err)
				}
				n.tick(1, testPoint)
				synctest.Wait()
				n.disconnectAll()
				if c.restart {
					n.do(func() { n.b.restart(2, 0) })
				}
				n.tick(2, testPoint)
				n.tick(3, testPoint)
				advance(time.Minute)
				n.tick(4, testPoint)
				synctest.Wait()
				if want := []board.Colour{1, 2, 3, 4}; !slices.Equal(received, want) {
					t.Errorf("got colours %v, want %v", received, want)
				}
				if st := s.Stats(); st.Losses != 1 || st.Resumes != c.resumes || st.Divergences != 0 || n.boardFetches != 0 {
					t.Errorf("%d boards fetched, %+v", n.boardFetches, st)
				}
				if err := s.View(func(*Mirror) {}); err != ErrNotMirrored {
					t.Errorf("View: got %v, want ErrNotMirrored", err)
				}
			})
		})
	}
}

// listener is a session without a mirror in a random run. It checks that placements arrive without gaps or duplicates.
type listener struct {
	*scenario
	received map[board.ChunkID]uint64 // sequences; none before the first base
}

func TestListenerReceivesEveryPlacementOnce(t *testing.T) {
	for seed := range uint64(2000) {
		pick := rand.New(rand.NewPCG(seed, 1)).IntN
		b := newModelBoard(7, 1, 250, 240)
		l := &listener{scenario: &scenario{newLink(seeded{t, seed}, b, pick, pick(2) == 0, wire.ChunkRect{Col: 1, Row: 0, Cols: 2, Rows: 3}), pick}}
		l.y.sequencesOnly = true
		for range pick(10) {
			l.publish()
		}
		actions := []func(){
			l.publish, l.publish, l.publish, l.heartbeat, l.connect, l.connect, l.receive, l.receive, l.receive, l.receive,
			func() { l.deliverToNode() }, func() { l.deliverToNode() }, l.disconnect, func() { l.s.lag() }, func() { l.s.endLag() }, l.repeat, l.restart,
		}
		for range 100 {
			actions[pick(len(actions))]()
		}
		l.connect()
		for range 12 {
			l.s.endLag()
			l.receiveAll()
			l.s.heartbeat()
		}
		l.receiveAll()
		for _, id := range b.chunks() {
			if l.s.sees(id) && l.received[id] != b.sequence(id) {
				l.t.Fatalf("chunk %d has %d placements, received %d", id, b.sequence(id), l.received[id])
			}
		}
		if l.y.state() != StateLive || l.y.fetches > 0 || l.y.divergences > 0 || len(l.closeReasons) > 0 {
			l.t.Fatalf("%s, %d fetches, %d divergences, connections closed: %q", l.y.state(), l.y.fetches, l.y.divergences, l.closeReasons)
		}
	}
}

func (l *listener) receiveAll() {
	for len(l.s.out) > 0 || len(l.toNode) > 0 {
		l.receive()
		l.deliverToNode()
	}
}

// heartbeat delivers all pending messages, then sends a heartbeat.
func (l *listener) heartbeat() {
	l.receiveAll()
	l.s.heartbeat()
}

// receive takes the next message of the node, as a Session does.
func (l *listener) receive() {
	if !l.y.connected || len(l.s.out) == 0 {
		return
	}
	b := l.s.out[0]
	if wire.IsFrame(b) {
		f := FrameInfo{}
		f.Tick, f.Repair, _ = frameTick(b)
		_, _, _ = wire.DecodeFrame(b, func(s *wire.Section) error {
			if l.y.trimToNew(f, s) {
				l.record(s)
			}
			return nil
		})
	}
	l.deliverToClient()
	if m := l.y.mirror; l.received == nil && l.y.positioned {
		l.received = map[board.ChunkID]uint64{}
		for i := range m.chunks {
			l.received[m.id(i)] = m.chunks[i].held
		}
	}
}

func (l *listener) record(s *wire.Section) {
	from := l.received[s.Chunk]
	if s.Kind == wire.SectionRun {
		l.received[s.Chunk] += uint64(len(s.Tiles))
		if !slices.Equal(s.Tiles, l.b.log[s.Chunk][from:l.received[s.Chunk]]) {
			l.t.Fatalf("chunk %d after %d placements: received %v", s.Chunk, from, s.Tiles)
		}
	} else {
		l.received[s.Chunk] += s.Advance
	}
	if l.received[s.Chunk] <= from {
		l.t.Fatalf("chunk %d after %d placements: received nothing new", s.Chunk, from)
	}
}
