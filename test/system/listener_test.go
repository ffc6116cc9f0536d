//go:build integration && unix

package system

import (
	"sync/atomic"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/wire"
)

// TestListenersReceiveEveryPlacement checks that a client without a mirror receives every placement exactly once, across reconnects.
func TestListenersReceiveEveryPlacement(t *testing.T) {
	t.Parallel()
	n := startNode(t, "--width", "200", "--height", "200", "--cooldown", "0s", "--region-size", "100")
	listen := func(o client.Options) (*client.Session, *atomic.Int64) {
		var received atomic.Int64
		o.Hooks.OnSection = func(_ client.FrameInfo, s *wire.Section) {
			if s.Kind == wire.SectionRun {
				received.Add(int64(len(s.Tiles)))
			} else {
				received.Add(int64(s.Advance))
			}
		}
		session := n.connect(o)
		if err := session.Live(t.Context()); err != nil {
			t.Fatal(err)
		}
		return session, &received
	}
	whole, all := listen(client.Options{Whole: true})
	part, some := listen(client.Options{Chunks: wire.ChunkRect{Cols: 4, Rows: 4}}) // gets no resumed connection
	s := startStorm(t, n, workload{users: 8, area: board.Rect{Width: 200, Height: 200}, colours: 16})
	eventually(t, waitTimeout, "both listeners to reconnect several times", func() bool {
		s.awaitAccepted(20)
		whole.Drop()
		part.Drop()
		return s.recorder.acceptances() >= 480 && min(whole.Stats().Connects, part.Stats().Connects) >= 3
	})
	s.stop()
	if outcomes := s.recorder.outcomes(); len(outcomes) != 1 {
		t.Errorf("got outcomes %v, want only accepted", outcomes)
	}
	want := int64(s.recorder.acceptances())
	for name, received := range map[string]*atomic.Int64{"whole board": all, "all chunks": some} {
		eventually(t, waitTimeout, name+": every placement to arrive", func() bool { return received.Load() >= want })
		if got := received.Load(); got != want {
			t.Errorf("%s: received %d placements, want %d", name, got, want)
		}
	}
}
