// Package cassandra keeps a board in Apache Cassandra (5.0 or later), for several placed nodes at once.
//
// A partition of package store is one Cassandra partition with the head in static columns, and a commit is one
// conditional batch in it: it moves head_version from n-1 to n and writes the rows, or does nothing, and Paxos orders
// it among all others. A journal continues in a new Cassandra partition, its next bucket, every store.BucketCommits
// commits, so that none grows without bound. bucket.go explains why that is safe with two owners. Heads and rows are
// read serially, which is linearizable with the commits. A journal's entries never change, so a plain read is enough for them.
// Nothing is ever deleted. A partition of claims has no head, and the condition of its batches is on their first row.
//
// When a request times out or its connection breaks, the commit may have been applied, or may be later: Commit returns
// store.ErrUnknown, and the caller sends the same commit again until the outcome is known. The store itself never
// repeats one.
//
// Begin with the tables in schema.go, then read commit.go. host_judge.go decides which Cassandra hosts to avoid.
package cassandra

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"strings"
	"sync"
	"sync/atomic"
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

// Store is a store.Store over a Cassandra keyspace.
type Store struct {
	session       *driverSession
	keyspace      string
	dataCentre    string
	serial        gocql.SerialConsistency
	bucketCommits uint64 // store.BucketCommits; tests lower it

	writeLimit   semaphore // conditional writes
	rowReadLimit semaphore
	scanLimit    semaphore
	otherLimit   semaphore
	health       health

	prober  *hostProber
	probeID uint64 // random; see probeHost
	clocks  hostClocks

	metrics         *metrics
	log             *slog.Logger
	failureLoggedMs atomic.Int64 // when the last failed commit was logged, by the wall clock

	mu       sync.Mutex // guards what follows
	closed   bool
	journals map[store.Partition]progress

	running sync.WaitGroup
}

var (
	_ store.Store           = (*Store)(nil)
	_ store.RangeReader     = (*Store)(nil)
	_ store.BatchReader     = (*Store)(nil)
	_ store.ConfirmedReader = (*Store)(nil)

	_ store.ConfirmedJournalReader = (*Store)(nil)
)

func newStore(session *driverSession, cfg *Config, dataCentre string) *Store {
	s := &Store{
		session:       session,
		keyspace:      cfg.Keyspace,
		dataCentre:    dataCentre,
		serial:        serialConsistencies[cfg.SerialConsistency],
		bucketCommits: store.BucketCommits,
		writeLimit:    make(semaphore, cfg.Slots),
		rowReadLimit:  make(semaphore, rowReadsMax),
		scanLimit:     make(semaphore, scansMax),
		otherLimit:    make(semaphore, otherRequestsMax),
		metrics:       newMetrics(cfg.Metrics),
		log:           cmp.Or(cfg.Log, slog.New(slog.DiscardHandler)),
		journals:      map[store.Partition]progress{},
		probeID:       rand.Uint64(),
	}
	s.prober = &hostProber{policy: session.policy, hosts: session.hosts.all, probe: s.probeHost, log: s.log}
	return s
}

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

// beginCall registers a call that Close has to wait for; end must follow when there is no error.
func (s *Store) beginCall() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed {
		return fmt.Errorf("cassandra: %w", store.ErrClosed)
	}
	s.running.Add(1)
	return nil
}

func (s *Store) endCall() { s.running.Done() }

// Close implements store.Store.
func (s *Store) Close() error {
	s.mu.Lock()
	closed := s.closed
	s.closed = true
	s.mu.Unlock()
	s.running.Wait()
	if !closed {
		s.prober.stop()
		s.closeSession()
	}
	return nil
}

// driverCloseTimeout is how long Close waits for the driver. The driver then goes on closing in the background.
const driverCloseTimeout = 2 * time.Second

// closeSession bounds the driver's Close, which waits for a reconnection that is under way, and can block for ever.
func (s *Store) closeSession() {
	closed := make(chan struct{})
	go func() {
		s.session.Close()
		close(closed)
	}()
	select {
	case <-closed:
	case <-time.After(driverCloseTimeout):
	}
}

// Capabilities implements store.Store.
func (s *Store) Capabilities() store.Capabilities {
	return store.Capabilities{Name: "cassandra", Slots: cap(s.writeLimit), Shared: true}
}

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

// query prepares a statement with the session's default consistency.
func (s *Store) query(ctx context.Context, stmt string, args ...any) *gocql.Query {
	return s.session.Query(s.withKeyspace(stmt), args...).WithContext(ctx)
}
