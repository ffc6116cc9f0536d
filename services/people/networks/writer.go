package networks

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/store"
)

// This file writes the queued records in the background.

const (
	// writesAtOnce is how many records a node writes at once. Each is a conditional write of its own, so that it
	// cannot undo an erasure. The embedded store batches them: one sync serves all that are in flight.
	writesAtOnce = 64
	// sharedWritesAtOnce is the same for a store that several nodes use.
	// It is well below a node's share of the commit slots, so that a busy store serves placements first.
	sharedWritesAtOnce = 4
	// flushTimeout is how long Close writes the records that still wait.
	// The remaining users get theirs at a later placement.
	flushTimeout = time.Second
	// retryAfter is how long after a failed write a user's placement queues the record again.
	retryAfter = 10 * time.Second
	// roundLength is how long one round writes records. Operators learn of a failure at the end of its round.
	roundLength = 10 * time.Second
)

var errQueueFull = errors.New("new players come faster than the store can save their networks")

// writeRecords writes queued records for one round. It fails if a record was lost meanwhile.
func (s *Service) writeRecords(ctx context.Context) error {
	round, cancel := context.WithTimeout(ctx, roundLength)
	defer cancel()
	err := s.writeUntil(ctx, func() (arrival, bool) { return s.awaitArrival(round) })
	if s.overflowed.Swap(false) {
		return cmp.Or(err, errQueueFull)
	}
	return err
}

// flush writes the records that still wait when the service stops.
func (s *Service) flush() error {
	ctx, cancel := context.WithTimeout(context.Background(), flushTimeout)
	defer cancel()
	return s.writeUntil(ctx, s.dequeue)
}

// awaitArrival is like dequeue, but waits for a record until ctx ends.
func (s *Service) awaitArrival(ctx context.Context) (a arrival, ok bool) {
	if ctx.Err() != nil {
		return a, false
	}
	a, ok = s.dequeue()
	if ok {
		return a, true
	}
	select {
	case <-ctx.Done():
		return a, false
	case a = <-s.newcomers:
	case a = <-s.returning:
	}
	return a, true
}

// dequeue returns a waiting record, if there is one.
// Newcomers go first, because most other users have a record already.
func (s *Service) dequeue() (a arrival, ok bool) {
	for _, queue := range []chan arrival{s.newcomers, s.returning} {
		select {
		case a = <-queue:
			return a, true
		default:
		}
	}
	return a, false
}

// writeUntil writes records in parallel until next has no more or ctx ends. It returns one of the failures.
func (s *Service) writeUntil(ctx context.Context, next func() (arrival, bool)) error {
	writeSome := func() (failure error) {
		for ctx.Err() == nil {
			a, ok := next()
			if !ok {
				break
			}
			failure = cmp.Or(s.writeAndRemember(ctx, a), failure)
		}
		return failure
	}
	count := writesAtOnce
	if s.cfg.Store.Capabilities().Shared {
		count = sharedWritesAtOnce
	}
	var writers errgroup.Group
	for range count {
		writers.Go(func() error { return worker.Catch(writeSome) })
	}
	return writers.Wait()
}

// writeAndRemember writes a record, and notes when the user needs one again.
func (s *Service) writeAndRemember(ctx context.Context, a arrival) error {
	dueMs, err := s.write(ctx, a)
	switch {
	case err == nil:
		s.signIns.Remove(a.user)
		s.dueMs.Add(a.user, dueMs)
	case ctx.Err() != nil:
		s.enqueue(a) // the service is stopping, so leave the record to flush
	default:
		s.dueMs.Add(a.user, time.Now().Add(retryAfter).UnixMilli())
	}
	return err
}

// write stores a record, unless the user already has one with the current salt.
// It returns when that salt will be replaced.
func (s *Service) write(ctx context.Context, a arrival) (dueMs int64, _ error) {
	ctx, cancel := context.WithTimeout(ctx, storeTimeout)
	defer cancel()
	salt, err := s.currentSalt(ctx)
	if err != nil {
		return 0, err
	}
	dueMs = salt.MadeMs + saltUsedMs
	next := record{
		Network:   salt.id(s.cfg.SessionKey, a.from.Network),
		Proxy:     a.from.Proxy,
		SaltMs:    salt.MadeMs,
		ArrivedMs: a.atMs,
	}
	justSignedIn := s.signIns.Contains(a.user) && time.Now().UnixMilli()-a.atMs < newcomerMs
	if justSignedIn { // such a user rarely has a record, so try an insert before any read
		value := encode(next)
		stored, err := store.ClaimKey(recordRow(a.user)).Update(ctx, s.cfg.Store, nil, store.Insert(value))
		if err != nil || bytes.Equal(stored, value) {
			return dueMs, err
		}
	}
	_, err = recordRow(a.user).updateAfter(ctx, store.Confirmed(s.cfg.Store), s.cfg.Store, func(r *record) error {
		if !r.Erased && r.SaltMs != salt.MadeMs {
			next.ArrivedMs = cmp.Or(r.ArrivedMs, a.atMs)
			*r = next
		}
		return nil
	})
	return dueMs, err
}

// currentSalt returns the salt for new records. It stores a new one if that is due.
func (s *Service) currentSalt(ctx context.Context) (salt, error) {
	if current, ok := s.known.Load().saltInUse(time.Now().UnixMilli()); ok {
		return current, nil
	}
	st, err := s.changeState(ctx, s.cfg.Store, func(st *state, nowMs int64) error {
		st.renewSalt(nowMs)
		return nil
	})
	if err != nil {
		return salt{}, err
	}
	return st.Salts[len(st.Salts)-1], nil
}
