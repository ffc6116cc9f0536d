package cassandra

import (
	"context"
	"fmt"
	"iter"
	"math"

	"github.com/gocql/gocql"

	"github.com/placed-board/placed/store"
)

// Page sizes, in entries. Each page is a query of its own, so that no request stays open while the caller works.
const (
	journalPageRows      = 256 // at most 8 MiB, by store.CommitRowBytesMax
	journalFirstPageRows = 16  // Journal starts with a small page, because many callers stop early
)

const journalPageRead = "SELECT version, value FROM KEYSPACE.journals " +
	"WHERE journal = ? AND bucket = ? AND version >= ? AND version <= ?"

// Journal implements store.Store.
func (s *Store) Journal(ctx context.Context, p store.Partition, from uint64) iter.Seq2[store.JournalEntry, error] {
	if !p.Valid() || !p.IsJournal() {
		return notAJournal(p)
	}
	return func(yield func(store.JournalEntry, error) bool) {
		head, err := s.Head(ctx, p)
		if err != nil {
			yield(store.JournalEntry{}, err)
			return
		}
		s.yieldEntries(ctx, p, from, head.Version, journalFirstPageRows, yield)
	}
}

// ConfirmedJournal implements store.ConfirmedJournalReader. Unlike Journal, it finds the head with plain reads.
// So it sees every commit whose writer has got its answer, but may miss one whose outcome is still unknown.
func (s *Store) ConfirmedJournal(
	ctx context.Context, p store.Partition, from uint64,
) iter.Seq2[store.JournalEntry, error] {
	if !p.Valid() || !p.IsJournal() {
		return notAJournal(p)
	}
	return func(yield func(store.JournalEntry, error) bool) {
		head, err := s.searchHead(ctx, s.quorumLevel(), p)
		if err != nil {
			yield(store.JournalEntry{}, err)
			return
		}
		s.recordHint(p, head.Version)
		s.yieldEntries(ctx, p, from, head.Version, journalPageRows, yield)
	}
}

// JournalRange implements store.RangeReader.
func (s *Store) JournalRange(
	ctx context.Context, p store.Partition, from, last uint64,
) iter.Seq2[store.JournalEntry, error] {
	if !p.Valid() || !p.IsJournal() {
		return notAJournal(p)
	}
	highestVersion := s.bucketEnd(math.MaxInt32 - 1) // the column bucket has only 32 bits
	return func(yield func(store.JournalEntry, error) bool) {
		s.yieldEntries(ctx, p, from, min(last, highestVersion), journalPageRows, yield)
	}
}

// notAJournal returns a sequence that yields only store.ErrInvalid.
func notAJournal(p store.Partition) iter.Seq2[store.JournalEntry, error] {
	return func(yield func(store.JournalEntry, error) bool) {
		yield(store.JournalEntry{}, fmt.Errorf("cassandra: journal of %s: %w", p, store.ErrInvalid))
	}
}

// yieldEntries yields the entries with the versions from to last, page by page. It stops early if the journal ends.
func (s *Store) yieldEntries(
	ctx context.Context, p store.Partition, from, last, firstPageRows uint64,
	yield func(store.JournalEntry, error) bool,
) {
	next, pageRows := max(from, 1), firstPageRows
	for next <= last {
		bucketEnd := s.bucketEnd(s.bucketOf(next)) // a page cannot span two buckets
		pageEnd := min(next+pageRows-1, bucketEnd, last)
		page, err := s.readJournalPage(ctx, p, next, pageEnd)
		if err != nil {
			yield(store.JournalEntry{}, err)
			return
		}
		if len(page) == 0 {
			return
		}
		for _, entry := range page {
			if !yield(entry, nil) {
				return
			}
		}
		next += uint64(len(page))
		pageRows = journalPageRows
	}
}

// readJournalPage reads the entries first to last, which must be in one bucket. It may return only the first few.
// It returns no entries only if the journal ends before first.
//
// Cassandra writes a row only after Paxos has decided its commit, and an entry never changes. So every entry that a
// plain read finds is right. But a plain read can miss a commit that was interrupted. Only a serial read can show
// that an entry does not exist.
func (s *Store) readJournalPage(
	ctx context.Context, p store.Partition, first, last uint64,
) ([]store.JournalEntry, error) {
	page, err := s.readEntries(ctx, s.quorumLevel(), p, first, last)
	if err != nil || len(page) > 0 {
		return page, err
	}
	head, err := s.Head(ctx, p)
	if err != nil {
		return nil, err
	}
	if head.Version < first {
		return nil, nil
	}
	page, err = s.readEntries(ctx, s.serialLevel(), p, first, last)
	if err == nil && len(page) == 0 {
		return nil, fmt.Errorf("cassandra: journal of %s: entry %d is missing: %w", p, first, store.ErrCorrupt)
	}
	return page, err
}

// readEntries makes one request for the entries first to last. It returns the entries before the first gap.
func (s *Store) readEntries(
	ctx context.Context, level gocql.Consistency, p store.Partition, first, last uint64,
) ([]store.JournalEntry, error) {
	// The driver also pages. If the answer filled the driver's page, the driver would ask for another page.
	const driverPageRows = journalPageRows + 1
	var page []store.JournalEntry
	err := s.request(ctx, requestKind{opJournal, p.Class}, "journal of "+p.String(), func() error {
		query := s.query(ctx, journalPageRead, p.String(), s.bucketOf(first), int64(first), int64(last))
		it := query.Consistency(level).PageSize(driverPageRows).Iter()
		for version := first; ; version++ {
			var entry store.JournalEntry // a new one each time, because Scan would reuse the memory of Value
			found := it.Scan(&entry.Version, &entry.Value)
			if !found || entry.Version != version {
				return it.Close()
			}
			page = append(page, entry)
		}
	})
	return page, err
}
