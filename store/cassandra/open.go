package cassandra

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"

	"github.com/placed-board/placed/store"
)

// Open connects to the cluster and checks hosts, data centre, keyspace, tables and replication. If the board exists, it
// also checks its format (store.ErrFormat) and data centre. It creates nothing. Each error is one line. It accepts a
// Cassandra that can lose writes, so that a board can be rescued from there; see Store.CheckDurability.
func Open(ctx context.Context, cfg Config) (*Store, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	dc, err := checkCluster(ctx, &cfg)
	if err != nil {
		return nil, err
	}
	session, err := connect(ctx, &cfg, cfg.Keyspace, dc.name)
	if err != nil {
		return nil, err
	}
	s := newStore(session, &cfg, dc.name)
	s.prober.start(ctx)
	err = s.prepare(ctx)
	if err == nil {
		err = s.checkBoard(ctx)
	}
	if err != nil {
		return nil, errors.Join(err, s.Close())
	}
	return s, nil
}

// checkCluster chooses the local data centre, and checks the keyspace's tables and replication.
// It uses a session of its own, because the store's session needs the keyspace and the data centre from its start.
func checkCluster(ctx context.Context, cfg *Config) (localDataCentre, error) {
	session, dc, err := bootstrapSession(ctx, cfg)
	if err != nil {
		return localDataCentre{}, err
	}
	defer session.Close()
	ctx = newSchemaAgreement(ctx, session).onCoordinator(ctx)
	if err := checkSchema(ctx, session, cfg.Keyspace); err != nil {
		return localDataCentre{}, err
	}
	return dc, checkReplication(ctx, session, cfg, dc)
}

// prepareTriesMax is how many times Open tries to prepare a statement, each time on a random host.
const prepareTriesMax = 3

// preparedAtOpen lists the statements that Open prepares: most of those that a running board uses.
// The driver prepares any other statement on first use, with the faults that prepare describes.
var preparedAtOpen = []string{
	shardHeadRead, shardHeadCreate, shardHeadUpdate, shardRowWrite, shardRowRead, shardRowsRead, shardPageRead,
	claimInsert, claimUpdate,
	journalHeadRead, journalHeadCreate, journalHeadUpdate, journalRowWrite, journalPageRead,
	blockInsert, blockMarkHasCommits, blockList, snapshotSlotList, snapshotRead, snapshotWrite,
	boardRead, formatWrite, serialConsistencyRead,
	rosterWrite, rosterRead, hostProbeRead,
}

// prepare makes the driver look up the partition key of each statement. The driver needs that key to send a request
// to a replica. Otherwise the driver would look the key up on first use, which has two faults. It may ask a host that
// we avoid. And if it has no connection at that moment, it caches the failure forever.
func (s *Store) prepare(ctx context.Context) error {
	errs := make([]error, len(preparedAtOpen))
	var preparing sync.WaitGroup
	for i, stmt := range preparedAtOpen {
		preparing.Go(func() { errs[i] = s.prepareStatement(ctx, stmt) })
	}
	preparing.Wait()
	for _, err := range errs {
		if err != nil {
			hosts := addressesOf(s.session.hosts.all()) // the driver does not say which one it has asked
			return fmt.Errorf("cassandra: prepare the statements on one of %s: %w",
				hosts, s.session.withHostInOneLine(err))
		}
	}
	return nil
}

func (s *Store) prepareStatement(ctx context.Context, stmt string) (err error) {
	nullArgs := make([]any, strings.Count(stmt, "?")) // the statement is not executed
	q := s.query(ctx, stmt, nullArgs...)
	for range prepareTriesMax { // a retry helps if the chosen host has failed, because the driver does not cache that
		_, err = q.GetRoutingKey()
		if err == nil {
			break
		}
	}
	return err
}

// checkBoard rejects a board with an unknown format, another data centre or another serial consistency.
func (s *Store) checkBoard(ctx context.Context) error {
	m, err := s.Meta(ctx)
	switch {
	case errors.Is(err, store.ErrNotFound): // the caller may be about to create the board
		return nil
	case errors.Is(err, store.ErrRestoring): // the caller may resume the restore; a server fails when it calls Meta
		return nil
	case err != nil:
		return err
	case m.DataCentre != s.dataCentre:
		// LOCAL_SERIAL orders conditional writes only within one data centre. With two, two owners could both win.
		return fmt.Errorf("cassandra: the board lives in data centre %s, this node's is %s: "+
			"only nodes of one data centre may share a board", m.DataCentre, s.dataCentre)
	}
	return s.checkSerial(ctx)
}

// checkSerial rejects a board whose nodes use another serial consistency than this node. LOCAL_SERIAL needs a majority
// of the local replicas, and SERIAL a majority of all replicas. The two majorities may not overlap, so two conflicting
// commits could both win.
func (s *Store) checkSerial(ctx context.Context) error {
	var stored *string // nil if the column is null
	err := s.request(ctx, requestKind{op: opMeta}, "read the board's serial consistency", func() error {
		return s.serialQuery(ctx, serialConsistencyRead, boardID).Scan(&stored)
	})
	if err != nil {
		return err
	}
	if stored == nil { // an older release created the board, and left the column empty
		stored, err = s.setSerialIfEmpty(ctx)
		if err != nil {
			return err
		}
	}
	if stored != nil && *stored != s.serial.String() {
		return fmt.Errorf("cassandra: the nodes of this board use the serial consistency %s, this one %s: "+
			"give all nodes the same --cassandra-serial-consistency", *stored, s.serial)
	}
	return nil
}

// setSerialIfEmpty stores this node's serial consistency in a board that has none. If another node was faster,
// it returns that node's value. Otherwise it returns nil.
func (s *Store) setSerialIfEmpty(ctx context.Context) (existing *string, err error) {
	err = s.request(ctx, requestKind{op: opMeta}, "note the board's serial consistency", func() error {
		query := s.query(ctx, serialConsistencyWrite, s.serial.String(), boardID)
		var ignoredFormat int // the answer to a refused write has both columns of the condition
		_, err := query.ScanCAS(&ignoredFormat, &existing)
		return err
	})
	return existing, err
}
