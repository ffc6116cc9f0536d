//go:build integration && unix

package system

import (
	"slices"
	"testing"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
)

// After a rolling upgrade, the last node has no sessions. One balance must give it its share, while people paint.
func TestBalanceSpreadsSessions(t *testing.T) {
	t.Parallel()
	o := startOwner(t, "--cooldown=0s")
	nodes := []*node{o.startEdge(), o.startEdge(), newEdge(t, o.remote)}
	var servers []string
	for _, n := range nodes {
		servers = append(servers, hostOf(n.url))
	}
	address, haproxy := startHAProxy(t, "", "127.0.0.1", servers)
	balancer := &node{t: t, url: "http://" + address}
	awaitLogged := func(text string) {
		eventually(t, proxyTimeout, "HAProxy to log: "+text, func() bool { return haproxy.Stderr.Count(text) > 0 })
	}
	sessions := func() (counts []int) {
		for _, n := range nodes {
			counts = append(counts, n.status().Sessions)
		}
		return counts
	}

	const crowd = 200
	awaitLogged("websockets/node3 is DOWN")
	painter := balancer.connect(client.Options{Name: "ann"})
	var viewers []*client.Session
	for range crowd - 1 {
		viewers = append(viewers, balancer.connect(client.Options{Whole: true, Mirror: true}))
	}
	nodes[2].start()
	awaitLogged("websockets/node3 is UP")
	eventually(t, proxyTimeout, "the owner to hear of all sessions", func() bool {
		var plan board.BalancePlan
		<-time.After(scrapePause)
		o.ctl(&plan, "cluster", "balance")
		counted := 0
		for _, n := range plan.Nodes {
			counted += n.Sessions
		}
		return counted == crowd && !plan.Empty()
	})
	before, began := sessions(), time.Now()
	o.ctl(nil, "cluster", "balance", "--yes")

	var painted []board.Point
	eventually(t, 2*time.Minute, "the sessions to be even", func() bool {
		<-time.After(scrapePause)
		at := board.Point{X: len(painted) % 50, Y: len(painted) / 50}
		if _, err := painter.Place(t.Context(), at, 5); err != nil {
			t.Fatal(err)
		}
		painted = append(painted, at)
		now := sessions()
		return slices.Max(now)-slices.Min(now) <= 2
	})
	t.Logf("the sessions went from %v to %v in %v", before, sessions(), time.Since(began).Round(time.Second))

	moves := 0
	for _, viewer := range viewers {
		for _, at := range painted {
			awaitTile(t, viewer, at, 5)
		}
		moves += int(viewer.Stats().Connects) - 1
	}
	if moves > crowd/2 {
		t.Errorf("the viewers have reconnected %d times, want about %d", moves, crowd/3)
	}
}
