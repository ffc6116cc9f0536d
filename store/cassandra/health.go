package cassandra

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/placed-board/placed/store"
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

// Health implements store.Store. It returns immediately, based on the latest commits. If those are older than
// idleAfter or have begun to fail, it starts a background probe, whose result a later call reports. Free disk space is
// not known.
func (s *Store) Health(context.Context) store.Health {
	idle, streak, err := s.health.status(time.Now().UnixMilli())
	switch {
	case streak != 0: // even if an earlier probe is running: it may be stuck on the failed node
		s.startWriteCheck(func(err error) { s.health.confirm(time.Now().UnixMilli(), streak, err) })
	case idle && s.health.idleCheckRunning.CompareAndSwap(false, true):
		s.startWriteCheck(func(error) { s.health.idleCheckRunning.Store(false) })
	}
	return store.Health{Err: err, Avoided: s.session.policy.avoided()}
}

// startWriteCheck calls done with the outcome of a probe. It waits for no other request; the driver's timeout bounds it.
func (s *Store) startWriteCheck(done func(error)) {
	if err := s.beginCall(); err != nil {
		done(err)
		return
	}
	go func() {
		defer s.endCall()
		avoided := len(s.session.policy.avoided())
		err := s.checkWrites(context.Background())
		if err != nil && len(s.session.policy.avoided()) > avoided { // the probe may have gone to the faulty host
			err = s.checkWrites(context.Background())
		}
		done(err)
	}()
}

// checkWrites checks that Cassandra accepts commits, and that the board still has the expected format.
//
// It sends a commit that is always refused, since no board has format -1. That needs all that a commit needs: a quorum that writes, the
// permission to write, and disks with space. Cassandra checks the space for conditional writes only if they are batches.
func (s *Store) checkWrites(ctx context.Context) error {
	const never = -1
	b := s.newBatch(ctx)
	b.Query(s.withKeyspace(formatWrite), never, boardID, never)
	start := time.Now()
	format := 0 // stays 0 if there is no board yet
	_, err := s.executeBatch(b, nil, &format)
	s.metrics.observe(ctx, requestKind{op: opMeta}, start, err)
	if err == nil && format != 0 && !knownFormat(format) {
		err = s.formatError(format)
		s.health.markUnusable(err)
		return err
	}
	s.recordWriteOutcome(ctx, err)
	return err
}
