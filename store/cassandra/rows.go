package cassandra

import (
	"context"
	"fmt"
	"iter"

	"github.com/gocql/gocql"

	"github.com/placed-board/placed/store"
)

// shardPageRows is how many rows Rows reads at once. Such a page has at most 8 MiB, by store.CommitRowBytesMax.
// Each page is a query of its own, so that no request stays open while the caller works on the rows.
const shardPageRows = 256

const (
	shardRowRead  = "SELECT value FROM KEYSPACE.shards WHERE shard = ? AND key = ?"
	shardRowsRead = "SELECT key, value FROM KEYSPACE.shards WHERE shard = ? AND key IN ?"
	shardPageRead = "SELECT key, value FROM KEYSPACE.shards WHERE shard = ? AND key > ? LIMIT ?"
)

// Row implements store.Store.
func (s *Store) Row(ctx context.Context, p store.Partition, key string) ([]byte, error) {
	return s.readRow(ctx, s.serialLevel(), p, key)
}

// ConfirmedRow implements store.ConfirmedReader. It makes a plain read, which is cheaper than the serial read of Row.
func (s *Store) ConfirmedRow(ctx context.Context, p store.Partition, key string) ([]byte, error) {
	return s.readRow(ctx, s.quorumLevel(), p, key)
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
		it := s.query(ctx, shardRowsRead, int(p.Index), keys).Consistency(s.quorumLevel()).Iter()
		rows, err := scanRows(it)
		for _, row := range rows {
			values[row.Key] = row.Value
		}
		return err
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
		lastKey := after
		for {
			page, err := s.readShardPage(ctx, p, lastKey)
			if err != nil {
				yield(store.Row{}, err)
				return
			}
			for _, row := range page {
				if !yield(row, nil) {
					return
				}
				lastKey = row.Key
			}
			if len(page) < shardPageRows {
				return
			}
		}
	}
}

// readShardPage reads the next shardPageRows rows whose keys are greater than after.
func (s *Store) readShardPage(ctx context.Context, p store.Partition, after string) ([]store.Row, error) {
	var page []store.Row
	err := s.request(ctx, requestKind{opRows, p.Class}, "rows of "+p.String(), func() (err error) {
		it := s.serialQuery(ctx, shardPageRead, int(p.Index), after, shardPageRows).Iter()
		page, err = scanRows(it)
		return err
	})
	return page, err
}

// scanRows reads all keys and values from an iterator, and closes it.
func scanRows(it *gocql.Iter) ([]store.Row, error) {
	var rows []store.Row
	for {
		var row store.Row // a new one each time, because Scan would reuse the memory of Value
		if !it.Scan(&row.Key, &row.Value) {
			return rows, it.Close()
		}
		rows = append(rows, row)
	}
}
