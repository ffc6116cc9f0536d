package cassandra

import (
	"cmp"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"github.com/gocql/gocql"

	"github.com/placed-board/placed/store"
)

// Store is a store.Store over a Cassandra keyspace.
type Store struct {
	session       *driverSession
	keyspace      string
	dataCentre    string
	serial        gocql.SerialConsistency
	bucketCommits uint64 // store.BucketCommits; tests lower it

	// Limits of the requests in flight. request.go has their sizes.
	writeLimit   semaphore // commits and Create
	rowReadLimit semaphore
	scanLimit    semaphore
	otherLimit   semaphore

	health   health
	replicas atomic.Int32 // see Replicas

	prober  *hostProber
	probeID uint64 // random; keeps this store's probes apart from those of other nodes
	clocks  hostClocks

	metrics         *metrics
	log             *slog.Logger
	failureLoggedMs atomic.Int64 // when the last failed write was logged, in Unix milliseconds

	running sync.WaitGroup // the calls that Close waits for

	mu       sync.Mutex // guards what follows
	closed   bool
	journals map[store.Partition]progress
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

// beginCall registers a call that Close has to wait for. If it returns nil, the caller must call endCall.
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
	wasClosed := s.closed
	s.closed = true
	s.mu.Unlock()
	s.running.Wait()
	if !wasClosed {
		s.prober.stop()
		s.closeSession()
	}
	return nil
}

// driverCloseTimeout is how long Close waits for the driver. The driver then goes on closing in the background.
const driverCloseTimeout = 2 * time.Second

// closeSession closes the driver's session, but waits at most driverCloseTimeout. The driver's Close waits for any
// reconnection that is under way, and that can take forever.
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
