package cassandra

import (
	"context"
	"fmt"
	"iter"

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
