package cluster

import (
	"maps"
	"net"
	"slices"
	"sync"
	"time"
)

const (
	// refusalKeptFor is how long Refused lists a node after its last attempt.
	refusalKeptFor = 15 * time.Second
	// refusalsMax is how many hosts Refused lists. Further ones are only counted and logged.
	refusalsMax = 16
)

// Refusal describes a node that could not become a member.
type Refusal struct {
	Host  string
	Err   error // wraps ErrOtherSecret, ErrOtherBoard, ErrOtherProtocol, ErrOtherOwner or ErrOlderRelease
	Nodes int   // the size of its own cluster; 0 if that is unknown

	at time.Time
}

// refusals holds the newest Refusal of each host. It is safe for concurrent use.
type refusals struct {
	mu     sync.Mutex // guards byHost
	byHost map[string]Refusal
}

// Refused returns the nodes that could not become members lately, sorted by host.
// It ignores connections that do not come from a placed node, such as port scans.
func (c *Cluster) Refused() []Refusal { return c.refusals.list() }

// add records that the node at a host:port was refused.
func (r *refusals) add(address string, err error, nodes int) {
	host, _, invalid := net.SplitHostPort(address)
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.byHost == nil {
		r.byHost = map[string]Refusal{}
	}
	_, known := r.byHost[host]
	if invalid == nil && (known || len(r.byHost) < refusalsMax) {
		r.byHost[host] = Refusal{Host: host, Err: err, Nodes: nodes, at: time.Now()}
	}
}

func (r *refusals) list() (list []Refusal) {
	r.mu.Lock()
	defer r.mu.Unlock()
	maps.DeleteFunc(r.byHost, func(_ string, old Refusal) bool { return time.Since(old.at) > refusalKeptFor })
	for _, host := range slices.Sorted(maps.Keys(r.byHost)) {
		list = append(list, r.byHost[host])
	}
	return list
}
