package cassandra

import (
	"context"
	"errors"
	"fmt"

	"github.com/gocql/gocql"

	"github.com/placed-board/placed/store"
)

// A journal's commits 1..4096 are in bucket 0, the next 4096 in bucket 1, and so on. Each bucket is a Cassandra
// partition of its own, with its own head columns, and Paxos orders what happens within one bucket only. One rule
// orders the buckets: a process sends the first commit of a bucket only if it knows that the previous bucket is full.
// It knows that from an applied commit of its own, or from a serial read. A full bucket stays full, so this can be
// cached forever. As a result, buckets 0..k exist without gaps, all but the last are full, and the last has the
// journal's head.
//
// A stale owner fails the batch's condition: either head_version differs, or the bucket that it wants to open already
// exists. If a commit would open a bucket too early, mayOpenBucket rejects it without sending it.

// progress is what this process knows about a journal's newest version.
type progress struct {
	confirmed uint64 // the highest version known to be committed, from our own commit or a serial read; permits opening the next bucket
	hint      uint64 // where the search for the head starts: confirmed, or a snapshot's or poll's version; may be wrong
}

// recordConfirmed records a version that the journal has certainly reached.
func (s *Store) recordConfirmed(p store.Partition, version uint64) {
	if !p.IsJournal() || version == 0 {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	old := s.journals[p]
	s.journals[p] = progress{max(old.confirmed, version), max(old.hint, version)}
}

// recordHint records an unconfirmed version, at which searchHead starts.
func (s *Store) recordHint(p store.Partition, version uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	old := s.journals[p]
	s.journals[p] = progress{old.confirmed, max(old.hint, version)}
}

func (s *Store) progressOf(p store.Partition) progress {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.journals[p]
}

// bucketOf returns the bucket of a version >= 1.
func (s *Store) bucketOf(version uint64) int { return int((version - 1) / s.bucketCommits) }

// bucketEnd returns the last version of a bucket.
func (s *Store) bucketEnd(bucket int) uint64 { return uint64(bucket+1) * s.bucketCommits }

// opensBucket reports whether a version is the first of its bucket.
func (s *Store) opensBucket(version uint64) bool { return (version-1)%s.bucketCommits == 0 }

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
