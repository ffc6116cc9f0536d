package cassandra

import (
	"context"

	"github.com/placed-board/placed/board"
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

// mayOpenBucket decides whether the commit that opens a bucket may be sent, see bucket.go. If not, the journal's head is returned.
func (s *Store) mayOpenBucket(ctx context.Context, p store.Partition, version uint64) (store.Head, bool, error) {
	if version == 1 {
		if p.Class == store.ClassBlock {
			return store.Head{}, true, s.registerBlock(ctx, board.BlockID(p.Index))
		}
		return store.Head{}, true, nil
	}
	if s.progressOf(p).confirmed >= version-1 {
		return store.Head{}, true, nil
	}
	head, err := s.Head(ctx, p)
	if err != nil {
		return store.Head{}, false, err
	}
	return head, head.Version == version-1, nil
}
