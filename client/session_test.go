package client

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/wire"
)

var mirrorAll = Options{Whole: true, Mirror: true}

func TestSessionFollowsTheBoard(t *testing.T) {
	withNode(t, func(t *testing.T, n *fakeNode) {
		n.tick(3, n.onePerChunk()...)
		s := n.session(mirrorAll)
		n.awaitSynced(s)
		n.tick(4, board.Point{X: 7, Y: 7}, board.Point{X: 499, Y: 499})
		advance(time.Minute)
		n.awaitSynced(s)
		if c, ok := s.Tile(board.Point{X: 7, Y: 7}); c != 4 || !ok {
			t.Errorf("tile (7,7) is %d, %t", c, ok)
		}
		if st := s.Stats(); st.Fetches != 1 || st.Repairs != 0 || st.Divergences != 0 || st.Losses != 0 || st.Connects != 1 {
			t.Errorf("got %+v, want Fetches 1, Repairs 0, Divergences 0, Losses 0, Connects 1", st)
		}
		if n.boardFetches != 1 {
			t.Errorf("the board was fetched %d times", n.boardFetches)
		}
	})
}

// TestSessionStaleBody: a cache may answer with a board older than the base; what it lacks is repaired.
func TestSessionStaleBody(t *testing.T) {
	withNode(t, func(t *testing.T, n *fakeNode) {
		n.tick(3, n.onePerChunk()...)
		n.body = wire.AppendBoard(nil, n.b.body())
		n.tick(4, board.Point{X: 60, Y: 0})
		s := n.session(mirrorAll)
		n.awaitSynced(s)
		if st := s.Stats(); st.Repairs != 1 {
			t.Errorf("%d chunks repaired, want 1", st.Repairs)
		}
	})
}

// TestSessionBodyOfAnotherEpoch: a board from before a restore is discarded and fetched again, bypassing the cache.
func TestSessionBodyOfAnotherEpoch(t *testing.T) {
	withNode(t, func(t *testing.T, n *fakeNode) {
		n.tick(3, n.onePerChunk()...)
		old := n.b.body()
		old.Epoch++
		n.body = wire.AppendBoard(nil, old)
		s := n.session(mirrorAll)
		n.awaitSynced(s)
		if n.boardFetches != 2 {
			t.Errorf("the board was fetched %d times, want 2", n.boardFetches)
		}
	})
}

func TestSessionBoardFetchFails(t *testing.T) {
	withNode(t, func(t *testing.T, n *fakeNode) {
		n.tick(3, n.onePerChunk()...)
		n.failedFetches = 100
		s, start := n.session(mirrorAll), time.Now()
		n.awaitSynced(s)
		if waited := time.Since(start); waited < (fetchAttemptsMax-1)*time.Minute {
			t.Errorf("gave up after %s, despite a Retry-After of one minute", waited)
		}
		if st := s.Stats(); n.boardFetches != fetchAttemptsMax || st.Repairs != 100 {
			t.Errorf("%d fetches, %d chunks repaired", n.boardFetches, st.Repairs)
		}
	})
}

// TestSessionLostWhileLoading: the next connection fetches the board again.
func TestSessionLostWhileLoading(t *testing.T) {
	withNode(t, func(t *testing.T, n *fakeNode) {
		n.tick(3, n.onePerChunk()...)
		n.fetchDelay = 20 * time.Second
		s := n.session(mirrorAll)
		advance(5 * time.Second)
		if s.State() != StateLoading {
			t.Fatalf("got state %s, want loading", s.State())
		}
		n.tick(4, n.onePerChunk()...)
		n.disconnectAll()
		n.do(func() { n.b.restart(2, 1) })
		n.tick(5, n.onePerChunk()...)
		advance(5 * time.Second)
		if s.State() != StateLoading {
			t.Fatalf("got state %s, want loading", s.State())
		}
		n.tick(6, n.onePerChunk()...)
		n.awaitSynced(s)
		if st := s.Stats(); st.Fetches != 2 || st.Repairs != 0 || st.Divergences != 0 {
			t.Errorf("got %+v, want Fetches 2, Repairs 0, Divergences 0", st)
		}
	})
}

// TestSessionResumes: a connection that breaks in the middle of a frame resumes where it ended.
func TestSessionResumes(t *testing.T) {
	withNode(t, func(t *testing.T, n *fakeNode) {
		n.tick(3, n.onePerChunk()...)
		s := n.session(mirrorAll)
		n.awaitSynced(s)
		n.do(func() {
			for f := range n.sessions {
				f.half = true
			}
		})
		n.tick(4, n.onePerChunk()...)
		synctest.Wait()
		n.tick(5, board.Point{X: 99, Y: 3})
		advance(time.Minute)
		n.awaitSynced(s)
		if st := s.Stats(); st.Resumes != 1 || st.Fetches != 1 || st.Repairs != 0 || st.Losses != 1 || st.Divergences != 0 {
			t.Errorf("got %+v, want Resumes 1, Fetches 1, Repairs 0, Losses 1, Divergences 0", st)
		}
	})
}

// TestSessionRestart: a restarted node cannot resume, but the client's copy of the board is still valid.
func TestSessionRestart(t *testing.T) {
	withNode(t, func(t *testing.T, n *fakeNode) {
		n.tick(3, n.onePerChunk()...)
		s := n.session(mirrorAll)
		n.awaitSynced(s)
		n.do(func() { n.b.restart(2, 0) })
		n.disconnectAll()
		n.tick(5, board.Point{X: 99, Y: 3})
		advance(time.Minute)
		n.awaitSynced(s)
		if st := s.Stats(); st.Resumes != 0 || st.Fetches != 1 || st.Repairs != 1 {
			t.Errorf("got %+v, want Resumes 0, Fetches 1, Repairs 1", st)
		}
	})
}

func TestSessionNewEpoch(t *testing.T) {
	withNode(t, func(t *testing.T, n *fakeNode) {
		n.tick(3, n.onePerChunk()...)
		s := n.session(mirrorAll)
		n.awaitSynced(s)
		n.do(func() {
			n.b.epoch, n.b.log = 8, map[board.ChunkID][]wire.Tile{}
			n.b.restart(2, 0)
		})
		n.tick(6, n.onePerChunk()[:50]...)
		n.disconnectAll()
		advance(time.Minute)
		n.awaitSynced(s)
		if st := s.Stats(); st.Fetches != 2 {
			t.Errorf("got %+v, want Fetches 2", st)
		}
	})
}

// TestSessionHeals: the node loses a frame without knowing; the next heartbeat reveals it.
func TestSessionHeals(t *testing.T) {
	withNode(t, func(t *testing.T, n *fakeNode) {
		n.tick(3, n.onePerChunk()...)
		hookCalls := 0
		o := mirrorAll
		o.Hooks.OnDivergence = func(want, got board.Hashes) { hookCalls++ }
		s := n.session(o)
		n.awaitSynced(s)
		n.do(func() {
			n.b.place(board.Point{X: 5, Y: 5}, 9)
			n.b.publish() // without sending the frame
		})
		advance(3 * fakeHeartbeat)
		n.awaitSynced(s)
		if st := s.Stats(); st.Divergences != 1 || hookCalls != 1 || st.Losses != 0 {
			t.Errorf("OnDivergence was called %d times, want 1; stats %+v", hookCalls, st)
		}
	})
}

// TestSessionWrongHashes: wrong heartbeat hashes cause extra requests, but harm neither the mirror nor the connection.
func TestSessionWrongHashes(t *testing.T) {
	withNode(t, func(t *testing.T, n *fakeNode) {
		n.tick(3, n.onePerChunk()...)
		s := n.session(mirrorAll)
		n.awaitSynced(s)
		n.do(func() { n.wrongHashes = true })
		advance(5 * fakeHeartbeat)
		n.awaitSynced(s)
		if st := s.Stats(); st.Divergences < 4 || st.Losses != 0 || st.Repairs != 0 {
			t.Errorf("got %+v, want Divergences at least 4, Losses 0, Repairs 0", st)
		}
	})
}

func TestSessionGrowsAndShrinks(t *testing.T) {
	withNode(t, func(t *testing.T, n *fakeNode) {
		n.tick(3, n.onePerChunk()...)
		received := 0
		o := mirrorAll
		o.Hooks.OnSettings = func(s board.Settings) { received = s.Width }
		s := n.session(o)
		n.awaitSynced(s)
		for _, size := range [][2]int{{320, 410}, {601, 500}, {601, 120}, {800, 700}} {
			n.do(func() {
				before := n.b.settings
				c := n.b.resize(size[0], size[1])
				for f := range n.sessions {
					f.resize(c, before)
				}
			})
			synctest.Wait()
			if received != size[0] || s.Settings().Width != size[0] {
				t.Fatalf("got width %d, want %d", received, size[0])
			}
			n.tick(5, n.onePerChunk()...)
			advance(2 * fakeHeartbeat)
			n.awaitSynced(s)
		}
		if st := s.Stats(); st.Divergences != 0 || st.Losses != 0 {
			t.Errorf("got %+v, want Divergences 0, Losses 0", st)
		}
	})
}

func TestSessionChunks(t *testing.T) {
	withNode(t, func(t *testing.T, n *fakeNode) {
		n.tick(3, n.onePerChunk()...)
		s := n.session(Options{Chunks: wire.ChunkRect{Col: 2, Row: 2, Cols: 3, Rows: 2}, Mirror: true})
		n.awaitChunks(s, 6)
		n.tick(4, n.onePerChunk()...)
		advance(2 * fakeHeartbeat)
		n.awaitChunks(s, 6)
		if err := s.Subscribe(false, wire.ChunkRect{Col: 4, Row: 3, Cols: 4, Rows: 4}); err != nil {
			t.Fatal(err)
		}
		advance(2 * fakeHeartbeat)
		n.awaitChunks(s, 16)
		if _, ok := s.Tile(board.Point{X: 100, Y: 100}); ok {
			t.Error("a tile outside the new subscription is still mirrored")
		}
		if st := s.Stats(); n.boardFetches != 0 || st.Divergences != 0 {
			t.Errorf("%d boards fetched for a few chunks, %+v", n.boardFetches, st)
		}
	})
}

func (n *fakeNode) awaitChunks(s *Session, chunks int) {
	n.t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	if err := s.Live(ctx); err != nil {
		n.t.Fatal(err)
	}
	_ = s.View(func(m *Mirror) {
		got, unsettled, _ := m.Counts()
		if got != chunks || unsettled != 0 {
			n.t.Fatalf("%d chunks, %d not settled; want %d", got, unsettled, chunks)
		}
		for _, c := range n.b.body().Chunks {
			var want, tiles board.Tiles
			if sequence, ok := m.Chunk(c.Chunk, &tiles); ok {
				_ = want.SetImage(c.Image, board.Width4)
				if sequence != c.Sequence || tiles != want {
					n.t.Fatalf("chunk %d differs", c.Chunk)
				}
			}
		}
	})
}

// TestSessionWithoutMirror: hooks see every section, and nothing is fetched.
func TestSessionWithoutMirror(t *testing.T) {
	withNode(t, func(t *testing.T, n *fakeNode) {
		n.tick(3, n.onePerChunk()...)
		tiles, frames := 0, 0
		s := n.session(Options{Whole: true, Hooks: Hooks{
			OnSection: func(_ FrameInfo, s *wire.Section) { tiles += len(s.Tiles) },
			OnFrame: func(f FrameInfo) {
				if frames++; f.Tick != uint64(1+frames) || f.Bytes == 0 || f.At.IsZero() {
					t.Errorf("unexpected frame %+v", f)
				}
			},
		}})
		if err := s.Live(context.Background()); err != nil {
			t.Fatal(err)
		}
		n.tick(4, n.onePerChunk()...)
		synctest.Wait()
		if tiles != 100 || frames != 1 {
			t.Errorf("%d tiles in %d frames", tiles, frames)
		}
		if n.boardFetches != 0 {
			t.Error("a session without a mirror fetched the board")
		}
		if err := s.View(func(*Mirror) {}); err != ErrNotMirrored {
			t.Errorf("View: got %v, want ErrNotMirrored", err)
		}
		if err := s.Subscribe(false, wire.ChunkRect{Col: 1, Row: 1, Cols: 2, Rows: 2}); err != nil {
			t.Error(err)
		}
		synctest.Wait()
		n.tick(4, n.onePerChunk()...)
		synctest.Wait()
		if tiles != 104 {
			t.Errorf("%d tiles after a subscription to four chunks", tiles-100)
		}
	})
}
