package cassandra

import (
	"context"
	"fmt"
	"iter"
	"math"

	"github.com/gocql/gocql"

	"github.com/placed-board/placed/store"
)

// Page sizes, in rows. The driver's own paging is not used: a page is a query of its own, so that nothing is held while
// the caller works on it.
const (
	journalPageRows      = 256 // at most 8 MiB, by store.CommitRowBytesMax
	journalFirstPageRows = 16  // of the first page of Journal, because many callers stop early
	shardPageRows        = 256 // at most 8 MiB, with the largest jobs
)

const (
	shardRowRead    = "SELECT value FROM KEYSPACE.shards WHERE shard = ? AND key = ?"
	shardRowsRead   = "SELECT key, value FROM KEYSPACE.shards WHERE shard = ? AND key IN ?"
	shardPageRead   = "SELECT key, value FROM KEYSPACE.shards WHERE shard = ? AND key > ? LIMIT ?"
	journalPageRead = "SELECT version, value FROM KEYSPACE.journals WHERE journal = ? AND bucket = ? AND version >= ? AND version <= ?"
)

// Row implements store.Store.
func (s *Store) Row(ctx context.Context, p store.Partition, key string) ([]byte, error) {
	return s.readRow(ctx, gocql.Consistency(s.serial), p, key)
}

// ConfirmedRow implements store.ConfirmedReader.
func (s *Store) ConfirmedRow(ctx context.Context, p store.Partition, key string) ([]byte, error) {
	return s.readRow(ctx, s.quorum(), p, key)
}

func (s *Store) readRow(ctx context.Context, level gocql.Consistency, p store.Partition, key string) ([]byte, error) {
	if !p.Valid() || p.IsJournal() {
		return nil, fmt.Errorf("cassandra: row of %s: %w", p, store.ErrInvalid)
	}
	var value []byte
	err := s.request(ctx, requestKind{opRow, p.Class}, "row of "+p.String(), func() error {
		return s.query(ctx, shardRowRead, int(p.Index), key).Consistency(level).Scan(&value)
	})
	return value, err
}

// ConfirmedRows implements store.BatchReader.
func (s *Store) ConfirmedRows(ctx context.Context, p store.Partition, keys []string) (map[string][]byte, error) {
	if !p.Valid() || p.IsJournal() {
		return nil, fmt.Errorf("cassandra: rows of %s: %w", p, store.ErrInvalid)
	}
	values := map[string][]byte{}
	err := s.request(ctx, requestKind{opRow, p.Class}, "rows of "+p.String(), func() error {
		it := s.query(ctx, shardRowsRead, int(p.Index), keys).Consistency(s.quorum()).Iter()
		for r := (store.Row{}); it.Scan(&r.Key, &r.Value); r = (store.Row{}) {
			values[r.Key] = r.Value
		}
		return it.Close()
	})
	return values, err
}

// Rows implements store.Store.
func (s *Store) Rows(ctx context.Context, p store.Partition, after string) iter.Seq2[store.Row, error] {
	return func(yield func(store.Row, error) bool) {
		if !p.Valid() || p.IsJournal() {
			yield(store.Row{}, fmt.Errorf("cassandra: rows of %s: %w", p, store.ErrInvalid))
			return
		}
		for after := after; ; {
			page, err := s.readShardPage(ctx, p, after)
			if err != nil {
				yield(store.Row{}, err)
				return
			}
			for _, row := range page {
				if !yield(row, nil) {
					return
				}
				after = row.Key
			}
			if len(page) < shardPageRows {
				return
			}
		}
	}
}

func (s *Store) readShardPage(ctx context.Context, p store.Partition, after string) (page []store.Row, err error) {
	err = s.request(ctx, requestKind{opRows, p.Class}, "rows of "+p.String(), func() error {
		it := s.serialQuery(ctx, shardPageRead, int(p.Index), after, shardPageRows).Iter()
		for r := (store.Row{}); it.Scan(&r.Key, &r.Value); r = (store.Row{}) {
			page = append(page, r)
		}
		return it.Close()
	})
	return page, err
}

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
