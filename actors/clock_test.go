package actors

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/placed-board/placed/actors/envelope"
	"github.com/placed-board/placed/board"
)

// TestWrongClockOwnsNothing adds a node whose clock is ten minutes ahead, and then makes another node's clock jump. A node with a wrong clock
// owns nothing, reports it, and accepts no placements until its clock is right.
func TestWrongClockOwnsNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		net := newTestNet()
		clocks := map[string]*jumpingClock{}
		for _, address := range []string{"a:1", "b:1", "c:1"} {
			clocks[address] = &jumpingClock{SystemClock: *NewSystemClock()}
		}
		begin := func(address string) *member {
			return net.start(t, address, func(c *Config) { c.Clock, c.Board.CooldownMs = clocks[address], 5000 })
		}
		wantWrongClock := func(m *member, want bool) {
			t.Helper()
			reported := slices.ContainsFunc(m.node.Readiness().Reasons, func(r string) bool { return strings.Contains(r, "owns nothing") })
			owns := slices.ContainsFunc(m.node.router.ownership.(*clusterOwnership).known.Load().shards[:], func(owner string) bool { return owner == m.address })
			if reported != want || owns == want {
				t.Errorf("%s: reports a wrong clock: %v, owns shards: %v; want %v, %v", m.address, reported, owns, want, !want)
			}
		}
		a, b := begin("a:1"), begin("b:1")
		clocks["c:1"].shift(600_000)
		c := begin("c:1")
		<-time.After(4 * time.Second)
		if c.served {
			t.Error("a node whose clock is ten minutes ahead has owned something")
		}
		wantWrongClock(a, false)
		wantWrongClock(b, false)
		wantWrongClock(c, true)
		c.node.wantAccepted(c.node.place("user", 0, 1, 1, 1))
		<-time.After(time.Second)
		c.node.want(c.node.place("user", 0, 2, 1, 1), board.VerdictRefused, board.CodeCooldown)
		clocks["c:1"].shift(-600_000)
		<-time.After(3 * time.Second)
		wantWrongClock(c, false)

		clocks["a:1"].shift(600_000)
		<-time.After(3 * time.Second)
		wantWrongClock(a, true)
		c.node.wantAccepted(a.node.place("user", 0, 3, 1, 1))
		a.node.want(a.node.place("user", 0, 4, 1, 1), board.VerdictRefused, board.CodeCooldown)
		<-time.After(70 * time.Second) // by now the node trusts the new time, which still differs from the others
		wantWrongClock(a, true)
		clocks["a:1"].shift(-600_000)
		<-time.After(3 * time.Second)
		wantWrongClock(a, false)

		clocks["b:1"].shift(-600_000)
		<-time.After(3 * time.Second)
		wantWrongClock(b, true)
		clocks["b:1"].shift(600_000) // the clock is right again, but has jumped: the others keep its share until it is trusted
		<-time.After(3 * time.Second)
		wantWrongClock(b, true)
		for i := range 30 {
			c.node.wantAccepted(a.node.place(fmt.Sprintf("user-%d", i), 0, 5, 1, 1))
		}
		<-time.After(70 * time.Second)
		wantWrongClock(b, false)
		wantSameBoard(t, a, b, c)
		stopAll(a, b, c)
	})
}

// TestDelayIsNotClockSkew delays some status messages, as on a busy machine. That must not look like a wrong clock, but a real jump
// must.
func TestDelayIsNotClockSkew(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		net := newTestNet()
		clock := &jumpingClock{SystemClock: *NewSystemClock()}
		a := net.start(t, "a:1", func(c *Config) { c.Clock = clock }).node
		skew := func(wrongMs, lateMs int64) (skewMs int64) {
			wall := time.Now().UnixMilli()
			_, mono := clock.Read()
			a.receiveStatus("b:1", envelope.NodeStatus{Full: true, WallMs: wall + wrongMs - lateMs})
			a.eachPeerStatus(func(_ string, peer *peerStatus) {
				now, _ := clock.Read()
				skewMs = peer.skewMs(now, mono)
			})
			return skewMs
		}
		for i, c := range []struct{ wrongMs, lateMs, want int64 }{{0, 900, -900}, {0, 5, -5}, {0, 2000, -5}, {0, 300, -5}, {700, 0, 700}} {
			if got := skew(c.wrongMs, c.lateMs); got != c.want {
				t.Errorf("%d: a clock that is %d ms ahead, %d ms later, seems %d ms ahead, want %d", i, c.wrongMs, c.lateMs, got, c.want)
			}
		}
		clock.shift(400) // a jump of this node's clock shows at once
		if got := skew(700, 50); got != 300 {
			t.Errorf("skew after this node's clock jumped = %d, want 300", got)
		}
		for range clockReadingsMax {
			skew(-600, 100)
		}
		if got := skew(-600, 80); got != -1080 {
			t.Errorf("skew after the peer's clock was set back = %d, want -1080", got)
		}
		a.Stop(context.Background())
		<-time.After(10 * time.Second)
	})
}
