package cassandra

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/gocql/gocql"
)

// readyPoll is how often a new session checks whether its hosts have connected.
const readyPoll = 2 * time.Millisecond

// hostList keeps a list of the ring's hosts, and lets a request choose its host with onHost.
//
// The driver tells only its host selection policy which hosts it has found, so hostList is such a policy. It wraps
// avoidPolicy, which picks the hosts for all other requests.
//
// Reading the ring ourselves would take two queries, system.local and system.peers. They could reach different hosts,
// and we would then miss one host and count another twice.
type hostList struct {
	gocql.HostSelectionPolicy

	addresses *addressBook

	// changeMu is held throughout AddHost and RemoveHost, and guards removed. It is separate from mu, because the
	// wrapped policy may do I/O in those calls. Take it before mu.
	changeMu sync.Mutex
	// removed lets AddHost ignore a late call. The driver adds a host when a dial ends, even if it has removed the
	// host meanwhile.
	removed map[*gocql.HostInfo]bool

	mu        sync.Mutex                 // guards what follows
	hosts     map[string]*gocql.HostInfo // by host ID
	connected map[string]bool            // the IDs of the hosts that have had a connection
}

func newHostList(p gocql.HostSelectionPolicy, addresses *addressBook) *hostList {
	return &hostList{
		HostSelectionPolicy: p,
		addresses:           addresses,
		removed:             map[*gocql.HostInfo]bool{},
		hosts:               map[string]*gocql.HostInfo{},
		connected:           map[string]bool{},
	}
}

// AddHost implements gocql.HostStateNotifier.
func (l *hostList) AddHost(host *gocql.HostInfo) {
	l.changeMu.Lock()
	defer l.changeMu.Unlock()
	if l.removed[host] {
		return
	}
	l.mu.Lock()
	l.hosts[host.HostID()] = host
	l.mu.Unlock()
	l.HostSelectionPolicy.AddHost(host)
}

// RemoveHost implements gocql.HostStateNotifier.
func (l *hostList) RemoveHost(host *gocql.HostInfo) {
	l.changeMu.Lock()
	defer l.changeMu.Unlock()
	l.removed[host] = true
	l.mu.Lock()
	delete(l.hosts, host.HostID())
	delete(l.connected, host.HostID())
	l.mu.Unlock()
	l.addresses.forgetFailure(host)
	l.HostSelectionPolicy.RemoveHost(host)
	// A new host may have replaced this host at the same IP address. The driver's policies compare hosts by address,
	// so they ignored the new host as a duplicate. Add it again.
	for _, other := range l.all() {
		if other.Equal(host) { // compares the addresses
			l.HostSelectionPolicy.AddHost(other)
		}
	}
}

// HostUp implements gocql.HostStateNotifier. It does not tell the wrapped policy, for which every host is always up.
// See neverDown.
func (l *hostList) HostUp(host *gocql.HostInfo) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.connected[host.HostID()] = true
}

// Ready implements gocql.ReadyPolicy. While a session opens, the driver calls Ready whenever a host has connected or
// failed to connect. Ready waits up to shortTimeout for the remaining hosts, and reports whether any host is connected.
// So a frozen host delays the start only by shortTimeout, and not by Config.Timeout.
func (l *hostList) Ready() bool {
	deadline := time.Now().Add(shortTimeout)
	for {
		connected, connecting := l.countConnections()
		if connecting == 0 || time.Now().After(deadline) {
			return connected > 0
		}
		<-time.After(readyPoll)
	}
}

// countConnections returns how many hosts have connected, and how many have neither connected nor failed yet.
func (l *hostList) countConnections() (connected, connecting int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for id, host := range l.hosts {
		if l.connected[id] {
			connected++
		} else if l.addresses.failure(host) == nil {
			connecting++
		}
	}
	return connected, connecting
}

// all returns the session's hosts, including those that are down. These are the hosts of the local data centre,
// or of the whole ring in a bootstrap session.
func (l *hostList) all() []*gocql.HostInfo {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.Collect(maps.Values(l.hosts))
}

// countByDataCentre returns the number of hosts of each data centre.
func (l *hostList) countByDataCentre() map[string]int {
	hosts := map[string]int{}
	for _, host := range l.all() {
		hosts[host.DataCenter()]++
	}
	return hosts
}

// hostKey is the context key of onHost.
type hostKey struct{}

// onHost returns a context whose requests go to that host only.
func onHost(ctx context.Context, host *gocql.HostInfo) context.Context {
	return context.WithValue(ctx, hostKey{}, host)
}

// Pick implements gocql.HostSelectionPolicy.
func (l *hostList) Pick(q gocql.ExecutableQuery) gocql.NextHost {
	host, chosen := q.Context().Value(hostKey{}).(*gocql.HostInfo)
	if !chosen {
		return l.HostSelectionPolicy.Pick(q)
	}
	picked := false
	return func() gocql.SelectedHost {
		if picked {
			return nil
		}
		picked = true
		return chosenHost{host}
	}
}

// chosenHost is a gocql.SelectedHost that ignores results.
type chosenHost struct{ host *gocql.HostInfo }

func (h chosenHost) Info() *gocql.HostInfo { return h.host }
func (chosenHost) Mark(error)              {}
