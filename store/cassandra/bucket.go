package cassandra

import (
	"github.com/placed-board/placed/store"
)

// A journal is split into buckets, so that no Cassandra partition grows without bound. Commits 1 to 4096 are in
// bucket 0, the next 4096 in bucket 1, and so on. Each bucket is a Cassandra partition with its own head columns.
//
// Paxos orders only the commits within one bucket. One rule orders the buckets: a process sends the first commit of a
// bucket only if it knows that the previous bucket is full. It knows that from its own applied commit, or from a
// serial read. A full bucket stays full, so that knowledge never expires. As a result, the buckets have no gaps, all
// but the last are full, and the last bucket has the journal's head.
//
// A node that no longer owns the journal cannot break this. Its batch fails the condition: either head_version
// differs, or the bucket that it wants to open exists already.

// progress is what this process knows about a journal's newest version.
type progress struct {
	// confirmed is the highest version that is certainly committed. Our own commit or a serial read has shown it.
	confirmed uint64
	// hint is the version at which searchHead starts. It may come from a snapshot or a plain read, and may be wrong.
	hint uint64
}

// recordConfirmed records a version that the journal has certainly reached.
func (s *Store) recordConfirmed(p store.Partition, version uint64) {
	if !p.IsJournal() || version == 0 {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	old := s.journals[p]
	s.journals[p] = progress{confirmed: max(old.confirmed, version), hint: max(old.hint, version)}
}

// recordHint records an unconfirmed version, at which searchHead starts.
func (s *Store) recordHint(p store.Partition, version uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	old := s.journals[p]
	s.journals[p] = progress{confirmed: old.confirmed, hint: max(old.hint, version)}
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

// mayLeaveGap reports whether the commit of a version would open a bucket, although the previous bucket is not known
// to be full. The caller must then check the journal's head before it sends the commit.
func (s *Store) mayLeaveGap(p store.Partition, version uint64) bool {
	if !p.IsJournal() || !s.opensBucket(version) {
		return false
	}
	return s.progressOf(p).confirmed < version-1
}
