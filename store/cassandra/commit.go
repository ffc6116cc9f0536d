package cassandra

import (
	"context"
	"fmt"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// Commit implements store.Store.
func (s *Store) Commit(ctx context.Context, c *store.Commit) (store.Result, error) {
	if err := c.Validate(); err != nil {
		return store.Result{}, err
	}
	if err := s.beginCall(); err != nil {
		return store.Result{}, err
	}
	defer s.endCall()
	if err := s.writeLimit.acquire(ctx); err != nil {
		return store.Result{}, fmt.Errorf("cassandra: commit %d of %s not sent: %w", c.Head.Version, c.Partition, err)
	}
	defer s.writeLimit.release()
	r, err := s.commit(ctx, c)
	if err != nil {
		return store.Result{}, fmt.Errorf("cassandra: commit %d of %s: %w: %w", c.Head.Version, c.Partition, store.ErrUnknown, err)
	}
	return r, nil
}

func (s *Store) commit(ctx context.Context, c *store.Commit) (store.Result, error) {
	p, version := c.Partition, c.Head.Version
	if p.IsJournal() && s.opensBucket(version) {
		switch head, open, err := s.mayOpenBucket(ctx, p, version); {
		case err != nil:
			return store.Result{}, err
		case !open:
			return store.Result{Head: head}, nil
		}
	}
	start := time.Now()
	applied, err := s.executeBatch(s.commitBatch(ctx, c, version-1), make([]any, notAppliedColumns(p))...) // nil skips a column
	s.metrics.observeCAS(ctx, requestKind{opCommit, p.Class}, start, applied, err)
	s.recordWriteOutcome(ctx, err)
	if err != nil {
		return store.Result{}, err
	}
	if applied {
		s.recordConfirmed(p, version)
		if p.Class == store.ClassBlock && version == 1 {
			s.markHasCommits(ctx, board.BlockID(p.Index))
		}
		return store.Result{Applied: true}, nil
	}
	if p.Class == store.ClassClaims {
		return store.Result{}, nil
	}
	// A rejected batch returns only the version, so read the head. It may be newer by now, which is fine for the caller.
	head, err := s.Head(ctx, p)
	return store.Result{Head: head}, err
}
