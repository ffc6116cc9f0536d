package serve

import (
	"net"
	"net/netip"
	"strings"
	"testing"

	"github.com/placed-board/placed/internal/lan"
)

// debianResolver describes the machine "ada". Only its name in DNS, ada.example, is not a loopback address.
func debianResolver(online bool) hostResolver {
	return hostResolver{
		hostname: "ada",
		resolve: func(_, host string) (*net.IPAddr, error) {
			if host == "ada.example" {
				return &net.IPAddr{IP: net.IPv4(10, 0, 0, 1)}, nil
			}
			return &net.IPAddr{IP: net.IPv4(127, 0, 1, 1)}, nil
		},
		sourceFor: func(peer string) (string, error) {
			if strings.HasPrefix(peer, "ada:") {
				return "127.0.0.1", nil
			}
			return "10.9.0.1", nil
		},
		addresses: func(netip.Addr) []lan.Address {
			if !online {
				return nil
			}
			return []lan.Address{{IP: netip.MustParseAddr("10.0.0.1")}}
		},
	}
}

// Other machines must reach a node with --cluster-host $(hostname), and clusters on one machine must keep working.
func TestClusterHostThatResolvesToLoopback(t *testing.T) {
	const everywhere, opened, closed = "0.0.0.0:7946", "all interfaces", "no other machine can join"
	for name, c := range map[string]struct {
		host                        string
		flags                       clusterFlags
		offline                     bool
		gossip, advertised, warning string
	}{
		"hostname":      {host: "ada", gossip: everywhere, advertised: "10.0.0.1", warning: opened},
		"with a domain": {host: "Ada.lan", gossip: everywhere, advertised: "10.0.0.1", warning: opened},
		"peer on a second network": {
			host: "ada", flags: clusterFlags{Join: []string{"ada:7946", "bob:7946"}},
			gossip: everywhere, advertised: "10.9.0.1", warning: opened,
		},
		"edge": {
			host: "ada", flags: clusterFlags{EdgeOf: "bob:7947"},
			gossip: everywhere, advertised: "10.9.0.1", warning: opened,
		},
		"forwarded": {
			host: "ada", flags: clusterFlags{Advertise: "203.0.113.5"},
			gossip: everywhere, advertised: "203.0.113.5", warning: opened,
		},

		"no keys":      {host: "ada", flags: clusterFlags{Insecure: true}, gossip: "ada:7946", warning: closed},
		"no network":   {host: "ada", offline: true, gossip: "ada:7946", warning: closed},
		"one listener": {host: "ada", flags: clusterFlags{RemoteListen: "ada:2"}, gossip: "ada:7946", warning: closed},

		"own ports": {host: "ada", flags: clusterFlags{GossipListen: "ada:1", RemoteListen: "ada:2"}, gossip: "ada:1"},
		"in DNS":    {host: "ada.example", gossip: "ada.example:7946"},
		"alias":     {host: "node2", gossip: "node2:7946"},
		"localhost": {host: "localhost", gossip: "localhost:7946"},
		"literal":   {host: "127.0.1.1", gossip: "127.0.1.1:7946"},
	} {
		flags := c.flags
		flags.ClusterHost = c.host
		given := map[string]bool{"gossip-listen": flags.GossipListen != "", "remote-listen": flags.RemoteListen != ""}
		if err := flags.applyClusterHost(given, debianResolver(!c.offline)); err != nil {
			t.Fatal(err)
		}
		if flags.GossipListen != c.gossip || flags.Advertise != c.advertised {
			t.Errorf("%s: listens on %s and advertises %q, want %s and %q",
				name, flags.GossipListen, flags.Advertise, c.gossip, c.advertised)
		}
		if !strings.Contains(flags.hostWarning, c.warning) || c.warning == "" && flags.hostWarning != "" {
			t.Errorf("%s: got the warning %q, want %q", name, flags.hostWarning, c.warning)
		}
	}
}
