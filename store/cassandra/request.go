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

// Limits of the requests in flight. Further requests wait. Commits have their own limit, Config.Slots.
// Each kind has its own limit, so that readers of history cannot delay the reads that placements need.
const (
	rowReadsMax      = 32 // reads of rows by their keys
	scansMax         = 16 // reads of a page of a journal or of a shard
	otherRequestsMax = 32 // heads, snapshots and everything else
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

// request calls send, which talks to Cassandra. It applies the limit for that kind of request, records the metrics,
// and makes Close wait. Errors begin with the text in what. A missing row gives store.ErrNotFound.
func (s *Store) request(ctx context.Context, kind requestKind, what string, send func() error) error {
	if err := s.beginCall(); err != nil {
		return err
	}
	defer s.endCall()
	limit := s.limitFor(kind)
	if err := limit.acquire(ctx); err != nil {
		return fmt.Errorf("cassandra: %s: %w", what, err)
	}
	defer limit.release()
	start := time.Now()
	err := send()
	s.metrics.observe(ctx, kind, start, err)
	if errors.Is(err, gocql.ErrNotFound) {
		return fmt.Errorf("cassandra: %s: %w", what, store.ErrNotFound)
	}
	if err != nil {
		return fmt.Errorf("cassandra: %s: %w", what, s.session.withHost(err))
	}
	return nil
}

func (s *Store) limitFor(kind requestKind) semaphore {
	switch kind.op {
	case opRow:
		return s.rowReadLimit
	case opJournal, opRows:
		return s.scanLimit
	}
	return s.otherLimit
}

// withKeyspace replaces the placeholder KEYSPACE in a statement with the keyspace's name.
//
// The session's default keyspace is not enough. For a while after it starts, a host confuses prepared statements
// that have the same text in different keyspaces (CASSANDRA-15252). A batch could then reach another board, or fail
// permanently.
func (s *Store) withKeyspace(stmt string) string {
	return strings.Replace(stmt, "KEYSPACE.", s.keyspace+".", 1)
}

// query builds a query with the session's default consistency.
func (s *Store) query(ctx context.Context, stmt string, args ...any) *gocql.Query {
	return s.session.Query(s.withKeyspace(stmt), args...).WithContext(ctx)
}

// serialQuery builds a serial read.
func (s *Store) serialQuery(ctx context.Context, stmt string, args ...any) *gocql.Query {
	return s.query(ctx, stmt, args...).Consistency(s.serialLevel())
}

// serialLevel returns the consistency level of a serial read. The driver has no API for such reads. The conversion
// works because both of its consistency types use the protocol's numbers.
func (s *Store) serialLevel() gocql.Consistency { return gocql.Consistency(s.serial) }

// quorumLevel returns the consistency level of a plain read that asks as many replicas as a serial read.
// Such a read sees every commit that Cassandra has acknowledged. It can miss a commit whose outcome is unknown.
func (s *Store) quorumLevel() gocql.Consistency {
	if s.serial == gocql.Serial {
		return gocql.Quorum
	}
	return gocql.LocalQuorum
}
