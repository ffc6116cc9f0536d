package cassandra

import (
	"context"
	"fmt"
	"time"

	"github.com/placed-board/placed/store"
)

// The only row of the table board holds the board's description, store.Meta, and its serial consistency.
const (
	boardRead   = "SELECT format, epoch, shards, data_centre, created_at_ms FROM KEYSPACE.board WHERE id = ?"
	boardInsert = "INSERT INTO KEYSPACE.board " +
		"(id, format, epoch, shards, data_centre, created_at_ms, serial_consistency) " +
		"VALUES (?, ?, ?, ?, ?, ?, ?) IF NOT EXISTS"
	formatWrite = "UPDATE KEYSPACE.board SET format = ? WHERE id = ? IF format = ?"

	serialConsistencyRead = "SELECT serial_consistency FROM KEYSPACE.board WHERE id = ?"
	// serialConsistencyWrite also has a condition on the format. Without it, the write could create a missing row.
	serialConsistencyWrite = "UPDATE KEYSPACE.board SET serial_consistency = ? " +
		"WHERE id = ? IF format != null AND serial_consistency = null"
)

// Meta implements store.Store. The error wraps store.ErrFormat if the board has an unknown format, and
// store.ErrRestoring if its restore has not finished.
func (s *Store) Meta(ctx context.Context) (store.Meta, error) {
	m, err := s.readMeta(ctx)
	switch {
	case err != nil:
		return store.Meta{}, err
	case m.Format == formatRestoring:
		return store.Meta{}, s.restoringError(m)
	case !knownFormat(m.Format):
		return store.Meta{}, s.formatError(m.Format)
	}
	// store.FormatUpgraded has the same layout, and only locks old releases out; see ExcludeOldReleases.
	m.Format = store.FormatVersion
	return m, nil
}

// readMeta reads the board's row, whatever its format.
func (s *Store) readMeta(ctx context.Context) (store.Meta, error) {
	var m store.Meta
	var epoch int64
	err := s.request(ctx, requestKind{op: opMeta}, "read the board's description", func() error {
		query := s.serialQuery(ctx, boardRead, boardID)
		return query.Scan(&m.Format, &epoch, &m.Shards, &m.DataCentre, &m.CreatedAtMs)
	})
	m.Epoch = uint64(epoch)
	return m, err
}

func (s *Store) formatError(format int) error {
	return fmt.Errorf("cassandra: the board in keyspace %s has format %d, this placed knows %d: %w",
		s.keyspace, format, store.FormatVersion, store.ErrFormat)
}

// Create implements store.Store. m.DataCentre must be the local data centre, or empty, which means the same.
// If the outcome is unknown and cannot be read back, the error wraps store.ErrUnknown.
func (s *Store) Create(ctx context.Context, m store.Meta) error {
	if m.DataCentre == "" {
		m.DataCentre = s.dataCentre
	}
	if m.Format == store.FormatVersion {
		m.Format = store.FormatUpgraded
	}
	if m.DataCentre != s.dataCentre {
		return fmt.Errorf("cassandra: create the board in data centre %s from %s: %w",
			m.DataCentre, s.dataCentre, store.ErrInvalid)
	}
	if err := s.beginCall(); err != nil {
		return err
	}
	defer s.endCall()
	if err := s.writeLimit.acquire(ctx); err != nil {
		return fmt.Errorf("cassandra: create the board: %w", err)
	}
	defer s.writeLimit.release()
	start := time.Now()
	applied, err := s.insertBoard(ctx, m)
	s.metrics.observeCAS(ctx, requestKind{op: opCreate}, start, applied, err)
	s.recordWriteOutcome(ctx, err)
	if err != nil { // the insert may have been applied all the same, so read the row
		found, readErr := s.readMeta(ctx)
		if readErr != nil {
			return fmt.Errorf("cassandra: create the board: %w: %w", store.ErrUnknown, err)
		}
		applied = found == m
	}
	if applied {
		return nil
	}
	// The keyspace has a board already. If that board is newer than our call of Open, Open could not check it.
	if err := s.checkSerial(ctx); err != nil {
		return err
	}
	return fmt.Errorf("cassandra: create the board: %w", store.ErrExists)
}

func (s *Store) insertBoard(ctx context.Context, m store.Meta) (applied bool, err error) {
	found := map[string]any{} // a map, because a newer placed may have added columns
	query := s.query(ctx, boardInsert,
		boardID, m.Format, int64(m.Epoch), m.Shards, m.DataCentre, m.CreatedAtMs, s.serial.String())
	return query.MapScanCAS(found)
}
