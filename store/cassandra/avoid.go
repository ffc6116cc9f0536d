package cassandra

import (
	"errors"
	"sync"
	"time"

	"github.com/gocql/gocql"
)

// avoidFor is how long a host is tried last after it did not answer in time.
const avoidFor = 10 * time.Second

// avoiding asks hosts that did not answer in time last. A Cassandra node that stands still, or whose machine is gone, keeps its connections
// for about 20 s before it is declared dead, and the driver sends all requests for a partition to the same replica: without this a third of
// the board would wait that long, request after request.
type avoiding struct {
	gocql.HostSelectionPolicy

	mu    sync.Mutex // guards until
	until map[string]time.Time
}

func avoid(p gocql.HostSelectionPolicy) *avoiding {
	return &avoiding{HostSelectionPolicy: p, until: map[string]time.Time{}}
}

// Pick implements gocql.HostSelectionPolicy: the hosts in the order of the policy below, those to avoid after all others.
func (a *avoiding) Pick(q gocql.ExecutableQuery) gocql.NextHost {
	next := a.HostSelectionPolicy.Pick(q)
	var last []gocql.SelectedHost
	return func() gocql.SelectedHost {
		for host := next(); host != nil; host = next() {
			if !a.avoided(host.Info()) {
				return markedHost{host, a}
			}
			last = append(last, host)
		}
		if len(last) == 0 {
			return nil
		}
		host := last[0]
		last = last[1:]
		return markedHost{host, a}
	}
}

func (a *avoiding) avoided(host *gocql.HostInfo) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	until, found := a.until[host.HostID()]
	if found && time.Now().After(until) {
		delete(a.until, host.HostID())
		return false
	}
	return found
}

// markedHost tells its policy how the request to the host has ended.
type markedHost struct {
	gocql.SelectedHost
	policy *avoiding
}

// Mark implements gocql.SelectedHost.
func (h markedHost) Mark(err error) {
	h.SelectedHost.Mark(err)
	if errors.Is(err, gocql.ErrTimeoutNoResponse) {
		h.policy.mu.Lock()
		defer h.policy.mu.Unlock()
		h.policy.until[h.Info().HostID()] = time.Now().Add(avoidFor)
	}
}
