package cassandra

import (
	"cmp"
	"errors"
	"slices"
	"time"

	"github.com/gocql/gocql"
)

// This file uses these words for hosts:
//
//   - A host is new until its first probe has succeeded.
//   - A host works if its last probe succeeded, however slowly.
//   - A host is suspected from the moment that it is blamed for a failure or for slowness, until its probation ends.
//   - A host is healthy if it works and is not suspected.
//   - A host is avoided if it is suspected and some other host is healthy. Requests go to an avoided host only if no
//     other host has a connection. If no host is healthy, no host is avoided, because the others are no better.

const (
	// A probe is slow if it takes longer than slowFactor times the other hosts' latency, plus slowMargin.
	slowFactor = 3
	slowMargin = 100 * time.Millisecond
	// A host is blamed if it is slow in slowRoundsMax rounds of probes within slowWindow.
	// Fewer slow rounds may come from pauses for garbage collection.
	slowRoundsMax = 3
	slowWindow    = 5 * time.Second
	// A host is blamed at once if a slow probe takes stalledAfter or longer.
	stalledAfter = 1500 * time.Millisecond
	// probation is how long a host stays suspected after it was last blamed. So a host that fails again and again
	// stays avoided.
	probation = 10 * time.Second
)

// hostRecord is what probes and requests have shown about one host.
type hostRecord struct {
	probingSince  time.Time     // the start of the running probe; zero if none is running
	lastProbeTook time.Duration // the duration of the last probe that has ended
	lastProbeErr  error         // the result of that probe
	everPassed    bool          // some probe has succeeded
	slowAt        []time.Time   // the recent rounds in which the host was slow

	cause    string    // why the host is suspected; empty if it is not
	blamedAt time.Time // the start of its probation
}

func (r *hostRecord) isProbing() bool   { return !r.probingSince.IsZero() }
func (r *hostRecord) isSuspected() bool { return r.cause != "" }

// works reports whether the host's last probe succeeded.
func (r *hostRecord) works() bool { return r.everPassed && r.lastProbeErr == nil }

// latency is the duration of the last probe, or of the running probe if that is already longer.
func (r *hostRecord) latency(now time.Time) time.Duration {
	if !r.isProbing() {
		return r.lastProbeTook
	}
	return max(r.lastProbeTook, now.Sub(r.probingSince))
}

// blame makes the host suspected, and starts its probation anew.
func (r *hostRecord) blame(now time.Time, cause string) {
	r.cause = cause
	r.blamedAt = now
}

// blameKeepingCause is like blame, but a host that is suspected already keeps its cause.
func (r *hostRecord) blameKeepingCause(now time.Time, cause string) {
	r.blame(now, cmp.Or(r.cause, cause))
}

// recordSlowRound notes that the host is slow now. It returns in how many rounds the host was slow within slowWindow.
func (r *hostRecord) recordSlowRound(now time.Time) int {
	r.slowAt = slices.DeleteFunc(r.slowAt, func(at time.Time) bool { return now.Sub(at) > slowWindow })
	r.slowAt = append(r.slowAt, now)
	return len(r.slowAt)
}

// hostJudge decides which hosts to avoid. It judges a host's latency only against that of the other hosts. So if the
// whole ring is busy, no host counts as slow. hostJudge reads no clock and does no I/O. avoidPolicy.mu guards it.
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
		if !r.isProbing() {
			r.probingSince = now
			due = append(due, host)
		}
	}
	return due
}

// probeEnded records the result of a probe, and blames the host for any error but a timeout. All hosts may be timing
// out, so review first compares such a host with the others.
func (j hostJudge) probeEnded(now time.Time, host *gocql.HostInfo, err error) {
	r := j[host]
	if r == nil || !r.isProbing() {
		return
	}
	r.lastProbeTook = now.Sub(r.probingSince)
	r.lastProbeErr = err
	r.probingSince = time.Time{}
	if err == nil {
		r.everPassed = true
	} else if !probeTimedOut(err) {
		r.blame(now, causeOf(err))
	}
}

// requestFailed blames a host for a failed request, if the error shows that this host is at fault.
//
// Most errors do not show that. Cassandra also reports a timeout if conditional writes compete for a partition.
// And if the disk of one replica is too full, every coordinator refuses the write.
func (j hostJudge) requestFailed(now time.Time, host *gocql.HostInfo, err error) {
	r := j[host]
	if r == nil {
		return
	}
	code, answered := errorCode(err)
	seesTooFewReplicas := answered && code == gocql.ErrCodeUnavailable
	cannotKeepUp := errors.Is(err, gocql.ErrTimeoutNoResponse) || causeOf(err) == causeOverloaded
	if seesTooFewReplicas || (cannotKeepUp && j.othersAreQuick(now, r)) {
		r.blameKeepingCause(now, causeOf(err))
	}
}

// othersAreQuick reports whether the other hosts keep up with their load. If they do not, the whole ring is busy, and
// one host's timeout or overload is not that host's fault.
//
// A failed request comes without a latency, so stalledAfter stands in for it. The others are then quick if their median
// latency is below about half a second.
func (j hostJudge) othersAreQuick(now time.Time, except *hostRecord) bool {
	_, median, found := j.othersLatency(now, except)
	return found && muchSlower(stalledAfter, median)
}

// review blames the slow hosts, and ends probations. Call it once for each round of probes.
func (j hostJudge) review(now time.Time) {
	for _, r := range j {
		if r.lastProbeErr != nil {
			j.reviewFailedProbe(now, r)
		} else {
			j.reviewLatency(now, r)
		}
	}
	noneHealthy := !j.anyHealthy() // probations then end early, because a host that works again is better than none
	for _, r := range j {
		recovered := r.works() && !r.isProbing() // a probe that is still running may be stuck
		probationOver := noneHealthy || now.Sub(r.blamedAt) >= probation
		if recovered && probationOver {
			r.cause = ""
		}
	}
}

// reviewFailedProbe judges a host whose last probe failed, provided that another host works. A suspected host is
// blamed again. If the host is not suspected, its probe has timed out, because probeEnded blames all other errors at
// once. The host is then blamed if some host answers much faster.
func (j hostJudge) reviewFailedProbe(now time.Time, r *hostRecord) {
	fastest, _, found := j.othersLatency(now, r)
	if !found {
		return
	}
	if r.isSuspected() || muchSlower(r.latency(now), fastest) {
		r.blame(now, causeOf(r.lastProbeErr))
	}
}

// reviewLatency blames a host whose probes take much longer than those of the other hosts.
func (j hostJudge) reviewLatency(now time.Time, r *hostRecord) {
	latency := r.latency(now)
	_, median, found := j.othersLatency(now, r)
	if !found || !muchSlower(latency, median) {
		return
	}
	slowRounds := r.recordSlowRound(now)
	mayBeShortPause := latency < stalledAfter && slowRounds < slowRoundsMax
	if mayBeShortPause && !r.isSuspected() {
		return
	}
	if muchSlower(r.lastProbeTook, median) {
		r.blame(now, causeSlow)
	} else { // only the running probe is slow, and the host may never answer it
		r.blameKeepingCause(now, causeSilent)
	}
}

// othersLatency returns the lowest and the median latency of the other hosts that work. found is false if none works.
func (j hostJudge) othersLatency(now time.Time, except *hostRecord) (fastest, median time.Duration, found bool) {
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

// anyHealthy reports whether some host works and is not suspected.
func (j hostJudge) anyHealthy() bool {
	for _, r := range j {
		if r.works() && !r.isSuspected() {
			return true
		}
	}
	return false
}

// comesLast reports whether requests should try the other hosts first. That holds for avoided hosts and for new hosts.
func (j hostJudge) comesLast(host *gocql.HostInfo) bool {
	r := j[host]
	isNew := r == nil || !r.everPassed
	return (isNew || r.isSuspected()) && j.anyHealthy()
}

// cause returns why a host is avoided, or "" if it is not.
func (j hostJudge) cause(host *gocql.HostInfo) string {
	if r := j[host]; r != nil && j.anyHealthy() {
		return r.cause
	}
	return ""
}
