package cassandra

import (
	"context"
	"time"

	"github.com/placed-board/placed/store"
)

// formatImpossible is a format number that no board ever has.
const formatImpossible = -1

// Health implements store.Store. It returns at once, and judges by the latest writes. If the store is idle or writes
// have begun to fail, it starts a write check in the background. A later call reports the result.
// Health does not know the free disk space.
func (s *Store) Health(context.Context) store.Health {
	status := s.health.poll(time.Now().UnixMilli())
	switch {
	case status.streakToConfirm != 0: // do not wait for an earlier check, which may be stuck on the failed host
		s.startWriteCheck(func(err error) { s.health.confirm(time.Now().UnixMilli(), status.streakToConfirm, err) })
	case status.idle && s.health.idleCheckRunning.CompareAndSwap(false, true):
		s.startWriteCheck(func(error) { s.health.idleCheckRunning.Store(false) })
	}
	return store.Health{Err: status.err, Avoided: s.session.policy.avoided()}
}

// startWriteCheck runs checkWrites in the background, and calls done with the result. The check does not queue behind
// other requests. The driver's timeout limits its duration.
func (s *Store) startWriteCheck(done func(error)) {
	if err := s.beginCall(); err != nil {
		done(err)
		return
	}
	go func() {
		defer s.endCall()
		avoidedBefore := len(s.session.policy.avoided())
		err := s.checkWrites(context.Background())
		if err != nil && len(s.session.policy.avoided()) > avoidedBefore {
			// A host was found faulty meanwhile, and the check may have gone there. The next check avoids that host.
			err = s.checkWrites(context.Background())
		}
		done(err)
	}()
}

// checkWrites checks that Cassandra accepts commits, and that the board still has a known format.
//
// It sends a conditional write whose condition never holds. That write changes nothing, but needs all that a commit
// needs: a quorum that writes, the permission to write, and disks with space. It is sent as a batch, because
// Cassandra checks the disk space for a conditional write only in a batch.
func (s *Store) checkWrites(ctx context.Context) error {
	const newFormat, expectedFormat = formatImpossible, formatImpossible
	b := s.newBatch(ctx)
	b.Query(s.withKeyspace(formatWrite), newFormat, boardID, expectedFormat)
	start := time.Now()
	var format int                            // the board's real format; stays 0 if the keyspace has no board yet
	_, err := s.executeBatch(b, nil, &format) // the answer has the columns id and format
	s.metrics.observe(ctx, requestKind{op: opMeta}, start, err)
	boardExists := err == nil && format != 0
	if boardExists && !knownFormat(format) {
		err = s.formatError(format)
		s.health.markUnusable(err)
		return err
	}
	s.recordWriteOutcome(ctx, err)
	return err
}
