//go:build integration && campaign

package cassandra

import (
	"context"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/test/kit/cassandratest"
)

// maintainedBlocks is enough blocks to have some on every node.
const maintainedBlocks = 16

// maintainedBoard is a board on a ring, with the attempts of the commits that every block has acknowledged.
type maintainedBoard struct {
	*testing.T
	ring     *cassandratest.Ring
	cfg      Config
	store    *Store
	attempts []uint64
}

// TestRingMaintenance follows the steps of docs/cassandra-maintenance.md on real nodes. It takes minutes, and runs in make system-test.
func TestRingMaintenance(t *testing.T) {
	ctx := t.Context()
	b := &maintainedBoard{T: t, cfg: DefaultConfig()}
	var err error
	b.ring, err = cassandratest.StartRing(ctx, cassandratest.Options{Dir: t.TempDir()})
	b.must(err)
	t.Cleanup(func() { b.must(b.ring.Kill()) })
	b.cfg.Hosts = b.ring.Hosts()[:2]
	b.cfg.Replication = "1"
	b.must(CreateSchema(ctx, b.cfg))
	b.store = mustOpen(t, b.cfg)
	b.must(b.store.Create(ctx, store.Meta{Format: store.FormatVersion, Epoch: 1, Shards: board.Shards}))
	b.commitRound()
	b.raiseReplication()

	b.must(b.ring.Nodes[2].Kill())
	b.must(b.ring.Await(ctx, 2))
	b.whileWriting("replace a node", func() error { return b.ring.Replace(ctx, 2, "127.0.0.4") })
	b.whileWriting("repair", func() error { return b.onEachNode(ctx, "repair", "--full", "-pr", "placed") })
	b.whileWriting("add a node", func() error { return b.ring.Add(ctx, "127.0.0.5") })
	b.whileWriting("clean up", func() error { return b.onEachNode(ctx, "cleanup", "placed") })

	b.must(b.onEachNode(ctx, "repair", "--paxos-only", "placed"))
	b.must(b.onEachNode(ctx, "snapshot", "-t", "evening", "placed"))
	saved := slices.Clone(b.attempts)
	b.commitRound() // system.paxos remembers these commits; they must not come back
	b.restore("evening", "restored")
	b.attempts = saved
	b.verify()
	b.commitRound()
	b.verify()
	if meta, err := b.store.Meta(ctx); err != nil || meta.Epoch != 2 {
		t.Errorf("the restored board: %+v, %v", meta, err)
	}
}

func (b *maintainedBoard) must(err error) {
	b.Helper()
	if err != nil {
		b.Fatal(err)
	}
}

func (b *maintainedBoard) onEachNode(ctx context.Context, command ...string) error {
	for _, n := range b.ring.Nodes {
		if err := n.Nodetool(ctx, command...); err != nil {
			return err
		}
	}
	return nil
}

// commitRound adds one commit to every block.
func (b *maintainedBoard) commitRound() {
	attempt := uint64(time.Now().UnixNano())
	b.attempts = append(b.attempts, attempt)
	for block := range board.BlockID(maintainedBlocks) {
		mustApply(b, b.store, blockCommit(block, uint64(len(b.attempts)), attempt))
	}
}

func (b *maintainedBoard) verify() {
	for block := range board.BlockID(maintainedBlocks) {
		wantEntries(b, b.store, block, b.attempts...)
	}
}

// whileWriting commits a round every second until the step is done, and then checks that no commit is missing.
func (b *maintainedBoard) whileWriting(name string, step func() error) {
	done := make(chan error, 1)
	go func() { done <- step() }()
	for {
		b.commitRound()
		select {
		case <-time.After(time.Second):
		case err := <-done:
			b.must(err)
			b.verify()
			b.Logf("%s: all %d commits are there", name, len(b.attempts)*maintainedBlocks)
			return
		}
	}
}

// raiseReplication goes from one copy to three. The next step kills a node, so the new copies must be complete.
func (b *maintainedBoard) raiseReplication() {
	ctx, cfg := b.Context(), b.cfg
	cfg.requestTimeoutMin = schemaTimeout
	b.must(b.onEachNode(ctx, "repair", "--paxos-only", "placed"))
	connection, dc, err := bootstrapSession(ctx, &cfg)
	b.must(err)
	defer connection.Close()
	replication, err := replicationClause("3", dc)
	b.must(err)
	agreement := newSchemaAgreement(ctx, connection)
	ctx = agreement.onCoordinator(ctx)
	b.must(connection.Query("ALTER KEYSPACE placed WITH replication = " + replication).WithContext(ctx).Exec())
	b.must(agreement.await(ctx))
	b.must(b.onEachNode(ctx, "repair", "--full", "placed"))
	b.store = mustOpen(b, b.cfg)
}

// restore loads a snapshot into a new keyspace, and opens it.
func (b *maintainedBoard) restore(snapshot, keyspace string) {
	ctx, cfg := b.Context(), b.cfg
	cfg.requestTimeoutMin = schemaTimeout
	connection, _, err := bootstrapSession(ctx, &cfg)
	b.must(err)
	defer connection.Close()
	session := connection.Session
	agreement := newSchemaAgreement(ctx, connection)
	ctx = agreement.onCoordinator(ctx)
	described, err := session.Query("DESCRIBE KEYSPACE placed").WithContext(ctx).Iter().SliceMap()
	b.must(err)
	rename := strings.NewReplacer("KEYSPACE placed", "KEYSPACE "+keyspace, "TABLE placed.", "TABLE "+keyspace+".")
	for _, row := range described {
		b.must(session.Query(rename.Replace(row["create_statement"].(string))).WithContext(ctx).Exec())
		b.must(agreement.await(ctx))
	}
	for _, n := range b.ring.Nodes {
		for _, table := range tables {
			dirs, err := filepath.Glob(filepath.Join(n.DataDir(), "placed", table.name+"-*", "snapshots", snapshot))
			b.must(err)
			b.must(n.Nodetool(ctx, append([]string{"import", "--copy-data", "--no-tokens", keyspace, table.name}, dirs...)...))
		}
	}
	mustExec(b, session, "UPDATE "+keyspace+".board SET epoch = 2 WHERE id = 'board' IF EXISTS")
	b.cfg.Keyspace = keyspace
	b.store = mustOpen(b, b.cfg)
}
