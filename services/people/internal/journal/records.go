package journal

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/store"
)

const (
	// CommitTimeout limits one attempt to commit. After a timeout, the outcome is unknown and the commit is retried.
	CommitTimeout = 5 * time.Second
	// retryMin and retryMax bound the exponential backoff between attempts.
	retryMin = 20 * time.Millisecond
	retryMax = time.Second
)

// execute decides, commits, and decides again when another node's record came first.
func (j *Journal[R]) execute(r request[R]) error {
	for {
		record, err := r.decide()
		if err != nil || record == nil {
			return err
		}
		value, err := j.cfg.Encode(record)
		if err != nil {
			return err
		}
		committed, err := j.commit(value, r.isUpkeep)
		if err != nil || committed {
			return err
		}
	}
}

// commit writes the next record and catches up. It returns false if another node's record took that version.
// It retries until the outcome is known or the journal closes. Otherwise, a record that seemed lost could take effect
// later on every node except this one.
func (j *Journal[R]) commit(value []byte, isUpkeep bool) (bool, error) {
	attempt := rand.Uint64() | 1 // never 0, which means no attempt
	commit := &store.Commit{
		Partition: j.cfg.Partition,
		Head:      store.Head{Version: j.version + 1, Attempt: attempt, Owner: j.cfg.Owner},
		Rows:      []store.Row{{Value: value}},
		Upkeep:    isUpkeep,
	}
	var backoff Backoff
	maybeApplied := false // the commit may have been applied, or may yet be
	committed := false    // the record is in the journal, even if the read that found it failed later
	for {
		attemptCtx, cancel := context.WithTimeout(j.ctx, CommitTimeout)
		result, err := j.cfg.Store.Commit(attemptCtx, commit)
		answered := err == nil
		if answered {
			var found bool
			found, err = j.catchUpAndFind(attemptCtx, j.cfg.Store, value)
			committed = committed || found || result.Applied
		}
		cancel()
		outcomeUnknown := errors.Is(err, store.ErrUnknown) || errors.Is(err, context.DeadlineExceeded)
		if answered || outcomeUnknown {
			maybeApplied = true
		}
		unreadable := errors.Is(err, store.ErrCorrupt) || errors.Is(err, store.ErrFormat)
		applied := committed && j.version >= commit.Head.Version
		switch {
		case err == nil:
			return committed, nil
		case applied && unreadable: // a later record is unreadable, which the next poll reports
			return true, nil
		case answered && unreadable:
			return false, err
		case !maybeApplied:
			return false, fmt.Errorf("%s: %w", j.cfg.Name, err)
		}
		if err := backoff.Sleep(j.ctx); err != nil {
			return false, fmt.Errorf("%s: %w: %w", j.cfg.Name, board.ErrUnknown, err)
		}
	}
}

// CatchUp applies the records that this node lacks. After Start, only decisions may call it.
func (j *Journal[R]) CatchUp(ctx context.Context) error { return j.catchUp(ctx, j.cfg.Store) }

func (j *Journal[R]) catchUp(ctx context.Context, st store.Journals) error {
	_, err := j.catchUpAndFind(ctx, st, nil)
	if err == nil && !j.IsLoaded() {
		close(j.loaded)
	}
	return err
}

// Refresh is like CatchUp, but reads nothing if the journal is loaded and no other node can write it.
func (j *Journal[R]) Refresh() error {
	if j.IsLoaded() && !j.cfg.Store.Capabilities().Shared {
		return nil
	}
	return j.CatchUp(j.ctx)
}

// poll is like Refresh, but may miss a record whose writer is still waiting for the store's confirmation.
func (j *Journal[R]) poll() error {
	if j.IsLoaded() && j.cfg.Store.Capabilities().Shared {
		return j.catchUp(j.ctx, store.ConfirmedJournals(j.cfg.Store))
	}
	return j.Refresh()
}

// catchUpAndFind applies the new records, and reports whether one of them has the bytes of value.
func (j *Journal[R]) catchUpAndFind(ctx context.Context, st store.Journals, value []byte) (found bool, _ error) {
	for stored, err := range st.Journal(ctx, j.cfg.Partition, j.version+1) {
		if err != nil {
			return found, fmt.Errorf("%s: read: %w", j.cfg.Name, err)
		}
		if err := j.cfg.Apply(ctx, stored); err != nil {
			return found, err
		}
		j.version++
		found = found || bytes.Equal(stored.Value, value)
	}
	return found, nil
}

// Loaded returns a channel that closes once the journal has been read to its end.
func (j *Journal[R]) Loaded() <-chan struct{} { return j.loaded }

// IsLoaded reports whether the journal has been read to its end once.
func (j *Journal[R]) IsLoaded() bool {
	select {
	case <-j.loaded:
		return true
	default:
		return false
	}
}

// Backoff paces the retries of one write. The zero value is ready.
type Backoff struct {
	pause time.Duration // the last one
}

// Sleep waits twice as long as the last time, between retryMin and retryMax. It fails if ctx ends first.
func (b *Backoff) Sleep(ctx context.Context) error {
	b.pause = min(2*b.pause, retryMax)
	b.pause = max(b.pause, retryMin)
	if !worker.Sleep(ctx, b.pause) {
		return ctx.Err()
	}
	return nil
}
