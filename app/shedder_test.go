package app

import (
	"errors"
	"log/slog"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/cluster"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/test/kit/testwait"
)

// startShedder returns the Shedder of a new member of a cluster.
func startShedder(t *testing.T, change func(*cluster.Config)) *Shedder {
	t.Helper()
	config := cluster.DefaultConfig()
	config.GossipListen, config.RemoteListen, config.Board, config.Protocol = "127.0.0.1:0", "127.0.0.1:0", "board", 1
	config.Logger, config.Metrics = slog.New(slog.DiscardHandler), prometheus.NewRegistry()
	config.Incarnation, config.Receive = rand.Uint64(), func(string, []byte) {}
	change(&config)
	member, err := cluster.Start(t.Context(), config)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(member.Leave)
	return newShedder(&Config{Cluster: member, Owner: store.Owner{Address: member.Address()}, Log: config.Logger})
}

// An operator may balance the cluster through any of its nodes.
func TestShedReachesEveryMember(t *testing.T) {
	owner := startShedder(t, func(c *cluster.Config) { c.SoleOwner = true })
	edge := startShedder(t, func(c *cluster.Config) {
		c.EdgeOf, c.Join = owner.address, []string{owner.cluster.View().Members[0].Gossip}
	})
	testwait.Within(30*time.Second)(t, "the nodes to meet", func() bool {
		return len(owner.cluster.View().Members) == 2 && len(edge.cluster.View().Members) == 2
	})
	for _, to := range []*Shedder{owner, edge} {
		if err := owner.Shed(t.Context(), to.address, 1); !errors.Is(err, board.ErrRefused) {
			t.Errorf("a node that is still starting: got %v, want a refusal", err)
		}
		counts := make(chan int, 1)
		to.Serve(func(count int) { counts <- count })
		for i, from := range []*Shedder{owner, edge} {
			if err := from.Shed(t.Context(), to.address, 30+i); err != nil {
				t.Fatal(err)
			}
			if got := <-counts; got != 30+i {
				t.Errorf("the node sheds %d sessions, want %d", got, 30+i)
			}
		}
	}

	stranger := startShedder(t, func(*cluster.Config) {})
	stranger.Serve(func(int) { t.Error("a node of another cluster sheds sessions") })
	for _, from := range []*Shedder{owner, newShedder(&Config{})} {
		if err := from.Shed(t.Context(), stranger.address, 1); !errors.Is(err, board.ErrRefused) {
			t.Errorf("a node of another cluster: got %v, want a refusal", err)
		}
	}
}
