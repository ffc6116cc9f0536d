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
// Every write is conditional, like a commit, and a part is large enough to make that cheap. So the timestamps come from Paxos, and no clock
// can put a loaded row after a later commit. The conditions also skip what an interrupted restore has written. And they keep a second
// restore that runs late from changing a board that is served already.

// formatRestoring is the format of a board whose restore has not finished. Every release refuses to serve a format that it does not know.
// In that row, epoch identifies the backup, and created_at_ms is the backup's time.
const formatRestoring = -2 // probe needs -1 to be no board's format

const (
	boardPublish = "UPDATE KEYSPACE.board SET format = ?, epoch = ?, shards = ?, data_centre = ?, created_at_ms = ?, serial_consistency = ? " +
		"WHERE id = ? IF format = ? AND epoch = ?"
	shardRowLoad = shardRowWrite + " IF head_version = null"
)

var _ store.Loader = (*Store)(nil)

// BeginRestore reserves an empty keyspace for the backup with this ID, which was made at atMs. It also succeeds if an earlier restore of the
// same backup was interrupted. The error wraps store.ErrExists if the keyspace has a board, and store.ErrRestoring if it has a part of another backup.
func (s *Store) BeginRestore(ctx context.Context, id uint64, atMs int64) error {
	marker := store.Meta{Format: formatRestoring, Epoch: id, DataCentre: s.dataCentre, CreatedAtMs: atMs}
	if err := s.Create(ctx, marker); !errors.Is(err, store.ErrExists) {
		return err
	}
	switch found, err := s.readMeta(ctx); {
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
	return fmt.Errorf("cassandra: %w: keyspace %s has a part of the backup from %s. Run placed restore with that backup again, or drop the keyspace",
		store.ErrRestoring, s.keyspace, time.UnixMilli(marker.CreatedAtMs).UTC().Format(time.DateTime+" MST"))
}

// FinishRestore gives the board its description. From then on, nodes can serve it.
// If upgraded is set, the same write does what ExcludeOldReleases does, so that no node of 0.2.0 can start in between.
func (s *Store) FinishRestore(ctx context.Context, id uint64, m store.Meta, upgraded bool) error {
	if upgraded {
		m.Format = store.FormatUpgraded
	}
	var applied bool
	err := s.request(ctx, requestKind{op: opCreate}, "finish the restore", func() (err error) {
		applied, err = s.query(ctx, boardPublish, m.Format, int64(m.Epoch), m.Shards, s.dataCentre, m.CreatedAtMs, s.serial.String(),
			boardID, formatRestoring, int64(id)).MapScanCAS(map[string]any{})
		return err
	})
	if err == nil && !applied {
		return fmt.Errorf("cassandra: keyspace %s: %w: another restore has finished first", s.keyspace, store.ErrExists)
	}
	return err
}

// Load implements store.Loader.
func (s *Store) Load(ctx context.Context, part *store.Part) error {
	p := part.Partition
	opensBlock := p.Class == store.ClassBlock && part.Head.Version == uint64(len(part.Rows))
	var applied bool
	err := s.request(ctx, requestKind{opCommit, p.Class}, "load "+p.String(), func() (err error) {
		if opensBlock {
			err = s.registerBlock(ctx, board.BlockID(p.Index))
		}
		if err == nil {
			applied, err = s.executeBatch(s.partBatch(ctx, part), make([]any, notAppliedColumns(p))...)
		}
		return err
	})
	if err == nil && opensBlock {
		s.markHasCommits(ctx, board.BlockID(p.Index))
	}
	if err != nil || applied || !p.IsJournal() {
		return err
	}
	head, err := s.Head(ctx, p)
	if err == nil && head.Version < part.Head.Version {
		err = fmt.Errorf("cassandra: load %s: %w: it ends at version %d, which this restore has not written", p, store.ErrCorrupt, head.Version)
	}
	return err
}

// partBatch makes the batch of a part. Its condition fails if the part is there already.
func (s *Store) partBatch(ctx context.Context, part *store.Part) *gocql.Batch {
	p, rows := part.Partition, part.Rows
	if p.IsJournal() || part.Head.Version != 0 {
		previous := uint64(0) // a shard gets its only head
		if p.IsJournal() {
			previous = part.Head.Version - uint64(len(rows))
		}
		return s.commitBatch(ctx, &store.Commit{Partition: p, Head: part.Head, Rows: rows}, previous)
	}
	b := s.newBatch(ctx)
	for i, row := range rows {
		stmt := shardRowWrite
		switch isLast := i == len(rows)-1; {
		case isLast && p.Class == store.ClassClaims:
			stmt = claimInsert
		case isLast:
			stmt = shardRowLoad
		}
		b.Query(s.withKeyspace(stmt), notNull(row.Value), int(p.Index), row.Key)
	}
	return b
}
