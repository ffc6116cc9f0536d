package cassandra

import (
	"maps"
	"net"
	"slices"
	"strings"
	"sync"

	"github.com/gocql/gocql"
)

const (
	// portDefault is the port of a contact point that names none.
	portDefault = 9042
	// portUnknown is the driver's default port. Contact points and peers have their own ports, so it marks the address
	// that the host of the control connection gives for itself.
	portUnknown = -1
)

// addressBook remembers where connections have succeeded and failed, and corrects the driver's addresses with that.
//
// The driver reads the ring over one connection, the control connection. It believes what that host says about its own
// address, and assumes the default port. Behind a forwarded port, both are wrong.
type addressBook struct {
	mu       sync.Mutex        // guards what follows
	contact  net.TCPAddr       // the contact point that was reached last
	ports    map[string]int    // by IP address: the port that was reached last
	working  map[string]net.IP // by host ID: the address of the last attempt to connect, if it succeeded
	failures map[string]error  // by host:port: the error of the last attempt to connect, if it failed
}

func newAddressBook() *addressBook {
	return &addressBook{ports: map[string]int{}, working: map[string]net.IP{}, failures: map[string]error{}}
}

// isContactPoint reports whether the driver has a host from Config.Hosts, and not from the ring.
func isContactPoint(host *gocql.HostInfo) bool { return host.HostID() == "" }

// record notes how an attempt to connect has ended.
func (b *addressBook) record(host *gocql.HostInfo, err error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if err != nil {
		b.failures[host.ConnectAddressAndPort()] = err
		delete(b.working, host.HostID())
		return
	}
	delete(b.failures, host.ConnectAddressAndPort())
	ip := host.ConnectAddress()
	b.ports[ip.String()] = host.Port()
	if isContactPoint(host) {
		b.contact = net.TCPAddr{IP: ip, Port: host.Port()}
	} else {
		b.working[host.HostID()] = ip
	}
}

// Translate implements gocql.AddressTranslator. If the host of the control connection names an address that we have
// never reached, we have come to it through the contact point.
func (b *addressBook) Translate(ip net.IP, port int) (net.IP, int) {
	if port != portUnknown {
		return ip, port
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	if reached, found := b.ports[ip.String()]; found {
		return ip, reached
	}
	return b.contact.IP, b.contact.Port
}

// keepWorkingAddress corrects Translate, which sees no host IDs. A host with several addresses may name another one
// than its peers did. It then keeps the address at which it works.
func (b *addressBook) keepWorkingAddress(host *gocql.HostInfo) {
	b.mu.Lock()
	defer b.mu.Unlock()
	ip := host.ConnectAddress()
	translated := ip.Equal(b.contact.IP) && !ip.Equal(host.RPCAddress()) && !ip.Equal(host.BroadcastAddress())
	if working, found := b.working[host.HostID()]; found && translated && !working.Equal(ip) {
		host.SetConnectAddress(working)
	}
}

// failure returns why the last attempt to connect to a host failed, or nil.
func (b *addressBook) failure(host *gocql.HostInfo) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.failures[host.ConnectAddressAndPort()]
}

func (b *addressBook) forgetFailure(host *gocql.HostInfo) {
	b.mu.Lock()
	defer b.mu.Unlock()
	delete(b.failures, host.ConnectAddressAndPort())
}

// allFailures returns the errors of the addresses that cannot be reached, by host:port.
func (b *addressBook) allFailures() map[string]error {
	b.mu.Lock()
	defer b.mu.Unlock()
	return maps.Clone(b.failures)
}

func addressesOf(hosts []*gocql.HostInfo) string {
	var addresses []string
	for _, host := range hosts {
		addresses = append(addresses, host.ConnectAddressAndPort())
	}
	slices.Sort(addresses)
	return strings.Join(addresses, ", ")
}
