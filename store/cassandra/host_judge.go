package cassandra

import (
	"cmp"
	"errors"
	"slices"
	"time"

	"github.com/gocql/gocql"
)

const (
	// A probe is slow if it takes slowFactor times as long as those of the other hosts, and slowMargin more.
	slowFactor = 3
	slowMargin = 100 * time.Millisecond
	// A host is avoided after slowProbesMax slow probes within slowWindow. Fewer may be garbage collections.
	slowProbesMax = 3
	slowWindow    = 5 * time.Second
	// stalledAfter is the duration from which a single slow probe is enough.
	stalledAfter = 1500 * time.Millisecond
	// probation is how long an avoided host must work before it is used again, so that a flapping host stays avoided.
	probation = 10 * time.Second
)

// hostRecord is what probes and requests have shown about one host.
type hostRecord struct {
	probingSince  time.Time     // zero if no probe is running
	lastProbeTook time.Duration // by the last probe that has ended
	lastProbeErr  error         // of that probe
	everPassed    bool          // some probe has succeeded
	slowAt        []time.Time   // when probes were found slow, within slowWindow

	cause    string    // why the host is suspected; empty if it is not
	blamedAt time.Time // the start of its probation
}

// works reports whether the host's last probe succeeded.
func (r *hostRecord) works() bool { return r.everPassed && r.lastProbeErr == nil }

// latency is the duration of the last probe, or of the running probe if that is already longer.
func (r *hostRecord) latency(now time.Time) time.Duration {
	if r.probingSince.IsZero() {
		return r.lastProbeTook
	}
	return max(r.lastProbeTook, now.Sub(r.probingSince))
}

func (r *hostRecord) blame(now time.Time, cause string) { r.cause, r.blamedAt = cause, now }

// hostJudge decides which hosts to avoid. It judges durations only against those of the other hosts, so a ring that is
// busy everywhere has no suspect. It reads no clock and does no I/O.
type hostJudge map[*gocql.HostInfo]*hostRecord

// setHosts adds new hosts, and forgets those that have left the ring.
func (j hostJudge) setHosts(hosts []*gocql.HostInfo) {
	for host := range j {
		if !slices.Contains(hosts, host) {
			delete(j, host)
		}
	}
	for _, host := range hosts {
		if j[host] == nil {
			j[host] = &hostRecord{}
		}
	}
}

// startProbes returns the hosts to probe now. A host has one probe at a time.
func (j hostJudge) startProbes(now time.Time) (due []*gocql.HostInfo) {
	for host, r := range j {
		if r.probingSince.IsZero() {
			r.probingSince = now
			due = append(due, host)
		}
	}
	return due
}

// probeEnded records the result of a probe. A timeout is left to review, because all hosts may be as slow.
func (j hostJudge) probeEnded(now time.Time, host *gocql.HostInfo, err error) {
	r := j[host]
	if r == nil || r.probingSince.IsZero() {
		return
	}
	r.lastProbeTook, r.lastProbeErr = now.Sub(r.probingSince), err
	r.probingSince = time.Time{}
	if err == nil {
		r.everPassed = true
	} else if !probeTimedOut(err) {
		r.blame(now, causeOf(err))
	}
}

// requestFailed blames a host for an error that points at it. Cassandra's own timeouts do not, because contention
// causes them too. Nor does the disk guardrail: every coordinator refuses a write if any replica is too full.
func (j hostJudge) requestFailed(now time.Time, host *gocql.HostInfo, err error) {
	r := j[host]
	if r == nil {
		return
	}
	code, answered := errorCode(err)
	unavailable := answered && code == gocql.ErrCodeUnavailable
	_, typical, found := j.othersLatency(now, r)
	othersAreQuick := found && muchSlower(stalledAfter, typical)
	overwhelmed := errors.Is(err, gocql.ErrTimeoutNoResponse) || causeOf(err) == causeOverloaded
	if unavailable || overwhelmed && othersAreQuick {
		r.blame(now, cmp.Or(r.cause, causeOf(err)))
	}
}

// review compares the hosts and ends probations. Call it once for each round of probes.
func (j hostJudge) review(now time.Time) {
	for _, r := range j {
		j.compare(now, r)
	}
	needed := !j.anyHealthy() // a host on probation is better than none
	for _, r := range j {
		answered := r.works() && r.probingSince.IsZero()
		if answered && (needed || now.Sub(r.blamedAt) >= probation) {
			r.cause = ""
		}
	}
}

// compare blames a host whose probes take much longer than those of the others.
func (j hostJudge) compare(now time.Time, r *hostRecord) {
	fastest, typical, found := j.othersLatency(now, r)
	if !found {
		return
	}
	latency := r.latency(now)
	if r.lastProbeErr != nil {
		if r.cause != "" || muchSlower(latency, fastest) {
			r.blame(now, causeOf(r.lastProbeErr))
		}
		return
	}
	if !muchSlower(latency, typical) {
		return
	}
	r.slowAt = slices.DeleteFunc(r.slowAt, func(at time.Time) bool { return now.Sub(at) > slowWindow })
	r.slowAt = append(r.slowAt, now)
	if r.cause == "" && latency < stalledAfter && len(r.slowAt) < slowProbesMax {
		return
	}
	if muchSlower(r.lastProbeTook, typical) {
		r.blame(now, causeSlow)
	} else { // the running probe will tell more
		r.blame(now, cmp.Or(r.cause, causeSilent))
	}
}

// othersLatency returns the lowest and the median latency of the other hosts, except those whose last probe failed.
func (j hostJudge) othersLatency(now time.Time, except *hostRecord) (fastest, typical time.Duration, found bool) {
	var latencies []time.Duration
	for _, r := range j {
		if r != except && r.works() {
			latencies = append(latencies, r.latency(now))
		}
	}
	if len(latencies) == 0 {
		return 0, 0, false
	}
	slices.Sort(latencies)
	return latencies[0], latencies[len(latencies)/2], true
}

func muchSlower(latency, than time.Duration) bool { return latency > slowFactor*than+slowMargin }

// anyHealthy reports whether some host works and is not suspected. If none does, no host is avoided.
func (j hostJudge) anyHealthy() bool {
	for _, r := range j {
		if r.works() && r.cause == "" {
			return true
		}
	}
	return false
}

// comesLast reports whether requests should go to other hosts. A new host has to pass a probe first.
func (j hostJudge) comesLast(host *gocql.HostInfo) bool {
	r := j[host]
	return (r == nil || !r.everPassed || r.cause != "") && j.anyHealthy()
}

// cause returns why a host is avoided, or "" if it is not.
func (j hostJudge) cause(host *gocql.HostInfo) string {
	if r := j[host]; r != nil && j.anyHealthy() {
		return r.cause
	}
	return ""
}
