package cassandra

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/gocql/gocql"

	"github.com/placed-board/placed/store"
)

const (
	// probeEvery is how old the last news of the cluster may be before Health asks for fresh ones.
	probeEvery = time.Second
	// failingFor is how old a failure is at least when Health tells of it.
	failingFor = time.Second
	// failureLogEvery is the least time between two log lines about failed commits. Failures in between are counted by the metrics alone.
	failureLogEvery = time.Second
)

// health remembers how the last commits ended. Reads do not count, because Cassandra may serve reads and refuse writes: when a disk is too
// full, when its commit log failed, or when a grant was revoked.
//
// One Cassandra node of several that dies or stands still can take all requests with it that are under way, which may be all there are,
// and for some seconds the others answer late. So a failure alone says little: Health asks again, and only when that fails too, and
// nothing has succeeded since, is the store away.
type health struct {
	probing atomic.Bool

	mu      sync.Mutex // guards what follows
	newsMs  int64      // when the last commit ended, by the wall clock
	failure error      // of the last commit; nil: it was applied or refused
	sinceMs int64      // when the first commit failed after the last success
	streak  uint64     // numbers the runs of failures without a success between them
	asked   bool       // Health has asked again
	sure    bool       // and that failed
}

// noteCommit records the outcome of a conditional write, and logs why it failed. One that its caller gave up says nothing.
func (s *Store) noteCommit(ctx context.Context, err error) {
	now := time.Now().UnixMilli()
	s.health.noteAt(ctx, now, err)
	if err == nil || ctx.Err() != nil {
		return
	}
	if said := s.failureLoggedMs.Load(); (now-said >= failureLogEvery.Milliseconds() || now < said) && s.failureLoggedMs.CompareAndSwap(said, now) {
		s.log.Warn("a write to Cassandra failed; retrying", "keyspace", s.keyspace, "error", oneLine(err.Error()))
	}
}

func (h *health) noteAt(ctx context.Context, nowMs int64, err error) {
	if err != nil && ctx.Err() != nil {
		return
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	if err == nil || h.failure == nil {
		h.sinceMs, h.asked, h.sure = nowMs, false, false
		h.streak++
	}
	h.newsMs, h.failure = nowMs, err
}

// at returns the store's error at a time, and whether to probe it: because the last outcome is old (idle), or because the first failure may
// be one node's. The outcome of that goes to answered.
func (h *health) at(nowMs int64) (idle bool, doubt uint64, err error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.sure {
		err = h.failure
	}
	if h.failure != nil && !h.asked {
		h.asked, doubt = true, h.streak
	}
	age := nowMs - h.newsMs
	return age < 0 || age >= probeEvery.Milliseconds(), doubt, err
}

// answered takes the outcome of what was asked for a doubt. A failure right after the first may have the same cause: it is asked again.
func (h *health) answered(nowMs int64, doubt uint64, err error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if err == nil || h.streak != doubt {
		return
	}
	age := nowMs - h.sinceMs
	h.sure = age < 0 || age >= failingFor.Milliseconds()
	h.asked = h.sure
}

// unusable notes that the store answers, but with a board that this placed does not know.
func (h *health) unusable(err error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.failure, h.asked, h.sure = err, true, true
}

// Health implements store.Store: it answers at once from how the last commits ended. When those are over a second ago, or have begun
// to fail, it also starts a probe in the background; a later call knows its outcome. The space left on the servers' disks is not known.
func (s *Store) Health(context.Context) store.Health {
	idle, doubt, err := s.health.at(time.Now().UnixMilli())
	switch {
	case doubt != 0: // beside a probe from before, which may wait for the node that is gone
		s.startProbe(func(err error) { s.health.answered(time.Now().UnixMilli(), doubt, err) })
	case idle && s.health.probing.CompareAndSwap(false, true):
		s.startProbe(func(error) { s.health.probing.Store(false) })
	}
	return store.Health{Err: err}
}

// startProbe calls done with the outcome of a probe. It waits for no other request; the driver's timeout bounds it.
func (s *Store) startProbe(done func(error)) {
	if err := s.begin(); err != nil {
		done(err)
		return
	}
	go func() {
		defer s.end()
		done(s.probe(context.Background()))
	}()
}

// boardProbe is a commit that is always refused, since no board has format -1. It needs all that a commit needs: a quorum that writes, the
// permission to write, and disks with space. Cassandra checks the space for conditional writes only if they are batches.
const boardProbe = "UPDATE KEYSPACE.board SET format = ? WHERE id = ? IF format = ?"

// probe asks whether Cassandra takes commits, and whether the board still has the format of this placed.
func (s *Store) probe(ctx context.Context) error {
	const never = -1
	b := s.session.NewBatch(gocql.LoggedBatch).WithContext(ctx).SerialConsistency(s.serial).DefaultTimestamp(false)
	b.Query(s.cql(boardProbe), never, boardID, never)
	began := time.Now()
	format := 0 // stays 0 if there is no board yet
	_, err := s.send(b, nil, &format)
	s.metrics.read(ctx, opMeta, began, err)
	if err == nil && format != 0 && format != store.FormatVersion {
		err = s.otherFormat(format)
		s.health.unusable(err)
		return err
	}
	s.noteCommit(ctx, err)
	return err
}
