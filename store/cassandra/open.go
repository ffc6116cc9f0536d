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
// also checks its format (store.ErrFormat) and data centre. It creates nothing. Each error is one line. Settings that
// work but weaken durability are logged as warnings.
func Open(ctx context.Context, cfg Config) (*Store, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	bootstrap, dc, err := bootstrapSession(ctx, &cfg)
	if err != nil {
		return nil, err
	}
	schemaCtx, _ := newSchemaAgreement(ctx, bootstrap)
	err = checkSchema(schemaCtx, bootstrap, cfg.Keyspace)
	if err == nil {
		err = checkReplication(schemaCtx, bootstrap, &cfg, dc)
	}
	bootstrap.Close()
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

// prepareTriesMax is how often Open tries to prepare a statement, each time on a random host.
const prepareTriesMax = 3

// preparedAtOpen lists the statements that a running board uses.
var preparedAtOpen = []string{
	shardHeadRead, shardHeadCreate, shardHeadUpdate, shardRowWrite, shardRowRead, shardPageRead, claimInsert, claimUpdate,
	journalHeadRead, journalHeadCreate, journalHeadUpdate, journalRowWrite, journalPageRead,
	blockInsert, blockMarkSeen, blockList, snapshotSlotList, snapshotRead, snapshotWrite,
	boardRead, formatWrite, serialConsistencyRead,
	rosterWrite, rosterRead, hostProbeRead,
}

// prepare makes the driver look up the statements' partition keys. It would do so on first use, but on any host, even
// an avoided one. And if it has no connection then, it caches the failure forever and cannot route to replicas.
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
			return fmt.Errorf("cassandra: prepare the statements on one of %s: %w", hosts, s.session.withHostInOneLine(err))
		}
	}
	return nil
}

func (s *Store) prepareStatement(ctx context.Context, stmt string) (err error) {
	q := s.query(ctx, stmt, make([]any, strings.Count(stmt, "?"))...)
	for range prepareTriesMax {
		if _, err = q.GetRoutingKey(); err == nil {
			break
		}
	}
	return err
}

// checkBoard rejects a board with an unknown format, another data centre or another serial consistency.
func (s *Store) checkBoard(ctx context.Context) error {
	m, err := s.Meta(ctx)
	switch {
	case errors.Is(err, store.ErrNotFound), errors.Is(err, store.ErrRestoring): // a restore can continue; a node fails at Meta
		return nil
	case err != nil:
		return err
	case m.DataCentre != s.dataCentre:
		// Paxos orders conditional writes only within one data centre. With two, two owners could both win.
		return fmt.Errorf("cassandra: the board lives in data centre %s, this node's is %s: only nodes of one data centre may share a board",
			m.DataCentre, s.dataCentre)
	}
	return s.checkSerial(ctx)
}

// checkSerial compares the board's serial consistency with this node's. LOCAL_SERIAL needs a majority of the local
// replicas, SERIAL a majority of all. These may not overlap, so two conflicting commits could both win. On a board of
// an older version of placed, which did not store it, the first node to connect sets it.
func (s *Store) checkSerial(ctx context.Context) error {
	var found *string
	err := s.request(ctx, requestKind{op: opMeta}, "read the board's serial consistency", func() error {
		return s.serialQuery(ctx, serialConsistencyRead, boardID).Scan(&found)
	})
	if err == nil && found == nil {
		err = s.request(ctx, requestKind{op: opMeta}, "note the board's serial consistency", func() error {
			var format int
			_, err := s.query(ctx, serialConsistencyWrite, s.serial.String(), boardID, store.FormatVersion).ScanCAS(&format, &found)
			return err
		})
	}
	if err != nil || found == nil || *found == s.serial.String() {
		return err
	}
	return fmt.Errorf("cassandra: the nodes of this board use the serial consistency %s, this one %s: give all nodes the same --cassandra-serial-consistency",
		*found, s.serial)
}
