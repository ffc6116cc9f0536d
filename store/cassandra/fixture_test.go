//go:build integration

package cassandra

import (
	"context"
	"errors"
	"fmt"
	"os"
	"testing"
	"time"

	"github.com/gocql/gocql"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/test/kit/cassandratest"
	"github.com/placed-board/placed/test/kit/testwait"
)

// testDC is the data centre of the node.
const testDC = "datacenter1"

// waitTimeout bounds the wait for something that takes milliseconds on a quiet machine.
const waitTimeout = time.Minute

func TestMain(m *testing.M) {
	code := m.Run()
	if err := errors.Join(cassandratest.RemoveShared(), removeStrictNode()); err != nil {
		fmt.Fprintln(os.Stderr, err)
		code = 1
	}
	os.Exit(code)
}

// testConfig is a Config for the shared node and a keyspace that does not exist yet. Its timeout outlasts any stall of the machine.
func testConfig(t testing.TB) Config {
	t.Helper()
	cfg := DefaultConfig()
	cfg.Hosts, cfg.Keyspace, cfg.Timeout = []string{cassandratest.SharedAddr(t)}, cassandratest.NewKeyspace(), timeoutMax
	return cfg
}

// ownNode starts a node for one test, and returns it with a Config for an empty keyspace on it.
func ownNode(t testing.TB, o cassandratest.Options) (*cassandratest.Node, Config) {
	t.Helper()
	o.Dir = t.TempDir()
	n, err := cassandratest.Start(t.Context(), o)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := n.Kill(); err != nil {
			t.Error(err)
		}
	})
	cfg := DefaultConfig()
	cfg.Hosts = []string{n.Addr()}
	return n, withSchema(t, cfg)
}

// freshSchema is a Config for an empty keyspace with all tables.
func freshSchema(t testing.TB) Config {
	t.Helper()
	return withSchema(t, testConfig(t))
}

// withSchema creates the keyspace of cfg with all tables, and returns cfg.
func withSchema(t testing.TB, cfg Config) Config {
	t.Helper()
	if err := CreateSchema(t.Context(), cfg); err != nil {
		t.Fatal(err)
	}
	return cfg
}

func mustOpen(t testing.TB, cfg Config) *Store {
	t.Helper()
	s, err := Open(t.Context(), cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := s.Close(); err != nil {
			t.Error(err)
		}
	})
	return s
}

// rawSession returns a driver session that bypasses the Store.
func rawSession(t testing.TB, cfg Config) *gocql.Session {
	t.Helper()
	session, err := connect(t.Context(), &cfg, cfg.Keyspace, "")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(session.Close)
	return session.Session
}

func mustExec(t testing.TB, session *gocql.Session, stmt string, args ...any) {
	t.Helper()
	if err := session.Query(stmt, args...).WithContext(t.Context()).Exec(); err != nil {
		t.Fatalf("%s: %v", stmt, err)
	}
}

// mustExecCAS runs a conditional statement, which must be applied.
func mustExecCAS(t testing.TB, session *gocql.Session, stmt string, args ...any) {
	t.Helper()
	if applied, err := session.Query(stmt, args...).WithContext(t.Context()).MapScanCAS(map[string]any{}); err != nil || !applied {
		t.Fatalf("%s: not applied: %v", stmt, err)
	}
}

var eventually = testwait.Within(waitTimeout)

func blockCommit(b board.BlockID, version, attempt uint64) *store.Commit {
	return &store.Commit{
		Partition: store.Block(b),
		Head:      store.Head{Version: version, Attempt: attempt, Owner: store.Owner{Address: "127.0.0.1:7000", Incarnation: attempt}},
		Rows:      []store.Row{{Value: fmt.Appendf(nil, "%d by %d", version, attempt)}},
	}
}

func shardCommit(shard int, version, attempt uint64, rows ...store.Row) *store.Commit {
	return &store.Commit{
		Partition: store.Shard(shard),
		Head:      store.Head{Version: version, Attempt: attempt, Owner: store.Owner{Address: "127.0.0.1:7000", Incarnation: attempt}, State: []byte("state")},
		Rows:      rows,
	}
}

// mustApply sends a commit that nothing competes with and retries after timeouts, which a busy machine can cause.
func mustApply(t testing.TB, s *Store, c *store.Commit) {
	t.Helper()
	r, unknown, err := commitWithRetry(t.Context(), s, c)
	found := unknown > 0 && r.Head.Version == c.Head.Version && r.Head.Attempt == c.Head.Attempt
	if err != nil || !r.Applied && !found {
		t.Fatalf("commit %d of %s: got %+v, %v, want it applied", c.Head.Version, c.Partition, r, err)
	}
}

// wantNotApplied sends a commit and wants it refused with the head of that version and attempt.
func wantNotApplied(t testing.TB, s *Store, c *store.Commit, version, attempt uint64) {
	t.Helper()
	r, _, err := commitWithRetry(t.Context(), s, c)
	if err != nil || r.Applied || r.Head.Version != version || r.Head.Attempt != attempt {
		t.Fatalf("commit %d of %s: got %+v, %v, want the head of version %d, attempt %d", c.Head.Version, c.Partition, r, err, version, attempt)
	}
}

// commitWithRetry sends a commit until its outcome is known, at most waitTimeout.
func commitWithRetry(ctx context.Context, s *Store, c *store.Commit) (r store.Result, unknown int, err error) {
	ctx, cancel := context.WithTimeout(ctx, waitTimeout)
	defer cancel()
	pause := time.NewTicker(20 * time.Millisecond)
	defer pause.Stop()
	for {
		if r, err = s.Commit(ctx, c); !errors.Is(err, store.ErrUnknown) || ctx.Err() != nil {
			return r, unknown, err
		}
		unknown++
		<-pause.C
	}
}

// wantEntries checks a block's journal against the attempts that made it, from version 1 on.
func wantEntries(t testing.TB, s *Store, b board.BlockID, attempts ...uint64) {
	t.Helper()
	n := 0
	for e, err := range s.Journal(t.Context(), store.Block(b), 1) {
		if err != nil {
			t.Fatal(err)
		}
		if n >= len(attempts) || e.Version != uint64(n+1) || string(e.Value) != fmt.Sprintf("%d by %d", n+1, attempts[n]) {
			t.Fatalf("entry %d is version %d, %q; the attempts are %v", n+1, e.Version, e.Value, attempts)
		}
		n++
	}
	if n != len(attempts) {
		t.Fatalf("%d entries, want %d", n, len(attempts))
	}
}

func wantOpenError(t testing.TB, cfg Config, parts ...string) {
	t.Helper()
	s, err := Open(t.Context(), cfg)
	if err == nil {
		s.Close()
	}
	wantErrorLine(t, err, parts...)
}
