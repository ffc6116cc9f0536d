package serve

import (
	"fmt"
	"net"
	"strings"

	"github.com/placed-board/placed/actors"
	"github.com/placed-board/placed/cluster"
	"github.com/placed-board/placed/cmd/placed/internal/join"
	"github.com/placed-board/placed/cmd/placed/internal/terminal"
)

// clusterFlags are the flags for nodes that form a cluster.
type clusterFlags struct {
	ClusterHost    string `placeholder:"HOST" help:"This machine's address for other nodes, such as 10.0.0.1. The node listens there on ports 7946 and 7947, and prints a command that adds a machine."`
	JoinSecretFile string `type:"path" help:"File with the join secret, which PLACED_JOIN_SECRET may hold instead. It replaces --gossip-keys and the cluster's certificates."`

	EdgeOf       string   `placeholder:"HOST:PORT" help:"Run as an edge, which holds players' connections for the node with the embedded store. Give that node's --remote-listen."`
	GossipListen string   `help:"UDP and TCP address on which nodes find each other (gossip), such as 10.0.0.1:7946; empty for a single node. With the embedded store, it lets edges join."`
	RemoteListen string   `default:"localhost:7947" help:"Listen address for messages between nodes."`
	Advertise    string   `help:"Host at which other nodes reach this one (default: the host of the gossip and message listeners)."`
	Join         []string `placeholder:"HOST:PORT,..." help:"Gossip addresses of other nodes; a DNS name stands for all its addresses. Nodes start in any order."`

	AdvertiseGossipPort uint16 `placeholder:"PORT" help:"Port that is forwarded to --gossip-listen, for UDP and TCP (default: the port that it listens on)."`
	AdvertiseRemotePort uint16 `placeholder:"PORT" help:"Port that is forwarded to --remote-listen (default: the port that it listens on)."`

	GossipKeys  string `type:"path" help:"File with gossip keys, one per line, base64 or hexadecimal; the first encrypts, all decrypt. SIGHUP reads it again."`
	ClusterCert string `type:"path" help:"Certificate of this node for messages between nodes, PEM. Reloaded when it changes."`
	ClusterKey  string `type:"path" help:"Private key for --cluster-cert, PEM."`
	ClusterCA   string `name:"cluster-ca" type:"path" help:"One or more authorities that sign the nodes' certificates, PEM. Reloaded when it changes."`
	ClusterName string `default:"placed" help:"DNS name to expect in every node's certificate."`
	Insecure    bool   `help:"Allow cluster traffic beyond loopback without keys and certificates. Anybody who reaches the ports can then join."`

	shared      sharedSetup
	hostWarning string // set if ClusterHost is a name that other machines cannot use
}

// The ports of --cluster-host.
const (
	gossipPort = "7946"
	remotePort = "7947"
)

// applyClusterHost sets the listeners between nodes that the user has not set. A node that joins with a secret finds its own host.
func (c *clusterFlags) applyClusterHost(given map[string]bool, resolver hostResolver) error {
	if _, _, err := net.SplitHostPort(c.ClusterHost); err == nil {
		return fmt.Errorf("--cluster-host %s is more than a host: write it like 10.0.0.1, and choose other ports with --gossip-listen and --remote-listen", c.ClusterHost)
	}
	if c.ClusterHost == "" && c.GossipListen == "" && len(c.Join) > 0 && c.secretGiven() {
		source, err := resolver.sourceFor(c.Join[0])
		if err != nil {
			return fmt.Errorf("--join %s: %w. If that address is right, give this machine's own with --cluster-host", c.Join[0], err)
		}
		c.ClusterHost = source
	}
	if host := strings.Trim(c.ClusterHost, "[]"); host != "" {
		if resolver.isHostnameOnLoopback(host) {
			host = c.leaveLoopback(host, given, resolver)
		}
		setUnless(given["gossip-listen"], &c.GossipListen, net.JoinHostPort(host, gossipPort))
		setUnless(given["remote-listen"], &c.RemoteListen, net.JoinHostPort(host, remotePort))
	}
	return nil
}

// checkCluster refuses flags that do not go together, before anything is written.
func (c *clusterFlags) checkCluster(storeName string) error {
	switch {
	case cluster.CheckAddress(c.Advertise) == nil:
		return terminal.Usagef("--advertise %s has a port: give only the host, and the ports with --advertise-gossip-port and --advertise-remote-port", c.Advertise)
	case c.secretGiven() && c.keysGiven():
		return terminal.Usagef("the join secret replaces --gossip-keys, --cluster-cert and --insecure: leave out either the secret or those, also in /etc/credstore")
	case len(c.Join) > 0 && storeName != "cassandra":
		return terminal.Usagef("--store %s belongs to a single node, so it cannot join others: add edges with --edge-of, or share a board through --store cassandra", storeName)
	case len(c.Join) > 0 && c.GossipListen == "":
		return terminal.Usagef("--join needs --gossip-listen, this node's own gossip address, or --cluster-host")
	case (c.ClusterCert == "") != (c.ClusterKey == "") || (c.ClusterCert == "") != (c.ClusterCA == ""):
		return terminal.Usagef("--cluster-cert, --cluster-key and --cluster-ca must be given together")
	}
	return nil
}

// role returns this node's role in a cluster.
func (c *Command) role() actors.Role {
	switch {
	case c.EdgeOf != "":
		return actors.RoleEdge
	case c.GossipListen != "" && c.Store != "cassandra":
		return actors.RoleOwnerWithEdges
	}
	return actors.RolePeer
}

// checkEdge refuses flags that do not go with --edge-of.
func (c *Command) checkEdge() error {
	host, _, _ := net.SplitHostPort(c.EdgeOf)
	switch {
	case c.EdgeOf == "":
		return nil
	case host == "" || cluster.CheckAddress(c.EdgeOf) != nil:
		return terminal.Usagef("--edge-of %s is not a host and a port: give the owner's --remote-listen, such as 10.0.0.1:7947", c.EdgeOf)
	case c.Store != "pebble":
		return terminal.Usagef("an edge uses the store of its owner: leave out --store")
	case c.Auth != "":
		return terminal.Usagef("an edge uses the sign-in mode of its owner: give --auth to the owner only")
	case c.Private != nil:
		return terminal.Usagef("an edge is private if its owner is: give --private to the owner only")
	case !cluster.IsLoopback(host) && !c.Insecure && !c.secretGiven() && (c.GossipKeys == "" || c.ClusterCert == ""):
		return terminal.Usagef("--edge-of %s is not on the loopback interface, so the edge needs the cluster's keys: "+
			"run the owner's join command, which sets %s. Or give --gossip-keys, --cluster-cert, --cluster-key and --cluster-ca, "+
			"or --insecure on a network that only you can use", c.EdgeOf, JoinSecretVariable)
	}
	return nil
}

// joinConfig returns what the flags say about the cluster.
func (c *Command) joinConfig(secret cluster.Secret) join.Config {
	return join.Config{
		Role: c.role(), EdgeOf: c.EdgeOf, GossipListen: c.GossipListen, RemoteListen: c.RemoteListen, Advertise: c.Advertise, Join: c.Join,
		AdvertiseGossipPort: c.AdvertiseGossipPort, AdvertiseRemotePort: c.AdvertiseRemotePort, Secret: secret,
		KeysFile: c.GossipKeys, CertFile: c.ClusterCert, KeyFile: c.ClusterKey, CAFile: c.ClusterCA, CertName: c.ClusterName, Insecure: c.Insecure,
		DataDir: c.DataDir, Version: c.Build.Version,
	}
}
