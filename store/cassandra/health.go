package cassandra

import (
	"context"
	"sync"
	"sync/atomic"
	"time"
)

const (
	// idleAfter is how long after the last write the store counts as idle. Health then starts a write check.
	idleAfter = time.Second
	// failureGrace is how long writes must keep failing before Health reports an error.
	failureGrace = time.Second
	// failureLogEvery is the minimum time between two log lines about failed writes. The metrics count all failures.
	failureLogEvery = time.Second
)

// health remembers how the last conditional writes ended. Reads do not count, because Cassandra may serve reads and
// refuse writes: when a disk is too full, when its commit log has failed, or when a permission was revoked.
//
// When one host dies or freezes, all requests in flight may fail, and the other hosts are slow for some seconds.
// So one failure proves little, and only begins a streak: a run of failed writes with no success in between.
// A write check then has to confirm the failure. A write check is a write that changes nothing: Store.checkWrites.
// Health reports only a confirmed failure. Any successful write ends the streak.
//
// Times are in Unix milliseconds.
type health struct {
	idleCheckRunning atomic.Bool // an idle store runs only one write check at a time

	mu            sync.Mutex // guards what follows
	lastWriteMs   int64      // when the last write ended
	failure       error      // of the last write; nil if Cassandra applied the write or refused its condition
	streakID      uint64     // changes whenever a streak begins or a write succeeds
	streakStartMs int64
	confirmation  confirmation // of the current streak
}

// confirmation says how far the confirmation of a failure has come.
type confirmation int

const (
	confirmationDue     confirmation = iota // if there is a failure, the next call of Health starts a write check
	confirmationRunning                     // that write check has started
	confirmationDone                        // that write check has failed too, so Health reports the failure
)

// recordWriteOutcome records how a conditional write ended, and logs the first failure of a streak. It ignores a write
// that failed because the caller cancelled it. The log says "retrying" because the caller of Commit sends a failed
// commit again.
func (s *Store) recordWriteOutcome(ctx context.Context, err error) {
	nowMs := time.Now().UnixMilli()
	if beginsStreak := s.health.record(ctx, nowMs, err); !beginsStreak {
		return
	}
	loggedMs := s.failureLoggedMs.Load()
	if hasElapsed(failureLogEvery, loggedMs, nowMs) && s.failureLoggedMs.CompareAndSwap(loggedMs, nowMs) {
		s.log.Warn("a write to Cassandra failed; retrying", "keyspace", s.keyspace, "error", oneLine(err.Error()))
	}
}

// hasElapsed reports whether d has passed since sinceMs. It is also true if the clock was set back.
func hasElapsed(d time.Duration, sinceMs, nowMs int64) bool {
	return nowMs < sinceMs || nowMs-sinceMs >= d.Milliseconds()
}

// record notes how a write ended, and reports whether that begins a streak.
func (h *health) record(ctx context.Context, nowMs int64, err error) (beginsStreak bool) {
	if err != nil && ctx.Err() != nil {
		return false
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	continuesStreak := err != nil && h.failure != nil
	if !continuesStreak {
		h.streakID++
		h.streakStartMs = nowMs
		h.confirmation = confirmationDue
	}
	h.lastWriteMs = nowMs
	h.failure = err
	return err != nil && !continuesStreak
}

// healthStatus is the result of health.poll.
type healthStatus struct {
	err             error  // the confirmed failure, or nil
	idle            bool   // no write has ended for idleAfter
	streakToConfirm uint64 // if not 0, the caller must run a write check, and pass this ID and the result to confirm
}

// poll returns the current status. If a failure needs confirmation, poll hands that task to only one caller.
func (h *health) poll(nowMs int64) healthStatus {
	h.mu.Lock()
	defer h.mu.Unlock()
	status := healthStatus{idle: hasElapsed(idleAfter, h.lastWriteMs, nowMs)}
	switch {
	case h.confirmation == confirmationDone:
		status.err = h.failure
	case h.confirmation == confirmationDue && h.failure != nil:
		h.confirmation = confirmationRunning
		status.streakToConfirm = h.streakID
	}
	return status
}

// confirm records the result of the write check for a streak. It ignores the result if that streak has ended.
// A successful check has already ended the streak, through record.
func (h *health) confirm(nowMs int64, streakID uint64, err error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if err == nil || h.streakID != streakID {
		return
	}
	if hasElapsed(failureGrace, h.streakStartMs, nowMs) {
		h.confirmation = confirmationDone
	} else { // the same short fault may have caused both failures, so check again
		h.confirmation = confirmationDue
	}
}

// markUnusable records that Cassandra is reachable, but the board has an unknown format.
func (h *health) markUnusable(err error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.failure = err
	h.confirmation = confirmationDone
}
