package cassandra

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/gocql/gocql"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// A restore fills a keyspace in three steps: BeginRestore, Load for each part, and FinishRestore.
//
// The batches of a restore are conditional, like commits. That is cheap, because each part is large. It has three uses:
//
//   - The timestamps come from Paxos, so no wrong clock can make a loaded row hide a later commit.
//   - A restore that resumes skips the parts that are there already.
//   - If two restores run at once, the slower one cannot change the board after the faster one has finished.

// formatRestoring is the board's format number until FinishRestore. No release serves a board with this format.
// Meanwhile, the column epoch holds the backup's ID, and created_at_ms holds the backup's time.
const formatRestoring = -2 // -1 is formatImpossible

const (
	boardPublish = "UPDATE KEYSPACE.board " +
		"SET format = ?, epoch = ?, shards = ?, data_centre = ?, created_at_ms = ?, serial_consistency = ? " +
		"WHERE id = ? IF format = ? AND epoch = ?"
	shardRowLoad = shardRowWrite + " IF head_version = null"
)

var _ store.Loader = (*Store)(nil)

// BeginRestore reserves an empty keyspace for the backup with this ID, which was made at atMs. It also succeeds if an
// earlier restore of the same backup was interrupted. The error wraps store.ErrExists if the keyspace has a board,
// and store.ErrRestoring if it has a part of another backup.
func (s *Store) BeginRestore(ctx context.Context, id uint64, atMs int64) error {
	marker := store.Meta{Format: formatRestoring, Epoch: id, DataCentre: s.dataCentre, CreatedAtMs: atMs}
	if err := s.Create(ctx, marker); !errors.Is(err, store.ErrExists) {
		return err
	}
	found, err := s.readMeta(ctx)
	switch {
	case err != nil:
		return err
	case found.Format != formatRestoring:
		return fmt.Errorf("cassandra: keyspace %s: %w", s.keyspace, store.ErrExists)
	case found.Epoch != id:
		return s.restoringError(found)
	}
	return nil
}

func (s *Store) restoringError(marker store.Meta) error {
	backupTime := time.UnixMilli(marker.CreatedAtMs).UTC().Format(time.DateTime + " MST")
	return fmt.Errorf("cassandra: %w: keyspace %s has a part of the backup from %s. "+
		"Run placed restore with that backup again, or drop the keyspace", store.ErrRestoring, s.keyspace, backupTime)
}

// FinishRestore replaces the marker that BeginRestore wrote with the board's description m. From then on, nodes can
// serve the board.
func (s *Store) FinishRestore(ctx context.Context, id uint64, m store.Meta) error {
	var applied bool
	err := s.request(ctx, requestKind{op: opCreate}, "finish the restore", func() (err error) {
		query := s.query(ctx, boardPublish,
			store.FormatUpgraded, int64(m.Epoch), m.Shards, s.dataCentre, m.CreatedAtMs, s.serial.String(),
			boardID, formatRestoring, int64(id))
		applied, err = query.MapScanCAS(map[string]any{})
		return err
	})
	if err == nil && !applied {
		return fmt.Errorf("cassandra: keyspace %s: %w: another restore has finished first", s.keyspace, store.ErrExists)
	}
	return err
}

// Load implements store.Loader. Unlike a commit, its conditional write takes none of Config.Slots.
func (s *Store) Load(ctx context.Context, part *store.Part) error {
	p := part.Partition
	var applied bool
	err := s.request(ctx, requestKind{opCommit, p.Class}, "load "+p.String(), func() (err error) {
		if isFirstPartOfBlock(part) {
			if err := s.registerBlock(ctx, board.BlockID(p.Index)); err != nil {
				return err
			}
		}
		applied, err = s.executeBatch(s.partBatch(ctx, part), ignoredColumns(p)...)
		return err
	})
	if err != nil {
		return err
	}
	if isFirstPartOfBlock(part) {
		s.markHasCommits(ctx, board.BlockID(p.Index))
	}
	if !applied && p.IsJournal() {
		return s.checkAlreadyLoaded(ctx, part)
	}
	return nil
}

func isFirstPartOfBlock(part *store.Part) bool {
	return part.Partition.Class == store.ClassBlock && versionBefore(part) == 0
}

// versionBefore returns the version that a journal has before the part is loaded. Each row is one version.
func versionBefore(part *store.Part) uint64 { return part.Head.Version - uint64(len(part.Rows)) }

// checkAlreadyLoaded checks that Cassandra refused a journal's part only because the journal has that part already.
func (s *Store) checkAlreadyLoaded(ctx context.Context, part *store.Part) error {
	head, err := s.Head(ctx, part.Partition)
	if err != nil {
		return err
	}
	if head.Version < part.Head.Version {
		return fmt.Errorf("cassandra: load %s: %w: it ends at version %d, which this restore has not written",
			part.Partition, store.ErrCorrupt, head.Version)
	}
	return nil
}

// partBatch builds the conditional batch of a part.
func (s *Store) partBatch(ctx context.Context, part *store.Part) *gocql.Batch {
	commit := &store.Commit{Partition: part.Partition, Head: part.Head, Rows: part.Rows}
	if part.Partition.IsJournal() {
		return s.commitBatch(ctx, commit, versionBefore(part))
	}
	isLastPartOfShard := part.Head.Version != 0 // claims and a shard's earlier parts have no head
	if isLastPartOfShard {
		const previous = 0 // the earlier parts have written only rows
		return s.commitBatch(ctx, commit, previous)
	}
	return s.headlessPartBatch(ctx, part)
}

// headlessPartBatch builds the batch for claims, or for a part of a shard other than the last part.
// One condition guards a whole batch, so only the last row has one: the claim, or the shard's head, must not exist yet.
func (s *Store) headlessPartBatch(ctx context.Context, part *store.Part) *gocql.Batch {
	conditionalWrite := shardRowLoad
	if part.Partition.Class == store.ClassClaims {
		conditionalWrite = claimInsert
	}
	b := s.newBatch(ctx)
	for i, row := range part.Rows {
		stmt := shardRowWrite
		if i == len(part.Rows)-1 {
			stmt = conditionalWrite
		}
		b.Query(s.withKeyspace(stmt), notNull(row.Value), int(part.Partition.Index), row.Key)
	}
	return b
}
