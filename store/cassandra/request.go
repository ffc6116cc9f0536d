package cassandra

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/gocql/gocql"

	"github.com/placed-board/placed/store"
)

// Bounds of the requests in flight. Further ones wait. Commits have their own bound, Config.Slots.
// Each kind waits apart, so that readers of history cannot delay the rows that placements need.
const (
	rowReadsMax      = 32 // of single rows
	scansMax         = 16 // pages of journals and of rows
	otherRequestsMax = 32 // heads, snapshots and all else
)

// semaphore limits concurrency to its capacity.
type semaphore chan struct{}

func (s semaphore) acquire(ctx context.Context) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	select {
	case s <- struct{}{}:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (s semaphore) release() { <-s }

// request runs one read or unconditional write, with a limit on concurrency and a metric. Close waits for it.
func (s *Store) request(ctx context.Context, kind requestKind, what string, f func() error) error {
	if err := s.beginCall(); err != nil {
		return err
	}
	defer s.endCall()
	limit := s.otherLimit
	switch kind.op {
	case opRow:
		limit = s.rowReadLimit
	case opJournal, opRows:
		limit = s.scanLimit
	}
	if err := limit.acquire(ctx); err != nil {
		return fmt.Errorf("cassandra: %s: %w", what, err)
	}
	defer limit.release()
	start := time.Now()
	err := f()
	s.metrics.observe(ctx, kind, start, err)
	if errors.Is(err, gocql.ErrNotFound) {
		return fmt.Errorf("cassandra: %s: %w", what, store.ErrNotFound)
	}
	if err != nil {
		return fmt.Errorf("cassandra: %s: %w", what, s.session.withHost(err))
	}
	return nil
}

// withKeyspace inserts the keyspace into a statement. The session's keyspace is not enough: for a while after it starts, a Cassandra node
// confuses prepared statements with the same text in different keyspaces (CASSANDRA-15252). A batch could then reach another board, or
// fail permanently.
func (s *Store) withKeyspace(stmt string) string {
	return strings.Replace(stmt, "KEYSPACE.", s.keyspace+".", 1)
}

// query prepares a statement with the session's default consistency.
func (s *Store) query(ctx context.Context, stmt string, args ...any) *gocql.Query {
	return s.session.Query(s.withKeyspace(stmt), args...).WithContext(ctx)
}

// serialQuery prepares a read with serial consistency. The driver has no API for it, but both consistency types have the same values on the
// wire.
func (s *Store) serialQuery(ctx context.Context, stmt string, args ...any) *gocql.Query {
	return s.session.Query(s.withKeyspace(stmt), args...).WithContext(ctx).Consistency(gocql.Consistency(s.serial))
}

// quorum returns the level of a plain read that asks as many replicas as a serial read. It sees every commit that was confirmed.
func (s *Store) quorum() gocql.Consistency {
	if s.serial == gocql.Serial {
		return gocql.Quorum
	}
	return gocql.LocalQuorum
}
