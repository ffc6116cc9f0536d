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
	// portUnknown is what we give the driver as its default port. The driver uses that port only for the address that
	// the control host reports for itself. So Translate can recognize that address.
	portUnknown = -1
)

// addressBook remembers where connections have succeeded and failed. It uses that to correct the driver's addresses.
//
// The driver first connects to a contact point, which is an entry of Config.Hosts. It then learns the ring from one
// host, the control host. That host reports an address and a port for each other host, but only an address for itself.
// The driver believes that address, and assumes the default port. Behind a forwarded port, both are wrong.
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

// isContactPoint reports whether the driver took a host from Config.Hosts. Only hosts from the ring have an ID.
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

// Translate implements gocql.AddressTranslator. It changes only the address that the control host reports for itself.
// If we have reached that address before, Translate adds the port that worked. Otherwise we must have reached the
// control host through the last contact point, so Translate returns the address of that contact point.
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

// keepWorkingAddress undoes a wrong guess of Translate, which sees no host IDs.
//
// A host with several addresses may report an address for itself that we have never reached. Translate then wrongly
// gives that host the contact point's address, which is none of the addresses that the host reports. If we have reached
// the same host ID at another address, that address is restored.
func (b *addressBook) keepWorkingAddress(host *gocql.HostInfo) {
	b.mu.Lock()
	defer b.mu.Unlock()
	ip := host.ConnectAddress()
	isOwnAddress := ip.Equal(host.RPCAddress()) || ip.Equal(host.BroadcastAddress())
	wasTranslated := ip.Equal(b.contact.IP) && !isOwnAddress
	if !wasTranslated {
		return
	}
	if working, found := b.working[host.HostID()]; found && !working.Equal(ip) {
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

// addressesOf lists the hosts' addresses for a message.
func addressesOf(hosts []*gocql.HostInfo) string {
	var addresses []string
	for _, host := range hosts {
		addresses = append(addresses, host.ConnectAddressAndPort())
	}
	slices.Sort(addresses)
	return strings.Join(addresses, ", ")
}
