package actors

import (
	"runtime"
	"sync/atomic"
	"testing"
	"time"

	"github.com/placed-board/placed/actors/feed"
	"github.com/placed-board/placed/actors/internal/coretest"
	"github.com/placed-board/placed/actors/subscriber"
	"github.com/placed-board/placed/internal/player"
	"github.com/placed-board/placed/store/mem"
	"github.com/placed-board/placed/wire"
)

// slowConn takes a millisecond for a frame.
type slowConn struct {
	frames atomic.Int64
	broken atomic.Bool // the next frame panics
}

func (c *slowConn) Send(m wire.Prepared) wire.WriteStatus {
	if wire.IsFrame(coretest.Payload(m)) {
		if c.broken.Load() {
			panic("broken connection")
		}
		<-time.After(time.Millisecond)
		c.frames.Add(1)
	}
	return wire.WriteDone
}

func (c *slowConn) Flush() wire.WriteStatus { return wire.WriteDone }

func (c *slowConn) Close(int, string) {}

func TestFramesContinueAfterAPanicInARound(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(2)) // so that there is only one write slot
	withNode(t, mem.New(), nil, func(n *testNode) {
		crowd := make([]slowConn, 2*subscriber.PaceAboveViewers*len(n.router.Local.Subscribers))
		for i := range crowd {
			n.Receive(n.Connect(&crowd[i], player.Session{}), &wire.Subscribe{Whole: true})
		}
		healthy := &crowd[1] // it has another subscriber than crowd[0]
		placeAndSee := func(user string) {
			before := healthy.frames.Load()
			n.wantAccepted(n.place(user, 1, 1, 3, 4))
			eventually(t, "a frame after the tile of "+user, func() bool { return healthy.frames.Load() > before })
		}
		placeAndSee("alice")
		crowd[0].broken.Store(true)
		placeAndSee("bob")
		placeAndSee("carol")
		if restarts := n.counter("placed_actor_restarts_total", "subscriber"); restarts != 1 {
			t.Errorf("%v subscribers restarted, want 1", restarts)
		}
		n.router.ToFeed(feed.GetBody{}) // panics
		placeAndSee("dave")
		placeAndSee("erin")
	})
}
