package serve

import (
	"cmp"
	"fmt"
	"net"
	"net/netip"
	"os"
	"strings"

	"github.com/placed-board/placed/cluster"
	"github.com/placed-board/placed/internal/lan"
)

// This file makes --cluster-host $(hostname) work where that name is a loopback address, as in Debian's /etc/hosts.

// hostResolver knows this machine's name and addresses.
type hostResolver struct {
	hostname  string
	resolve   func(network, host string) (*net.IPAddr, error)
	sourceFor func(peer string) (string, error)
	addresses func(listener netip.Addr) []lan.Address
}

func systemResolver() hostResolver {
	hostname, _ := os.Hostname() // without it, no name counts as this machine's
	return hostResolver{hostname: hostname, resolve: net.ResolveIPAddr, sourceFor: sourceFor, addresses: lan.Addresses}
}

// sourceFor returns the IP address from which this machine reaches a host and port.
func sourceFor(peer string) (string, error) {
	conn, err := net.Dial("udp", peer) // only looks up the route, and sends nothing
	if err != nil {
		return "", err
	}
	defer conn.Close()
	return conn.LocalAddr().(*net.UDPAddr).IP.String(), nil
}

// isHostnameOnLoopback reports whether host is this machine's name, with any domain, and resolves to loopback.
// Other names for loopback addresses are the operator's own choice.
func (r hostResolver) isHostnameOnLoopback(host string) bool {
	host = strings.ToLower(host)
	name, _, _ := strings.Cut(host, ".")
	own, _, _ := strings.Cut(strings.ToLower(r.hostname), ".")
	if name != own || name == "localhost" || strings.HasSuffix(host, ".localhost") || cluster.IsLoopback(host) {
		return false
	}
	address, err := r.resolve("ip", host) // the listener reports an unknown name
	return err == nil && address.IP.IsLoopback()
}

// networkAddress returns the address at which other machines most likely reach this one, or "" if it has none.
func (r hostResolver) networkAddress(peers []string) string {
	for _, peer := range peers {
		source, err := r.sourceFor(peer)
		if err == nil && !cluster.IsLoopback(source) {
			return source
		}
	}
	if all := r.addresses(netip.IPv4Unspecified()); len(all) > 0 {
		return all[0].IP.String()
	}
	return ""
}

// leaveLoopback returns the host to listen on in place of a name that resolves to loopback. It sets the address to
// advertise, and a warning. The node listens on all interfaces, because nodes on this machine still dial the name.
func (c *clusterFlags) leaveLoopback(name string, given map[string]bool, resolver hostResolver) string {
	if given["gossip-listen"] && given["remote-listen"] {
		return name // no listener uses it
	}
	peers := c.Join
	if c.EdgeOf != "" {
		peers = []string{c.EdgeOf}
	}
	address := cmp.Or(c.Advertise, resolver.networkAddress(peers))
	problem := fmt.Sprintf("--cluster-host %s is a loopback address on this machine", name)

	// A guess must not open ports that have no keys, or advertise an address that a given listener lacks.
	mustStay := c.Insecure || given["gossip-listen"] || given["remote-listen"]
	if mustStay || address == "" || cluster.IsLoopback(address) {
		c.hostWarning = problem + ", so no other machine can join. To allow that, give its IP address instead."
		return name
	}
	c.Advertise = address
	c.hostWarning = fmt.Sprintf("%s, so the node listens for other nodes on all interfaces, and advertises %s. "+
		"To choose one interface, give its IP address instead.", problem, address)
	return net.IPv4zero.String()
}
