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
