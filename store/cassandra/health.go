package cassandra

import (
	"context"
	"sync"
	"sync/atomic"
	"time"
)

const (
	// idleAfter is how old the last write's result may be before Health starts a probe.
	idleAfter = time.Second
	// failureGrace is how long writes must keep failing before Health reports an error.
	failureGrace = time.Second
	// failureLogEvery is the minimum time between two log lines about failed commits. Failures in between are counted by the metrics alone.
	failureLogEvery = time.Second
)

// health remembers how the last commits ended. Reads do not count, because Cassandra may serve reads and refuse writes: when a disk is too
// full, when its commit log failed, or when a grant was revoked.
//
// When one Cassandra node dies or freezes, all requests in flight may fail, and the other nodes are slow for some
// seconds. So one failure proves little. Health reports an error only if a later probe also fails, with no success in
// between.
type health struct {
	idleCheckRunning atomic.Bool

	mu         sync.Mutex // guards what follows
	lastMs     int64      // when the last commit ended, by the wall clock
	failure    error      // of the last commit; nil: it was applied or refused
	sinceMs    int64      // when the first commit failed after the last success
	streak     uint64     // identifies the current run of consecutive failures
	confirming bool       // a probe was started to confirm the failure
	confirmed  bool       // that probe failed too
}

// recordWriteOutcome records the outcome of a conditional write, and logs why it failed. It ignores writes that the caller
// cancelled.
func (s *Store) recordWriteOutcome(ctx context.Context, err error) {
	now := time.Now().UnixMilli()
	s.health.record(ctx, now, err)
	if err == nil || ctx.Err() != nil {
		return
	}
	logged := s.failureLoggedMs.Load()
	due := now-logged >= failureLogEvery.Milliseconds() || now < logged // the clock may have been set back
	if due && s.failureLoggedMs.CompareAndSwap(logged, now) {
		s.log.Warn("a write to Cassandra failed; retrying", "keyspace", s.keyspace, "error", oneLine(err.Error()))
	}
}

func (h *health) record(ctx context.Context, nowMs int64, err error) {
	if err != nil && ctx.Err() != nil {
		return
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	if err == nil || h.failure == nil {
		h.sinceMs, h.confirming, h.confirmed = nowMs, false, false
		h.streak++
	}
	h.lastMs, h.failure = nowMs, err
}

// status returns the confirmed error, if any, and which probe is due. idle means that the last result is old. A non-zero
// streak identifies an unconfirmed failure; pass it to confirm with the probe's result.
func (h *health) status(nowMs int64) (idle bool, streak uint64, err error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.confirmed {
		err = h.failure
	}
	if h.failure != nil && !h.confirming {
		h.confirming, streak = true, h.streak
	}
	age := nowMs - h.lastMs
	return age < 0 || age >= idleAfter.Milliseconds(), streak, err
}

// confirm records the result of the probe for a streak. A failure within failureGrace of the first may have the same
// cause, so it leads to another probe.
func (h *health) confirm(nowMs int64, streak uint64, err error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if err == nil || h.streak != streak {
		return
	}
	age := nowMs - h.sinceMs
	h.confirmed = age < 0 || age >= failureGrace.Milliseconds()
	h.confirming = h.confirmed
}

// markUnusable records that Cassandra is reachable, but the board has an unknown format.
func (h *health) markUnusable(err error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.failure, h.confirming, h.confirmed = err, true, true
}
