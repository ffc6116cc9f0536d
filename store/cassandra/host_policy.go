package cassandra

import (
	"errors"
	"sync"
	"time"

	"github.com/gocql/gocql"
)

// avoidFor is how long a host is tried last after it did not answer in time.
const avoidFor = 10 * time.Second

// avoidPolicy tries hosts that recently timed out last. A frozen or unreachable Cassandra node keeps its connections
// for about 20 s, and the driver sends all requests for a partition to one replica. Without this policy, requests for a
// third of the board would keep timing out for that long.
type avoidPolicy struct {
	gocql.HostSelectionPolicy

	mu    sync.Mutex // guards until
	until map[string]time.Time
}

func newAvoidPolicy(p gocql.HostSelectionPolicy) *avoidPolicy {
	return &avoidPolicy{HostSelectionPolicy: p, until: map[string]time.Time{}}
}

// Pick implements gocql.HostSelectionPolicy. It keeps the order of the wrapped policy, but moves avoided hosts to the
// end.
func (a *avoidPolicy) Pick(q gocql.ExecutableQuery) gocql.NextHost {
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

func (a *avoidPolicy) avoided(host *gocql.HostInfo) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	until, found := a.until[host.HostID()]
	if found && time.Now().After(until) {
		delete(a.until, host.HostID())
		return false
	}
	return found
}

// markedHost reports timeouts to its policy.
type markedHost struct {
	gocql.SelectedHost
	policy *avoidPolicy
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
