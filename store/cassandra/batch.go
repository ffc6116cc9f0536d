package cassandra

import (
	"context"

	"github.com/gocql/gocql"

	"github.com/placed-board/placed/store"
)

const (
	shardHeadCreate = "UPDATE KEYSPACE.shards SET head_version = ?, head = ? WHERE shard = ? IF head_version = null"
	shardHeadUpdate = "UPDATE KEYSPACE.shards SET head_version = ?, head = ? WHERE shard = ? IF head_version = ?"
	shardRowWrite   = "UPDATE KEYSPACE.shards SET value = ? WHERE shard = ? AND key = ?"
	claimInsert     = shardRowWrite + " IF value = null"
	claimUpdate     = shardRowWrite + " IF value = ?"

	journalHeadCreate = "UPDATE KEYSPACE.journals SET head_version = ?, head = ? WHERE journal = ? AND bucket = ? IF head_version = null"
	journalHeadUpdate = "UPDATE KEYSPACE.journals SET head_version = ?, head = ? WHERE journal = ? AND bucket = ? IF head_version = ?"
	journalRowWrite   = "UPDATE KEYSPACE.journals SET value = ? WHERE journal = ? AND bucket = ? AND version = ?"
)

func (s *Store) newBatch(ctx context.Context) *gocql.Batch {
	return s.session.NewBatch(gocql.LoggedBatch).WithContext(ctx).SerialConsistency(s.serial).DefaultTimestamp(false)
}

// commitBatch makes the conditional batch of a commit that replaces the version previous. The row writes are updates and not inserts, which saves
// the row markers.
func (s *Store) commitBatch(ctx context.Context, c *store.Commit, previous uint64) *gocql.Batch {
	b := s.newBatch(ctx)
	version := int64(c.Head.Version)
	head := appendHead(nil, &c.Head)
	if c.Partition.IsJournal() {
		name, bucket := c.Partition.String(), s.bucketOf(c.Head.Version)
		if s.opensBucket(previous + 1) {
			b.Query(s.withKeyspace(journalHeadCreate), version, head, name, bucket)
		} else {
			b.Query(s.withKeyspace(journalHeadUpdate), version, head, name, bucket, int64(previous))
		}
		for i := range c.Rows {
			b.Query(s.withKeyspace(journalRowWrite), notNull(c.Rows[i].Value), name, bucket, int64(previous)+1+int64(i))
		}
		return b
	}
	shard, rows := int(c.Partition.Index), c.Rows
	switch isClaim := c.Partition.Class == store.ClassClaims; {
	case isClaim && c.Expected == nil:
		b.Query(s.withKeyspace(claimInsert), rows[0].Value, shard, rows[0].Key)
		rows = rows[1:]
	case isClaim:
		b.Query(s.withKeyspace(claimUpdate), rows[0].Value, shard, rows[0].Key, c.Expected)
		rows = rows[1:]
	case previous == 0:
		b.Query(s.withKeyspace(shardHeadCreate), version, head, shard)
	default:
		b.Query(s.withKeyspace(shardHeadUpdate), version, head, shard, int64(previous))
	}
	for i := range rows {
		b.Query(s.withKeyspace(shardRowWrite), notNull(rows[i].Value), shard, rows[i].Key)
	}
	return b
}

// notNull keeps an empty value from being written as null, which would be a deletion.
func notNull(b []byte) []byte {
	if b == nil {
		return []byte{}
	}
	return b
}

// notAppliedColumns is the number of columns after [applied] in the result of a rejected batch: the primary key and
// the column of the condition.
func notAppliedColumns(p store.Partition) int {
	if p.IsJournal() {
		return 4
	}
	return 3
}

// executeBatch executes a conditional batch; an error leaves its outcome unknown. The driver has two pitfalls: MapExecuteBatchCAS
// panics when the answer has other columns than it expects, and ExecuteBatchCAS reports a scan error only from Close.
func (s *Store) executeBatch(b *gocql.Batch, found ...any) (applied bool, err error) {
	applied, it, err := s.session.ExecuteBatchCAS(b, found...)
	if err != nil {
		return false, s.session.withHost(err)
	}
	if err := it.Close(); err != nil {
		return false, err
	}
	return applied, nil
}
