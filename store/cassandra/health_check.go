package cassandra

import (
	"context"
	"time"

	"github.com/placed-board/placed/store"
)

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
