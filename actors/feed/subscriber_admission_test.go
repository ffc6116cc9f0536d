package feed

import (
	"testing"

	"github.com/placed-board/placed/wire"
)

func TestSaturatedNodeAnswersSubscriptionsInTurn(t *testing.T) {
	f := newSubscriberFixture(t)
	subscribe := func(id wire.SessionID) {
		f.toSubscriber(FromClient{Session: id, Message: &wire.Subscribe{Whole: true}})
	}
	wantNothing := func(conns ...*testConn) {
		t.Helper()
		for _, conn := range conns {
			if got := conn.take(t); len(got) > 0 {
				t.Fatalf("a waiting session got %+v", got[0])
			}
		}
	}
	saturated := SubscriberTick{SubscribeEveryMs: 3 * SubscriberTickMs}
	viewer := f.openViewer(9)
	f.toSubscriber(saturated)
	var waiting []*testConn
	for id := range wire.SessionID(4) {
		waiting = append(waiting, f.open(id, ""))
		waiting[id].take(t)
		subscribe(id)
	}
	subscribe(9) // a viewer who pans does not wait
	onlyMessage[*wire.Base](t, viewer.take(t))
	f.frame(chunk0, 1, tile(1, 2))
	wantNothing(waiting...)

	f.nowMs += HeartbeatMs // without heartbeats, a page would reconnect
	f.toSubscriber(saturated)
	for _, conn := range waiting {
		onlyMessage[*wire.Heartbeat](t, conn.take(t))
	}

	f.toSubscriber(SessionClosed{Session: 0})
	f.toSubscriber(saturated)
	if base := onlyMessage[*wire.Base](t, waiting[1].take(t)); len(base.Chunks) != 1 {
		t.Errorf("the base %+v lacks the tile that was placed during the wait", base)
	}
	wantNothing(waiting...)

	subscribe(2)
	if got := waiting[2].take(t); len(got) != 2 {
		t.Errorf("two subscriptions got %d bases", len(got))
	}

	f.toSubscriber(SubscriberTick{})
	onlyMessage[*wire.Base](t, waiting[3].take(t))
	newcomer := f.open(4, "")
	newcomer.take(t)
	subscribe(4) // the node is no longer saturated
	onlyMessage[*wire.Base](t, newcomer.take(t))
}

// A session stays idle after an invalid subscription. It must not take more and more places in the queue.
func TestInvalidSubscriptionsDoNotDelayOtherViewers(t *testing.T) {
	f := newSubscriberFixture(t)
	saturated := SubscriberTick{SubscribeEveryMs: SubscriberTickMs}
	f.toSubscriber(saturated)
	f.open(1, "")
	var tooLarge wire.Subscribe
	tooLarge.Chunks.Cols, tooLarge.Chunks.Rows = wire.SubscribeChunksMax, 2
	for range 21 {
		f.toSubscriber(FromClient{Session: 1, Message: &tooLarge})
	}
	viewer := f.open(2, "")
	viewer.take(t)
	f.toSubscriber(FromClient{Session: 2, Message: &wire.Subscribe{Whole: true}})
	f.toSubscriber(saturated)
	onlyMessage[*wire.Base](t, viewer.take(t))
}
