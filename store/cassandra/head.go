package cassandra

import (
	"context"
	"errors"
	"fmt"

	"github.com/gocql/gocql"

	"github.com/placed-board/placed/store"
)

// The head is in static columns, which all rows of a partition share. DISTINCT reads them without any row.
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
		return s.readHead(ctx, s.serialLevel(), p, shardHeadRead, int(p.Index))
	}
	h, err := s.searchHead(ctx, s.serialLevel(), p)
	if err == nil {
		s.recordConfirmed(p, h.Version)
	}
	return h, err
}

// readHead reads the head of one shard or bucket. It returns the zero Head if there is none.
func (s *Store) readHead(
	ctx context.Context, level gocql.Consistency, p store.Partition, stmt string, key ...any,
) (store.Head, error) {
	var version int64
	var encoded []byte
	err := s.request(ctx, requestKind{opHead, p.Class}, "head of "+p.String(), func() error {
		return s.query(ctx, stmt, key...).Consistency(level).Scan(&version, &encoded)
	})
	if errors.Is(err, store.ErrNotFound) {
		return store.Head{}, nil
	}
	if err != nil {
		return store.Head{}, err
	}
	head, err := decodeHead(version, encoded)
	if err != nil {
		return store.Head{}, fmt.Errorf("cassandra: %s: %w", p, err)
	}
	return head, nil
}

// searchHead finds a journal's head, which is the head of its last bucket. It searches forward from the hint in
// doubling steps, and bisects once it has found an empty bucket.
//
// With serial reads, the search is linearizable although it reads several partitions. It ends in one of two ways:
//
//   - A bucket is partly filled. The next bucket cannot exist yet, so this was the journal's head during the read.
//   - A bucket is full and the next one is empty. Versions rise in steps of one, so the full bucket had the journal's
//     head at some moment between the two reads.
func (s *Store) searchHead(ctx context.Context, level gocql.Consistency, p store.Partition) (store.Head, error) {
	const none = -1
	lastFull, firstEmpty := none, none // among the buckets that were read so far
	var lastFullHead store.Head
	bucket, step := 0, 1
	if hint := s.progressOf(p).hint; hint > 0 {
		bucket = s.bucketOf(hint)
	}
	for {
		head, err := s.readHead(ctx, level, p, journalHeadRead, p.String(), bucket)
		if err != nil {
			return store.Head{}, err
		}
		switch {
		case head.Version == 0:
			firstEmpty = bucket
		case s.bucketOf(head.Version) != bucket:
			return store.Head{}, fmt.Errorf("cassandra: %s: bucket %d has head %d: %w",
				p, bucket, head.Version, store.ErrCorrupt)
		case head.Version < s.bucketEnd(bucket): // partly filled
			return head, nil
		default:
			lastFull, lastFullHead = bucket, head
		}
		switch firstEmpty {
		case lastFull + 1: // also if bucket 0 is empty: the result is then the zero Head
			return lastFullHead, nil
		case none:
			bucket = lastFull + step
			step *= 2
		default:
			bucket = (lastFull + firstEmpty) / 2
		}
	}
}
