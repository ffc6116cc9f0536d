package cluster

import (
	"fmt"
	"math"
	"testing"
	"time"
)

func TestMessageRateFollowsTheLoad(t *testing.T) {
	var r messageRate
	now := time.Now()
	for _, perMs := range []int{1, 5, 0} {
		for range 3000 {
			now = now.Add(time.Millisecond)
			r.add(now, perMs)
		}
		if got := r.perSecond(now); math.Abs(got-float64(1000*perMs)) > 20 {
			t.Errorf("got %.0f messages a second, want %d", got, 1000*perMs)
		}
	}
}

// A placement through an edge crosses the link twice, so each wait for a packet would delay its answer twice.
func TestFewMessagesDoNotWait(t *testing.T) {
	a := startWith(t, func(c *Config) { c.PacketEvery = time.Hour })
	b := startNode(t, a.GossipAddress())
	awaitView(t, a, b)
	for i := range 20 {
		a.Send(b.Address(), fmt.Appendf(nil, "message %d", i))
		eventually(t, "the message arrives", func() bool { return b.hasReceived(fmt.Sprintf("%s message %d", a.Address(), i)) })
	}
}

func TestOnlyALateNodeSpacesFewPackets(t *testing.T) {
	c := &Cluster{config: DefaultConfig()}
	for late, want := range map[time.Duration]time.Duration{2 * time.Millisecond: 0, time.Second: spacingMax} {
		for range 50 {
			c.recordLag(late)
		}
		if got := newPacketWriter(c).spacing(); got != want {
			t.Errorf("with timers %v late: got %v, want %v", late, got, want)
		}
	}
}
