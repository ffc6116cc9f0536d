package cluster

import (
	"testing"
	"time"
)

// A reload after each hiccup would make a busy node later still. An upgrade must not cause such reloads either.
func TestOnlyLongPausesNeedAReload(t *testing.T) {
	for _, version := range []string{"", "another version"} {
		a := startNode(t)
		b := startWith(t, func(c *Config) { c.Join, c.Version = []string{a.GossipAddress()}, version })
		awaitView(t, a, b)
		if a.mayHaveBeenDropped(3*time.Second) || !a.mayHaveBeenDropped(4*time.Second) {
			t.Errorf("beside a node of version %q, the limit is not between 3 and 4 s", version)
		}
	}
}

// A node that wakes up may declare a peer dead before it has read that peer's answers.
func TestRefutedDeathChangesNoView(t *testing.T) {
	a := startNode(t)
	b := startNode(t, a.GossipAddress())
	awaitView(t, a, b)
	before := a.View()
	a.removeMember(b.list.LocalNode())
	a.updateView()
	a.addMember(b.list.LocalNode())
	<-time.After(refutationWait)
	if a.updateView(); a.View() != before {
		t.Errorf("got the view %+v, want %+v", a.View(), before)
	}
}
