package cassandra

import (
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/gocql/gocql"

	"github.com/placed-board/placed/store"
)

// failuresKept is how many failed requests avoidPolicy remembers. The driver's errors do not say which host failed, so
// driverSession.withHost looks that up here. If a failure is already forgotten, its error names no host.
const failuresKept = 64

// avoidPolicy tries faulty hosts last. The driver sends all requests for a partition to its first replica, as long as
// it has a connection there. Without this policy, one faulty Cassandra node of three would stop a third of the board.
type avoidPolicy struct {
	gocql.HostSelectionPolicy

	mu       sync.Mutex // guards what follows
	judge    hostJudge
	failures []hostFailure // the newest last
}

// hostFailure is a request that failed.
type hostFailure struct{ address, message string }

func newAvoidPolicy(p gocql.HostSelectionPolicy) *avoidPolicy {
	return &avoidPolicy{HostSelectionPolicy: p, judge: hostJudge{}}
}

// Pick implements gocql.HostSelectionPolicy. It keeps the order of the wrapped policy, but moves avoided hosts to the
// end. The driver goes on to the next host only if it has no connection, so it never sends a request twice.
func (a *avoidPolicy) Pick(q gocql.ExecutableQuery) gocql.NextHost {
	next := a.HostSelectionPolicy.Pick(q)
	var postponed []gocql.SelectedHost
	return func() gocql.SelectedHost {
		for host := next(); host != nil; host = next() {
			if !a.comesLast(host.Info()) {
				return reportingHost{host, a}
			}
			postponed = append(postponed, host)
		}
		if len(postponed) == 0 {
			return nil
		}
		host := postponed[0]
		postponed = postponed[1:]
		return reportingHost{host, a}
	}
}

func (a *avoidPolicy) comesLast(host *gocql.HostInfo) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.judge.comesLast(host)
}

// startRound judges the probes so far, and returns which of the ring's hosts to probe next.
func (a *avoidPolicy) startRound(hosts []*gocql.HostInfo) []*gocql.HostInfo {
	if len(hosts) == 1 { // requests have no other host to go to, so probes would be useless
		hosts = nil
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	now := time.Now()
	a.judge.setHosts(hosts)
	a.judge.review(now)
	return a.judge.startProbes(now)
}

func (a *avoidPolicy) probeEnded(host *gocql.HostInfo, err error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.judge.probeEnded(time.Now(), host, err)
}

// verdict returns why a host is avoided, or "" if it is not, and the error of its last probe.
func (a *avoidPolicy) verdict(host *gocql.HostInfo) (cause string, probeErr error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if r := a.judge[host]; r != nil {
		probeErr = r.lastProbeErr
	}
	return a.judge.cause(host), probeErr
}

// avoided lists the avoided hosts, sorted by address.
func (a *avoidPolicy) avoided() []store.AvoidedHost {
	a.mu.Lock()
	defer a.mu.Unlock()
	var list []store.AvoidedHost
	for host := range a.judge {
		if cause := a.judge.cause(host); cause != "" {
			list = append(list, store.AvoidedHost{Address: host.ConnectAddressAndPort(), Cause: cause})
		}
	}
	slices.SortFunc(list, func(x, y store.AvoidedHost) int { return strings.Compare(x.Address, y.Address) })
	return list
}

// requestFailed tells the judge about a failed request, and remembers the host for hostThatFailedWith.
func (a *avoidPolicy) requestFailed(host *gocql.HostInfo, err error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.judge.requestFailed(time.Now(), host, err)
	a.failures = append(a.failures, hostFailure{host.ConnectAddressAndPort(), err.Error()})
	if len(a.failures) > failuresKept {
		a.failures = a.failures[1:]
	}
}

// hostThatFailedWith returns the address of the host that last failed with err. It compares messages, because some of
// the driver's errors are not comparable.
func (a *avoidPolicy) hostThatFailedWith(err error) (address string, found bool) {
	message := err.Error()
	a.mu.Lock()
	defer a.mu.Unlock()
	for _, failure := range slices.Backward(a.failures) {
		if failure.message == message {
			return failure.address, true
		}
	}
	return "", false
}

// reportingHost is a picked host that reports the failure of its request to avoidPolicy.
type reportingHost struct {
	gocql.SelectedHost
	policy *avoidPolicy
}

// Mark implements gocql.SelectedHost. The driver calls it with the result of the request. If the caller has cancelled
// the request, the driver passes nil.
func (h reportingHost) Mark(err error) {
	h.SelectedHost.Mark(err)
	if err != nil {
		h.policy.requestFailed(h.Info(), err)
	}
}

// replicasFirst returns a policy that picks a partition's replicas in the ring's order, then the other local hosts.
//
// It must not shuffle the replicas. After the replication factor is raised, the new replicas are empty until a repair,
// and a quorum of them would find no data. The first replica in the ring's order is an old one. As the coordinator,
// it usually includes its own copy in the quorum.
func replicasFirst(dataCentre string) gocql.HostSelectionPolicy {
	return gocql.TokenAwareHostPolicy(nilSafePolicy{gocql.DCAwareRoundRobinPolicy(dataCentre)})
}

// nilSafePolicy prevents a panic. While the only host changes its address, the ring is empty, and the token-aware
// policy asks whether a nil host is local.
type nilSafePolicy struct{ gocql.HostSelectionPolicy }

// IsLocal implements gocql.HostSelectionPolicy.
func (p nilSafePolicy) IsLocal(host *gocql.HostInfo) bool {
	return host != nil && p.HostSelectionPolicy.IsLocal(host)
}
