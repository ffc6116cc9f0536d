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
				n.tick(3, n.everywhere()...) // before the session starts
				var heard []board.Colour
				o := c.options
				o.Hooks.OnSection = func(_ FrameInfo, s *wire.Section) {
					for _, tile := range s.Tiles {
						heard = append(heard, tile.Colour)
					}
				}
				s := n.session(o)
				if err := s.Live(t.Context()); err != nil {
					t.Fatal(err)
				}
				n.tick(1, somewhere)
				synctest.Wait()
				n.kick()
				if c.restart {
					n.do(func() { n.b.restart(2, 0) })
				}
				n.tick(2, somewhere)
				n.tick(3, somewhere)
				pass(time.Minute)
				n.tick(4, somewhere)
				synctest.Wait()
				if want := []board.Colour{1, 2, 3, 4}; !slices.Equal(heard, want) {
					t.Errorf("heard of colours %v, want %v", heard, want)
				}
				if st := s.Stats(); st.Losses != 1 || st.Resumes != c.resumes || st.Divergences != 0 || n.bodies != 0 {
					t.Errorf("%d boards fetched, %+v", n.bodies, st)
				}
				if err := s.View(func(*Mirror) {}); err != ErrNotMirrored {
					t.Errorf("the board of a listener: %v", err)
				}
			})
		})
	}
}

// listener is a session without a mirror in a random run. It checks that placements arrive without gaps or duplicates.
type listener struct {
	*run
	heard map[board.ChunkID]uint64 // sequences; none before the first base
}

func TestListenerHearsEveryPlacementOnce(t *testing.T) {
	for seed := range uint64(2000) {
		pick := rand.New(rand.NewPCG(seed, 1)).IntN
		b := newModelBoard(7, 1, 250, 240)
		l := &listener{run: &run{newLink(seeded{t, seed}, b, pick, pick(2) == 0, wire.ChunkRect{Col: 1, Row: 0, Cols: 2, Rows: 3}), pick}}
		l.y.sequencesOnly = true
		for range pick(10) {
			l.publish()
		}
		actions := []func(){
			l.publish, l.publish, l.publish, l.heartbeat, l.connect, l.connect, l.receive, l.receive, l.receive, l.receive,
			func() { l.upward() }, func() { l.upward() }, l.lose, func() { l.s.lag() }, func() { l.s.recover() }, l.repeat, l.restart,
		}
		for range 100 {
			actions[pick(len(actions))]()
		}
		l.connect()
		for range 12 {
			l.s.recover()
			l.settle()
			l.s.heartbeat()
		}
		l.settle()
		for _, id := range b.chunks() {
			if l.s.sees(id) && l.heard[id] != b.sequence(id) {
				l.t.Fatalf("chunk %d has %d placements, heard of %d", id, b.sequence(id), l.heard[id])
			}
		}
		if l.y.state() != StateLive || l.y.fetches > 0 || l.y.divergences > 0 || len(l.faults) > 0 {
			l.t.Fatalf("%s, %d fetches, %d divergences, connections given up: %q", l.y.state(), l.y.fetches, l.y.divergences, l.faults)
		}
	}
}

func (l *listener) settle() {
	for len(l.s.out) > 0 || len(l.up) > 0 {
		l.receive()
		l.upward()
	}
}

// heartbeat delivers all pending messages, then sends a heartbeat.
func (l *listener) heartbeat() {
	l.settle()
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
				l.hear(s)
			}
			return nil
		})
	}
	l.down()
	if m := l.y.mirror; l.heard == nil && l.y.positioned {
		l.heard = map[board.ChunkID]uint64{}
		for i := range m.chunks {
			l.heard[m.id(i)] = m.chunks[i].held
		}
	}
}

func (l *listener) hear(s *wire.Section) {
	from := l.heard[s.Chunk]
	if s.Kind == wire.SectionRun {
		l.heard[s.Chunk] += uint64(len(s.Tiles))
		if !slices.Equal(s.Tiles, l.b.log[s.Chunk][from:l.heard[s.Chunk]]) {
			l.t.Fatalf("chunk %d after %d placements: heard %v", s.Chunk, from, s.Tiles)
		}
	} else {
		l.heard[s.Chunk] += s.Advance
	}
	if l.heard[s.Chunk] <= from {
		l.t.Fatalf("chunk %d after %d placements: heard nothing new", s.Chunk, from)
	}
}
