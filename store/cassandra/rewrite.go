package cassandra

import (
	"context"
	"fmt"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// This file has the writes that package revive needs. They change what running nodes take for permanent, so no node
// may use the keyspace meanwhile. Writes to the tables board and journals are conditional, to get a Paxos timestamp.
const (
	epochWrite        = "UPDATE KEYSPACE.board SET epoch = ? WHERE id = ? IF EXISTS"
	journalRowReplace = "UPDATE KEYSPACE.journals SET value = ? " +
		"WHERE journal = ? AND bucket = ? AND version = ? IF EXISTS"
	bucketDelete = "DELETE FROM KEYSPACE.journals WHERE journal = ? AND bucket = ?"
	// bucketCondition goes into a batch with bucketDelete, which cannot have a condition of its own.
	bucketCondition = "UPDATE KEYSPACE.journals SET head = null " +
		"WHERE journal = ? AND bucket = ? IF head_version != null"

	snapshotBlockList = "SELECT DISTINCT block FROM KEYSPACE.snapshots"
	snapshotsDelete   = "DELETE FROM KEYSPACE.snapshots WHERE block = ?"
)

// SetEpoch replaces the board's epoch.
func (s *Store) SetEpoch(ctx context.Context, epoch uint64) error {
	return s.rewrite(ctx, "set the epoch", epochWrite, int64(epoch), boardID)
}

// ReplaceEntry replaces the value of an entry that a journal has.
func (s *Store) ReplaceEntry(ctx context.Context, p store.Partition, entry store.JournalEntry) error {
	what := fmt.Sprintf("replace entry %d of %s", entry.Version, p)
	bucket := s.bucketOf(entry.Version)
	return s.rewrite(ctx, what, journalRowReplace, entry.Value, p.String(), bucket, int64(entry.Version))
}

// DeleteDerived deletes all that is computed from the blocks' journals: snapshots, checkpoints and the event journal.
func (s *Store) DeleteDerived(ctx context.Context) error {
	blocks, err := s.Blocks(ctx)
	if err != nil {
		return err
	}
	for _, b := range blocks {
		if err := s.deleteJournal(ctx, store.Checkpoints(b)); err != nil {
			return err
		}
	}
	if err := s.deleteJournal(ctx, store.Events()); err != nil {
		return err
	}
	return s.deleteSnapshots(ctx)
}

// deleteJournal deletes a journal from its last bucket to its first, so that an interruption leaves no gap.
func (s *Store) deleteJournal(ctx context.Context, p store.Partition) error {
	head, err := s.Head(ctx, p)
	if err != nil || head.Version == 0 {
		return err
	}
	s.mu.Lock()
	delete(s.journals, p)
	s.mu.Unlock()
	for bucket := s.bucketOf(head.Version); bucket >= 0; bucket-- {
		err := s.request(ctx, requestKind{opCommit, p.Class}, "delete "+p.String(), func() error {
			b := s.newBatch(ctx)
			b.Query(s.withKeyspace(bucketDelete), p.String(), bucket)
			b.Query(s.withKeyspace(bucketCondition), p.String(), bucket)
			_, err := s.executeBatch(b, ignoredColumns(p)...) // a refusal means that the bucket is gone already
			return err
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// deleteSnapshots deletes the snapshots of all blocks, including a block that has lost its whole journal.
func (s *Store) deleteSnapshots(ctx context.Context) error {
	return s.request(ctx, requestKind{opPutSnapshot, store.ClassBlock}, "delete the snapshots", func() error {
		var blocks []board.BlockID
		rows := s.query(ctx, snapshotBlockList).Iter()
		for block := 0; rows.Scan(&block); {
			if block != rosterBlock {
				blocks = append(blocks, board.BlockID(block))
			}
		}
		if err := rows.Close(); err != nil {
			return err
		}
		for _, b := range blocks {
			if err := s.query(ctx, snapshotsDelete, int(b)).Exec(); err != nil {
				return err
			}
		}
		return nil
	})
}

// rewrite sends a conditional write. The error wraps store.ErrNotFound if the row does not exist.
func (s *Store) rewrite(ctx context.Context, what, stmt string, args ...any) error {
	return s.request(ctx, requestKind{op: opMeta}, what, func() error {
		applied, err := s.query(ctx, stmt, args...).MapScanCAS(map[string]any{})
		if err == nil && !applied {
			return store.ErrNotFound
		}
		return err
	})
}
