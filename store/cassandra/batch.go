package cassandra

import (
	"context"

	"github.com/gocql/gocql"

	"github.com/placed-board/placed/store"
)

// The statements of commits. Rows are written with UPDATE, because INSERT would also store a marker for each row.
const (
	shardHeadWrite  = "UPDATE KEYSPACE.shards SET head_version = ?, head = ? WHERE shard = ?"
	shardHeadCreate = shardHeadWrite + " IF head_version = null"
	shardHeadUpdate = shardHeadWrite + " IF head_version = ?"
	shardRowWrite   = "UPDATE KEYSPACE.shards SET value = ? WHERE shard = ? AND key = ?"
	claimInsert     = shardRowWrite + " IF value = null"
	claimUpdate     = shardRowWrite + " IF value = ?"

	journalHeadWrite  = "UPDATE KEYSPACE.journals SET head_version = ?, head = ? WHERE journal = ? AND bucket = ?"
	journalHeadCreate = journalHeadWrite + " IF head_version = null"
	journalHeadUpdate = journalHeadWrite + " IF head_version = ?"
	journalRowWrite   = "UPDATE KEYSPACE.journals SET value = ? WHERE journal = ? AND bucket = ? AND version = ?"
)

// newBatch returns an empty batch for a conditional write. The batch has no timestamp, because Paxos provides one.
func (s *Store) newBatch(ctx context.Context) *gocql.Batch {
	return s.session.NewBatch(gocql.LoggedBatch).WithContext(ctx).SerialConsistency(s.serial).DefaultTimestamp(false)
}

// commitBatch builds the conditional batch of a commit. previous is the version that the partition must have.
// That is the commit's version minus one, except in a restore, which writes many versions in one batch.
func (s *Store) commitBatch(ctx context.Context, c *store.Commit, previous uint64) *gocql.Batch {
	b := s.newBatch(ctx)
	switch {
	case c.Partition.IsJournal():
		s.addJournalCommit(b, c, previous)
	case c.Partition.Class == store.ClassClaims:
		s.addClaimsCommit(b, c)
	default:
		s.addShardCommit(b, c, previous)
	}
	return b
}

func (s *Store) addJournalCommit(b *gocql.Batch, c *store.Commit, previous uint64) {
	journal, bucket := c.Partition.String(), s.bucketOf(c.Head.Version)
	version, head := int64(c.Head.Version), appendHead(nil, &c.Head)
	firstVersion := previous + 1
	if s.opensBucket(firstVersion) {
		b.Query(s.withKeyspace(journalHeadCreate), version, head, journal, bucket)
	} else {
		b.Query(s.withKeyspace(journalHeadUpdate), version, head, journal, bucket, int64(previous))
	}
	// Each row is the entry of one version. A commit has one row, and a part of a restore has many.
	for i, row := range c.Rows {
		entryVersion := int64(firstVersion) + int64(i)
		b.Query(s.withKeyspace(journalRowWrite), notNull(row.Value), journal, bucket, entryVersion)
	}
}

func (s *Store) addShardCommit(b *gocql.Batch, c *store.Commit, previous uint64) {
	shard := int(c.Partition.Index)
	version, head := int64(c.Head.Version), appendHead(nil, &c.Head)
	if previous == 0 {
		b.Query(s.withKeyspace(shardHeadCreate), version, head, shard)
	} else {
		b.Query(s.withKeyspace(shardHeadUpdate), version, head, shard, int64(previous))
	}
	s.addRows(b, shard, c.Rows)
}

// addClaimsCommit puts the condition on the commit's first row, whose value is never empty in a valid commit.
// Claims are stored in the table shards.
func (s *Store) addClaimsCommit(b *gocql.Batch, c *store.Commit) {
	shard, first := int(c.Partition.Index), c.Rows[0]
	if c.Expected == nil {
		b.Query(s.withKeyspace(claimInsert), first.Value, shard, first.Key)
	} else {
		b.Query(s.withKeyspace(claimUpdate), first.Value, shard, first.Key, c.Expected)
	}
	s.addRows(b, shard, c.Rows[1:])
}

func (s *Store) addRows(b *gocql.Batch, shard int, rows []store.Row) {
	for _, row := range rows {
		b.Query(s.withKeyspace(shardRowWrite), notNull(row.Value), shard, row.Key)
	}
}

// notNull keeps an empty value from being written as null, which would be a deletion.
func notNull(b []byte) []byte {
	if b == nil {
		return []byte{}
	}
	return b
}

// ignoredColumns returns the scan targets for a caller that does not need the answer to a refused batch.
// The driver demands one target for each column of that answer, and skips the targets that are nil.
func ignoredColumns(p store.Partition) []any {
	if p.IsJournal() {
		return make([]any, 4) // journal, bucket, version, and the column of the condition
	}
	return make([]any, 3) // shard, key, and the column of the condition
}

// executeBatch sends a conditional batch. After an error, the outcome is unknown. If Cassandra refuses the batch,
// found receives the row's primary key, and then the current value of the column in the condition.
//
// It uses ExecuteBatchCAS, because the driver's MapExecuteBatchCAS panics on an answer with unexpected columns.
func (s *Store) executeBatch(b *gocql.Batch, found ...any) (applied bool, err error) {
	applied, it, err := s.session.ExecuteBatchCAS(b, found...)
	if err != nil {
		return false, s.session.withHost(err)
	}
	if err := it.Close(); err != nil { // only Close reports a failed scan
		return false, err
	}
	return applied, nil
}
