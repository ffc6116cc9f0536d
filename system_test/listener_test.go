//go:build unix

package system_test

import (
	"fmt"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/wire"
)

// TestListenersHearEverything checks that a client without a mirror receives every placement exactly once, across reconnects.
func TestListenersHearEverything(t *testing.T) {
	t.Parallel()
	const users, each = 8, 60
	n := startNode(t, "--width", "200", "--height", "200", "--cooldown", "0s", "--region-size", "100")
	listen := func(o client.Options) (*client.Session, *atomic.Int64) {
		var heard atomic.Int64
		o.Hooks.OnSection = func(_ client.FrameInfo, s *wire.Section) {
			if s.Kind == wire.SectionRun {
				heard.Add(int64(len(s.Tiles)))
			} else {
				heard.Add(int64(s.Advance))
			}
		}
		session := n.connect(o)
		if err := session.Live(t.Context()); err != nil {
			t.Fatal(err)
		}
		return session, &heard
	}
	whole, all := listen(client.Options{Whole: true})
	part, some := listen(client.Options{Chunks: wire.ChunkRect{Cols: 4, Rows: 4}}) // gets no resumed connection
	var placing sync.WaitGroup
	for user := range users {
		placing.Go(func() {
			s, err := client.Dial(t.Context(), n.url, client.Options{Name: fmt.Sprintf("painter %d", user)})
			if err != nil {
				t.Error(err)
				return
			}
			defer s.Close()
			for i := range each {
				at := board.Point{X: (user*50 + i*7) % 200, Y: i * 3}
				if o, err := s.Place(t.Context(), at, board.Colour(i%16)); err != nil || o.Verdict != board.VerdictAccepted {
					t.Errorf("%+v, %v", o, err)
				}
				if i%10 == 5 {
					whole.Drop()
					part.Drop()
				}
			}
		})
	}
	placing.Wait()
	for name, heard := range map[string]*atomic.Int64{"whole board": all, "all chunks": some} {
		eventually(t, moreWithin, name+": every placement to arrive", func() bool { return heard.Load() >= users*each })
		if got := heard.Load(); got != users*each {
			t.Errorf("%s: received %d placements, want %d", name, got, users*each)
		}
	}
	t.Logf("connections: %d and %d", whole.Stats().Connects, part.Stats().Connects)
	if whole.Stats().Connects < 3 || part.Stats().Connects < 3 {
		t.Error("the connections were hardly ever lost")
	}
}
