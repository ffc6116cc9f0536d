package actors

import (
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/placed-board/placed/actors/internal/node"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/test/kit/testlog"
)

// TestWrongClockOwnsNothing adds a node whose clock is ten minutes ahead, and then makes another node's clock jump. A node with a wrong clock
// owns nothing, reports it, and accepts no placements until its clock is right.
func TestWrongClockOwnsNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		net := newTestNet()
		clocks := map[string]*jumpingClock{}
		for _, address := range []string{"a:1", "b:1", "c:1"} {
			clocks[address] = &jumpingClock{SystemClock: *node.NewSystemClock()}
		}
		begin := func(address string) *member {
			return net.start(t, address, func(c *Config) { c.Clock, c.Board.CooldownMs = clocks[address], 5000 })
		}
		wantWrongClock := func(m *member, want bool) {
			t.Helper()
			reported := slices.ContainsFunc(m.node.Readiness().Reasons, func(r string) bool { return strings.HasPrefix(r, "clock:") })
			owns := false
			for shard := range board.Shards {
				owns = owns || m.node.router.OwnsShard(shard)
			}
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
	})
}

// Two nodes cannot tell whose clock is wrong. They keep serving, and tell the operator once.
func TestTwoNodesWarnOfDifferentClocks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log testlog.Buffer
		net, clock := newTestNet(), &jumpingClock{SystemClock: *node.NewSystemClock(), shiftMs: 300}
		a := net.start(t, "a:1", func(c *Config) { c.Logger = slog.New(slog.NewTextHandler(&log, nil)) })
		b := net.start(t, "b:1", func(c *Config) { c.Clock = clock })
		<-time.After(10 * time.Second)
		if n := strings.Count(log.String(), "the clocks of the two nodes differ"); n != 1 || !a.node.Readiness().Ready || !b.node.Readiness().Ready {
			t.Errorf("got %d warnings, want 1 and two ready nodes:\n%s", n, log.String())
		}
	})
}
