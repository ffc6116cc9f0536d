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
	result, err := s.commit(ctx, c)
	if err != nil {
		return store.Result{}, fmt.Errorf("cassandra: commit %d of %s: %w: %w",
			c.Head.Version, c.Partition, store.ErrUnknown, err)
	}
	return result, nil
}

// commit does the work of Commit. The caller treats every error as an unknown outcome.
func (s *Store) commit(ctx context.Context, c *store.Commit) (store.Result, error) {
	p, version := c.Partition, c.Head.Version
	if s.mayLeaveGap(p, version) {
		head, err := s.Head(ctx, p)
		if err != nil {
			return store.Result{}, err
		}
		if head.Version != version-1 {
			return store.Result{Head: head}, nil
		}
	}
	isFirstOfBlock := p.Class == store.ClassBlock && version == 1
	if isFirstOfBlock {
		if err := s.registerBlock(ctx, board.BlockID(p.Index)); err != nil {
			return store.Result{}, err
		}
	}
	applied, err := s.sendCommit(ctx, c)
	if err != nil {
		return store.Result{}, err
	}
	if !applied {
		return s.refusedResult(ctx, p)
	}
	s.recordConfirmed(p, version)
	if isFirstOfBlock {
		s.markHasCommits(ctx, board.BlockID(p.Index))
	}
	return store.Result{Applied: true}, nil
}

// sendCommit sends the commit's batch once, and records the outcome for the metrics and for Health.
func (s *Store) sendCommit(ctx context.Context, c *store.Commit) (applied bool, err error) {
	start := time.Now()
	batch := s.commitBatch(ctx, c, c.Head.Version-1)
	applied, err = s.executeBatch(batch, ignoredColumns(c.Partition)...)
	s.metrics.observeCAS(ctx, requestKind{opCommit, c.Partition.Class}, start, applied, err)
	s.recordWriteOutcome(ctx, err)
	return applied, err
}

// refusedResult returns the result of a commit whose condition did not hold.
func (s *Store) refusedResult(ctx context.Context, p store.Partition) (store.Result, error) {
	if p.Class == store.ClassClaims { // claims have no head
		return store.Result{}, nil
	}
	// Cassandra's answer had only the version, so read the whole head. It may be newer by now, which callers accept.
	head, err := s.Head(ctx, p)
	return store.Result{Head: head}, err
}
