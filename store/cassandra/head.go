package cassandra

import (
	"context"
	"errors"
	"fmt"

	"github.com/gocql/gocql"

	"github.com/placed-board/placed/store"
)

const (
	shardHeadRead   = "SELECT DISTINCT head_version, head FROM KEYSPACE.shards WHERE shard = ?"
	journalHeadRead = "SELECT DISTINCT head_version, head FROM KEYSPACE.journals WHERE journal = ? AND bucket = ?"
)

// Head implements store.Store.
func (s *Store) Head(ctx context.Context, p store.Partition) (store.Head, error) {
	if !p.Valid() {
		return store.Head{}, fmt.Errorf("cassandra: head of %s: %w", p, store.ErrInvalid)
	}
	if !p.IsJournal() {
		return s.readHead(ctx, gocql.Consistency(s.serial), p, shardHeadRead, int(p.Index))
	}
	h, err := s.searchHead(ctx, gocql.Consistency(s.serial), p)
	if err == nil {
		s.recordConfirmed(p, h.Version)
	}
	return h, err
}

func (s *Store) readHead(
	ctx context.Context, level gocql.Consistency, p store.Partition, stmt string, key ...any,
) (h store.Head, err error) {
	var version int64
	var rest []byte
	err = s.request(ctx, requestKind{opHead, p.Class}, "head of "+p.String(), func() error {
		return s.query(ctx, stmt, key...).Consistency(level).Scan(&version, &rest)
	})
	if errors.Is(err, store.ErrNotFound) {
		return store.Head{}, nil
	}
	if err != nil {
		return store.Head{}, err
	}
	if h, err = decodeHead(version, rest); err != nil {
		return store.Head{}, fmt.Errorf("cassandra: %s: %w", p, err)
	}
	return h, nil
}

// searchHead finds the last bucket that has a head. It searches forward from the hint in doubling steps, and bisects
// once it finds an empty bucket.
//
// With serial reads, it is linearizable although it reads several partitions.
// A head that does not fill its bucket is the journal's head at the
// moment of the read, because the next bucket cannot have been open. A full bucket before an empty one is the journal's head
// at some moment between the two reads, because versions move in steps of one.
func (s *Store) searchHead(ctx context.Context, level gocql.Consistency, p store.Partition) (store.Head, error) {
	var newest store.Head // the head of bucket number last
	last, empty := -1, -1 // the highest bucket seen with a head, the lowest seen without one (-1: none yet)
	step := 1             // doubles with each step forward
	probe := 0
	if hint := s.progressOf(p).hint; hint > 0 {
		probe = s.bucketOf(hint)
	}
	for {
		h, err := s.readHead(ctx, level, p, journalHeadRead, p.String(), probe)
		if err != nil {
			return store.Head{}, err
		}
		switch {
		case h.Version == 0:
			empty = probe
		case s.bucketOf(h.Version) != probe:
			return store.Head{}, fmt.Errorf("cassandra: %s: bucket %d has head %d: %w", p, probe, h.Version, store.ErrCorrupt)
		case h.Version < s.bucketEnd(probe):
			return h, nil
		default:
			last, newest = probe, h
		}
		switch {
		case empty == last+1:
			return newest, nil
		case empty < 0:
			probe = last + step
			step *= 2
		default:
			probe = (last + empty) / 2
		}
	}
}
