package cassandra

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gocql/gocql"

	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/test/kit/testlog"
)

// cassandraError is an answer of Cassandra with that error code.
type cassandraError int

func (e cassandraError) Code() int       { return int(e) }
func (e cassandraError) Message() string { return e.Error() }
func (e cassandraError) Error() string   { return fmt.Sprintf("error %#x", int(e)) }

// behaviour says how a host answers probes.
type behaviour struct {
	after, jitter time.Duration
	err           error
}

var (
	healthyHost  = behaviour{after: 5 * time.Millisecond, jitter: 60 * time.Millisecond}
	deadHost     = behaviour{err: gocql.ErrNoConnections}
	frozenHost   = behaviour{after: time.Hour}
	isolatedHost = behaviour{err: cassandraError(gocql.ErrCodeUnavailable)}
)

func newHost(id string, lastByte int) *gocql.HostInfo {
	host := &gocql.HostInfo{}
	host.SetHostID(id)
	return host.SetConnectAddress(net.IPv4(127, 0, 0, byte(lastByte)))
}

func pickedIDs(next gocql.NextHost) string {
	var ids strings.Builder
	for host := next(); host != nil; host = next() {
		ids.WriteString(host.Info().HostID())
	}
	return ids.String()
}

// probedRing probes the hosts a, b and so on in virtual time. As a policy, it picks them in that order.
type probedRing struct {
	gocql.HostSelectionPolicy

	policy *avoidPolicy
	log    testlog.Buffer

	mu         sync.Mutex // guards what follows
	hosts      []*gocql.HostInfo
	behaviours map[string]behaviour
	probes     int
}

func startProbedRing(t *testing.T, behaviours ...behaviour) *probedRing {
	t.Helper()
	r := &probedRing{behaviours: map[string]behaviour{}}
	for i, b := range behaviours {
		id := string(rune('a' + i))
		r.hosts = append(r.hosts, newHost(id, i+1))
		r.behaviours[id] = b
	}
	r.policy = newAvoidPolicy(r)
	prober := &hostProber{policy: r.policy, hosts: r.all, probe: r.probe, log: r.log.Logger()}
	prober.start(t.Context())
	t.Cleanup(prober.stop)
	return r
}

func startHealthyRing(t *testing.T) *probedRing {
	t.Helper()
	r := startProbedRing(t, healthyHost, healthyHost, healthyHost)
	<-time.After(5 * time.Second)
	return r
}

func (r *probedRing) all() []*gocql.HostInfo {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Clone(r.hosts)
}

func (r *probedRing) set(b behaviour, ids ...string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, id := range ids {
		r.behaviours[id] = b
	}
}

func (r *probedRing) probe(ctx context.Context, host *gocql.HostInfo) error {
	r.mu.Lock()
	b := r.behaviours[host.HostID()]
	r.probes++
	r.mu.Unlock()
	select {
	case <-time.After(b.after + rand.N(b.jitter+1)):
		return b.err
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (r *probedRing) Pick(gocql.ExecutableQuery) gocql.NextHost {
	left := r.all()
	return func() gocql.SelectedHost {
		if len(left) == 0 {
			return nil
		}
		host := left[0]
		left = left[1:]
		return chosenHost{host}
	}
}

// wantSteady checks the order of the hosts and the number of avoided ones, all through a period.
func (r *probedRing) wantSteady(t *testing.T, period time.Duration, order string, avoided int) {
	t.Helper()
	for start := time.Now(); time.Since(start) < period; <-time.After(100 * time.Millisecond) {
		if got, list := pickedIDs(r.policy.Pick(nil)), r.policy.avoided(); got != order || len(list) != avoided {
			t.Fatalf("after %v: order %s, avoiding %v; want %s and %d", time.Since(start), got, list, order, avoided)
		}
	}
}

// A third of the players wait for as long as a faulty host comes first.
func TestFaultyHostIsAvoidedUntilItWorks(t *testing.T) {
	timesOut := behaviour{after: 5 * time.Second, err: cassandraError(gocql.ErrCodeReadTimeout)}
	for name, c := range map[string]struct {
		fault  behaviour
		within time.Duration
		cause  string
	}{
		"dead":         {deadHost, 1300 * time.Millisecond, causeSilent},
		"frozen":       {frozenHost, 3700 * time.Millisecond, causeSilent},
		"slow":         {behaviour{after: 400 * time.Millisecond}, 5 * time.Second, causeSlow},
		"very slow":    {behaviour{after: 3 * time.Second}, 3700 * time.Millisecond, causeSlow},
		"just cut off": {timesOut, 3700 * time.Millisecond, causeCutOff},
		"long cut off": {isolatedHost, 1300 * time.Millisecond, causeCutOff},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				r := startHealthyRing(t)
				r.set(c.fault, "a")
				<-time.After(c.within)
				r.wantSteady(t, time.Minute, "bca", 1)
				want := store.AvoidedHost{Address: "127.0.0.1:0", Cause: c.cause}
				if got := r.policy.avoided()[0]; got != want {
					t.Errorf("got %v, want %v", got, want)
				}
				r.set(healthyHost, "a")
				<-time.After(20 * time.Second)
				r.wantSteady(t, time.Minute, "abc", 0)
				if log := r.log.String(); strings.Count(log, "avoiding") != 1 || strings.Count(log, "again") != 1 {
					t.Errorf("want one line for each change, got:\n%s", log)
				}
			})
		})
	}
}

func TestFlappingHostStaysAvoided(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := startHealthyRing(t)
		r.set(deadHost, "a")
		<-time.After(2 * time.Second)
		for range 10 {
			r.set(healthyHost, "a")
			r.wantSteady(t, 6*time.Second, "bca", 1)
			r.set(deadHost, "a")
			r.wantSteady(t, 2*time.Second, "bca", 1)
		}
	})
}

// To avoid a host of a busy ring would load the others more, and wake the operator for the wrong machine.
func TestEqualHostsAreNotAvoided(t *testing.T) {
	for name, b := range map[string]behaviour{
		"healthy": healthyHost,
		"busy":    {after: time.Second, jitter: 1500 * time.Millisecond},
		"frozen":  frozenHost,
		"dead":    deadHost,
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				r := startHealthyRing(t)
				r.set(b, "a", "b", "c")
				r.wantSteady(t, 5*time.Minute, "abc", 0)
			})
		})
	}
}

func TestRecoveredHostIsUsedIfTheOthersFail(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := startProbedRing(t, healthyHost, healthyHost, deadHost)
		<-time.After(2 * time.Second)
		r.set(healthyHost, "c")
		r.set(deadHost, "a", "b")
		<-time.After(3 * time.Second)
		r.wantSteady(t, time.Minute, "cab", 2)
	})
}

func TestOnlySomeErrorsPointAtTheHost(t *testing.T) {
	for err, want := range map[error]string{
		cassandraError(gocql.ErrCodeUnavailable):  "bca",
		cassandraError(gocql.ErrCodeOverloaded):   "bca",
		gocql.ErrTimeoutNoResponse:                "bca",
		cassandraError(gocql.ErrCodeWriteTimeout): "abc", // contention
		cassandraError(gocql.ErrCodeInvalid):      "abc", // a guardrail
	} {
		synctest.Test(t, func(t *testing.T) {
			r := startHealthyRing(t)
			r.policy.Pick(nil)().Mark(err)
			if got := pickedIDs(r.policy.Pick(nil)); got != want {
				t.Errorf("order after %v: got %s, want %s", err, got, want)
			}
			named := (&driverSession{policy: r.policy}).withHost(err)
			if !strings.Contains(named.Error(), "host 127.0.0.1:") {
				t.Errorf("%q does not name the host", named)
			}
		})
	}
}

// In a ring that is busy everywhere, a refused request says nothing about the host that it happened to reach.
func TestOverloadOfAllHostsBlamesNone(t *testing.T) {
	for _, err := range []error{cassandraError(gocql.ErrCodeOverloaded), gocql.ErrTimeoutNoResponse} {
		synctest.Test(t, func(t *testing.T) {
			busy := behaviour{after: time.Second}
			r := startProbedRing(t, busy, busy, busy)
			<-time.After(5 * time.Second)
			r.policy.Pick(nil)().Mark(err)
			r.wantSteady(t, time.Minute, "abc", 0)
		})
	}
}

func TestHostIsAvoidedFromTheStartUntilItIsReplaced(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := startProbedRing(t, frozenHost, behaviour{}, behaviour{})
		synctest.Wait()
		r.wantSteady(t, time.Second, "bca", 0)
		<-time.After(2 * time.Second)
		r.wantSteady(t, time.Minute, "bca", 1)
		r.mu.Lock()
		r.hosts[0] = newHost("d", 4)
		r.mu.Unlock()
		<-time.After(2 * time.Second)
		r.wantSteady(t, time.Minute, "dbc", 0)
	})
}

func TestProbesAreFew(t *testing.T) {
	for hosts, most := range map[int]int{1: 0, 3: 330} {
		synctest.Test(t, func(t *testing.T) {
			r := startProbedRing(t, slices.Repeat([]behaviour{healthyHost}, hosts)...)
			<-time.After(100 * time.Second)
			r.mu.Lock()
			defer r.mu.Unlock()
			if r.probes > most {
				t.Errorf("%d probes of %d hosts in 100 s, want at most %d", r.probes, hosts, most)
			}
		})
	}
}
