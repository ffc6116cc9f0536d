package node

import (
	"context"
	"io"
	"net"

	"github.com/placed-board/placed/internal/neterr"
)

// port is an address on which the node is going to listen.
type port struct {
	network, flag, address string
	explain                func(flag, address string, err error) error // turns a failure to listen into advice
}

// checkPorts fails if the node cannot listen on one of its addresses. The listeners open only after the board exists.
// Without this step, a failed start would create the board, and the next start would ignore flags such as --width.
func (n *Node) checkPorts(context.Context) error {
	isRestart := n.state.listen != ""
	if isRestart || n.config.isEdge() || n.deps.Listen != nil {
		return nil
	}
	for _, p := range n.ports() {
		socket, err := p.open()
		if err != nil {
			return p.explain(p.flag, p.address, err)
		}
		defer socket.Close() // it stays open until the end, so two flags with the same port fail too
	}
	return nil
}

// ports returns the addresses without which the node cannot start.
func (n *Node) ports() []port {
	server, cluster := n.serverConfig, n.config.Cluster
	ports := []port{{"tcp", "--listen", server.Listen, ListenError}}
	if n.config.Domain != nil {
		ports = []port{
			{"tcp", "--listen", server.Listen, domainListenError},
			{"tcp", "--http-listen", n.config.HTTPListen, domainListenError},
		}
	}
	if server.AdminListen != "" {
		ports = append(ports, port{"tcp", "--admin-listen", server.AdminListen, ListenError})
	}
	if cluster.GossipListen != "" {
		ports = append(ports,
			port{"tcp", "--gossip-listen", cluster.GossipListen, n.clusterListenError},
			port{"udp", "--gossip-listen", cluster.GossipListen, n.clusterListenError},
			port{"tcp", "--remote-listen", cluster.RemoteListen, n.clusterListenError},
		)
	}
	return ports
}

func (p port) open() (io.Closer, error) {
	if p.network == "udp" {
		return net.ListenPacket(p.network, p.address)
	}
	return net.Listen(p.network, p.address)
}

// clusterListenError is ListenError for the ports between nodes, whose host may come from --cluster-host.
func (n *Node) clusterListenError(flag, address string, err error) error {
	if n.config.ClusterHost != "" && neterr.AddressNotAvailable(err) {
		return missingClusterHostError(n.config.ClusterHost)
	}
	return ListenError(flag, address, err)
}
