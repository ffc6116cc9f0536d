package cassandra

import (
	"context"
	"fmt"
	"iter"
	"math"

	"github.com/gocql/gocql"

	"github.com/placed-board/placed/store"
)

// Journal implements store.Store.
func (s *Store) Journal(ctx context.Context, p store.Partition, from uint64) iter.Seq2[store.JournalEntry, error] {
	return func(yield func(store.JournalEntry, error) bool) {
		if !p.Valid() || !p.IsJournal() {
			yield(store.JournalEntry{}, fmt.Errorf("cassandra: journal of %s: %w", p, store.ErrInvalid))
			return
		}
		head, err := s.Head(ctx, p)
		if err != nil {
			yield(store.JournalEntry{}, err)
			return
		}
		s.entries(ctx, p, from, head.Version, journalFirstPageRows)(yield)
	}
}

// ConfirmedJournal implements store.ConfirmedJournalReader.
func (s *Store) ConfirmedJournal(
	ctx context.Context, p store.Partition, from uint64,
) iter.Seq2[store.JournalEntry, error] {
	if !p.Valid() || !p.IsJournal() {
		return s.Journal(ctx, p, from) // reports the error
	}
	return func(yield func(store.JournalEntry, error) bool) {
		head, err := s.searchHead(ctx, s.quorum(), p)
		if err != nil {
			yield(store.JournalEntry{}, err)
			return
		}
		s.recordHint(p, head.Version)
		s.entries(ctx, p, from, head.Version, journalPageRows)(yield)
	}
}

// JournalRange implements store.RangeReader.
func (s *Store) JournalRange(ctx context.Context, p store.Partition, from, last uint64) iter.Seq2[store.JournalEntry, error] {
	if !p.Valid() || !p.IsJournal() {
		return s.Journal(ctx, p, from) // reports the error
	}
	return s.entries(ctx, p, from, min(last, s.bucketEnd(math.MaxInt32-1)), journalPageRows) // a bucket's number has 32 bits
}

// entries yields the entries of a journal up to last, or to its end. The first page has at most pageRows.
func (s *Store) entries(ctx context.Context, p store.Partition, from, last, pageRows uint64) iter.Seq2[store.JournalEntry, error] {
	return func(yield func(store.JournalEntry, error) bool) {
		for next, rows := max(from, 1), pageRows; next <= last; rows = journalPageRows {
			page, err := s.readJournalPage(ctx, p, next, min(last, s.bucketEnd(s.bucketOf(next)), next+rows-1))
			if err != nil {
				yield(store.JournalEntry{}, err)
				return
			}
			for _, e := range page {
				if !yield(e, nil) {
					return
				}
			}
			if len(page) == 0 {
				return
			}
			next += uint64(len(page))
		}
	}
}

// readJournalPage reads entries of one bucket from first on, up to last at most. It returns none only if the journal ends before first.
//
// Cassandra writes a row only after Paxos has decided its commit, and an entry never changes. So every entry that a plain read finds
// is right. But a plain read can miss a commit that was interrupted, so only a serial read can show that an entry does not exist.
func (s *Store) readJournalPage(ctx context.Context, p store.Partition, first, last uint64) ([]store.JournalEntry, error) {
	page, err := s.readEntries(ctx, s.quorum(), p, first, last)
	if len(page) > 0 || err != nil {
		return page, err
	}
	if head, err := s.Head(ctx, p); err != nil || head.Version < first {
		return nil, err
	}
	if page, err = s.readEntries(ctx, gocql.Consistency(s.serial), p, first, last); len(page) == 0 && err == nil {
		err = fmt.Errorf("cassandra: journal of %s: entry %d is missing: %w", p, first, store.ErrCorrupt)
	}
	return page, err
}

// readEntries makes one request for the entries first to last. It stops at the first one that is missing.
func (s *Store) readEntries(ctx context.Context, level gocql.Consistency, p store.Partition, first, last uint64) ([]store.JournalEntry, error) {
	var page []store.JournalEntry
	err := s.request(ctx, requestKind{opJournal, p.Class}, "journal of "+p.String(), func() error {
		query := s.query(ctx, journalPageRead, p.String(), s.bucketOf(first), int64(first), int64(last))
		it := query.Consistency(level).PageSize(journalPageRows + 1).Iter() // a full page would make the driver ask for another
		for e := (store.JournalEntry{}); it.Scan(&e.Version, &e.Value) && e.Version == first+uint64(len(page)); e.Value = nil {
			page = append(page, e)
		}
		return it.Close()
	})
	return page, err
}
