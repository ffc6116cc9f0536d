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

// hostList is the policy that the driver talks to. It collects the hosts that the driver finds, and lets a request
// choose one with onHost. It leaves other requests to the wrapped policy.
//
// The driver asks one host for all of them. Our own queries could reach different hosts. Each omits itself from its
// peers. One host could then be missed and another counted twice.
type hostList struct {
	gocql.HostSelectionPolicy

	addresses *addressBook

	changeMu sync.Mutex               // orders changes of the wrapped policy, which may do I/O; guards removed
	removed  map[*gocql.HostInfo]bool // the driver adds a host after dialling it, even if it was removed meanwhile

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
	// The driver's policies tell hosts apart by IP address, so they have ignored a successor at the same address.
	for _, other := range l.all() {
		if other.Equal(host) {
			l.HostSelectionPolicy.AddHost(other)
		}
	}
}

// HostUp implements gocql.HostStateNotifier. The wrapped policy need not know, see neverDown.
func (l *hostList) HostUp(host *gocql.HostInfo) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.connected[host.HostID()] = true
}

// Ready implements gocql.ReadyPolicy. A new session asks whenever a host has connected or failed to. The other hosts
// then get shortTimeout, and not the whole timeout.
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

// all returns the hosts of the ring, including those that are down.
func (l *hostList) all() []*gocql.HostInfo {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.Collect(maps.Values(l.hosts))
}

// countByDataCentre returns the number of hosts of each data centre.
func (l *hostList) countByDataCentre() map[string]int {
	nodes := map[string]int{}
	for _, host := range l.all() {
		nodes[host.DataCenter()]++
	}
	return nodes
}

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
