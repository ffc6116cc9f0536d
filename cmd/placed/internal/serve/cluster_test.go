package serve

import (
	"strings"
	"testing"

	"github.com/placed-board/placed/cmd/placed/internal/terminal"
)

// TestEdgeFlags: mistakes in the flags are refused before the edge connects to anything.
func TestEdgeFlags(t *testing.T) {
	for _, c := range []struct {
		change func(*Command)
		want   string // empty: accepted
	}{
		{func(*Command) {}, ""},
		{func(c *Command) { c.EdgeOf = "localhost" }, "not a host and a port"},
		{func(c *Command) { c.EdgeOf = ":7947" }, "not a host and a port"},
		{func(c *Command) { c.EdgeOf = "http://localhost:8080" }, "not a host and a port"},
		{func(c *Command) { c.Store = "cassandra" }, "leave out --store"},
		{func(c *Command) { c.Auth = "open" }, "to the owner only"},
		{func(c *Command) { c.Private = new(true) }, "to the owner only"},
		{func(c *Command) { c.EdgeOf = "owner.invalid:7947" }, "needs the cluster's keys"},
		{func(c *Command) { c.EdgeOf, c.GossipKeys = "owner.invalid:7947", "keys" }, "needs the cluster's keys"},
		{func(c *Command) { c.EdgeOf, c.GossipKeys, c.ClusterCert = "owner.invalid:7947", "keys", "cert" }, ""},
		{func(c *Command) { c.EdgeOf, c.Insecure = "owner.invalid:7947", true }, ""},
	} {
		command := Command{Store: "pebble", clusterFlags: clusterFlags{EdgeOf: "localhost:7947"}}
		c.change(&command)
		err := command.checkEdge()
		if terminal.IsUsageError(err) != (c.want != "") || err != nil && !strings.Contains(err.Error(), c.want) {
			t.Errorf("--edge-of %s: %v, want %q", command.EdgeOf, err, c.want)
		}
	}
}
