//go:build integration

package cassandra

import (
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/placed-board/placed/store"
)

func TestOpenErrors(t *testing.T) {
	cfg := freshSchema(t)
	session := rawSession(t, cfg)
	wrong := cfg
	wrong.Keyspace = "no_such_keyspace"
	wantOpenError(t, wrong, "keyspace no_such_keyspace does not exist", "--create-schema")
	wrong = cfg
	wrong.DataCentre = "atlantis"
	wantOpenError(t, wrong, "no host in data centre atlantis", testDC)
	if err := CreateSchema(t.Context(), wrong); err == nil {
		t.Error("CreateSchema accepted a data centre that does not exist")
	}
	wrong = cfg
	wrong.Slots = 0
	wantOpenError(t, wrong, "0 slots")
	wrong = cfg
	wrong.TLS, wrong.TLSCAFile = true, filepath.Join(t.TempDir(), "ca.pem")
	wantOpenError(t, wrong, "TLS", "ca.pem")
	wrong.TLSCAFile = ""
	wantOpenError(t, wrong, "--cassandra-tls", "does not use TLS")

	mustExec(t, session, "DROP TABLE snapshots")
	wantOpenError(t, cfg, "table "+cfg.Keyspace+".snapshots does not exist", "--create-schema")
	if err := CreateSchema(t.Context(), cfg); err != nil { // creates the missing table
		t.Fatal(err)
	}
	s := mustOpen(t, cfg)
	if _, err := s.Meta(t.Context()); !errors.Is(err, store.ErrNotFound) {
		t.Fatalf("meta: got %v, want ErrNotFound: Open creates no board", err)
	}
	for version, advice := range map[int]string{schemaVersion - 1: "the version of placed that created them", schemaVersion + 1: "a newer placed"} {
		mustExec(t, session, fmt.Sprintf("ALTER TABLE board WITH comment = '"+schemaCommentFormat+"'", version))
		wantOpenError(t, cfg, fmt.Sprintf("schema %d", version), fmt.Sprintf("knows %d", schemaVersion), advice)
	}
	mustExec(t, session, "ALTER TABLE board WITH comment = ''") // like a table created by hand
	mustOpen(t, cfg)
	mustExec(t, session, "ALTER TABLE snapshots DROP data")
	wantOpenError(t, cfg, "snapshots has no column data", "another version")
	mustExec(t, session, "DROP TABLE snapshots")
	mustExec(t, session, "CREATE TABLE snapshots (block int, slot int, version bigint, data text, PRIMARY KEY (block, slot))")
	wantOpenError(t, cfg, "column data", "type text and not blob")
}

func TestOpenRejectsIncompatibleBoard(t *testing.T) {
	cfg := freshSchema(t)
	s := mustOpen(t, cfg)
	if err := s.Create(t.Context(), store.Meta{Format: store.FormatVersion, Epoch: 1 << 63, Shards: 65, DataCentre: "atlantis"}); !errors.Is(err, store.ErrInvalid) {
		t.Fatalf("a board of another data centre: got %v, want ErrInvalid", err)
	}
	if err := s.Create(t.Context(), store.Meta{Format: store.FormatVersion, Epoch: 1 << 63, Shards: 65}); err != nil {
		t.Fatal(err)
	}
	if m, err := s.Meta(t.Context()); err != nil || m.DataCentre != testDC || m.Epoch != 1<<63 {
		t.Fatalf("got %+v, %v, want the local data centre's name in it", m, err)
	}
	session := rawSession(t, cfg)
	set := func(what string, value any) {
		t.Helper()
		mustExecCAS(t, session, "UPDATE board SET "+what+" = ? WHERE id = ? IF EXISTS", value, boardID)
	}
	set("data_centre", "atlantis")
	wantOpenError(t, cfg, "data centre atlantis", testDC)
	set("data_centre", testDC)
	set("format", store.FormatVersion+1)
	if _, err := Open(t.Context(), cfg); !errors.Is(err, store.ErrFormat) {
		t.Fatalf("a board of a newer format: got %v, want ErrFormat", err)
	} else {
		wantErrorLine(t, err, fmt.Sprint("format ", store.FormatVersion+1), fmt.Sprint("knows ", store.FormatVersion))
	}
	if _, err := s.Meta(t.Context()); !errors.Is(err, store.ErrFormat) {
		t.Fatalf("meta of a newer format: got %v, want ErrFormat", err)
	}
}

// TestSerialConsistencyMustMatch: nodes whose conditional writes would not see each other do not share a board.
func TestSerialConsistencyMustMatch(t *testing.T) {
	local := freshSchema(t)
	all := local
	all.SerialConsistency = "SERIAL"
	refused := func(cfg Config, boards string) {
		t.Helper()
		wantOpenError(t, cfg, "use the serial consistency "+boards+", this one "+cfg.SerialConsistency, "--cassandra-serial-consistency")
	}
	meta := store.Meta{Format: store.FormatVersion, Epoch: 1, Shards: 65}
	late := mustOpen(t, local) // before there is a board
	if err := mustOpen(t, all).Create(t.Context(), meta); err != nil {
		t.Fatal(err)
	}
	mustOpen(t, all)
	refused(local, "SERIAL")
	wantErrorLine(t, late.Create(t.Context(), meta), "serial consistency SERIAL")

	session := rawSession(t, local)
	mustExec(t, session, "ALTER TABLE board DROP serial_consistency") // as an older version of placed made it
	wantOpenError(t, local, "board was made by an older version of placed", "serial_consistency", "--create-schema")
	if err := CreateSchema(t.Context(), local); err != nil {
		t.Fatal(err)
	}
	mustOpen(t, local) // the first node to connect decides
	refused(all, "LOCAL_SERIAL")
	// This statement is from docs/cluster-reference.md.
	mustExecCAS(t, session, "UPDATE board SET serial_consistency = 'SERIAL' WHERE id = 'board' IF EXISTS")
	refused(local, "SERIAL")
	if m, err := mustOpen(t, all).Meta(t.Context()); err != nil || m.Epoch != 1 {
		t.Errorf("the board afterwards: %+v, %v", m, err)
	}
}

func TestCreateSchemaIsIdempotent(t *testing.T) {
	cfg := testConfig(t)
	if s, err := Open(t.Context(), cfg); err == nil {
		s.Close()
		t.Fatal("Open created a schema")
	}
	for range 2 {
		if err := CreateSchema(t.Context(), cfg); err != nil {
			t.Fatal(err)
		}
		s := mustOpen(t, cfg)
		if err := s.Create(t.Context(), store.Meta{Format: store.FormatVersion, Epoch: 1}); err != nil && !errors.Is(err, store.ErrExists) {
			t.Fatal(err)
		}
	}
	s := mustOpen(t, cfg)
	if m, err := s.Meta(t.Context()); err != nil || m.Epoch != 1 {
		t.Fatalf("the board after a second CreateSchema: %+v, %v", m, err)
	}
	session := rawSession(t, cfg)
	var replication map[string]string
	err := session.Query("SELECT replication FROM system_schema.keyspaces WHERE keyspace_name = ?", cfg.Keyspace).WithContext(t.Context()).Scan(&replication)
	if err != nil || replication[testDC] != "1" {
		t.Fatalf("replication %v, %v, want one copy on the only node", replication, err)
	}
}

// TestStatementsNameTheirKeyspace looks at what Cassandra has prepared for a store: see Store.cql.
func TestStatementsNameTheirKeyspace(t *testing.T) {
	cfg := freshSchema(t)
	s := mustOpen(t, cfg)
	mustApply(t, s, shardCommit(1, 1, 1, store.Row{Key: "ada", Value: []byte("1")}))
	mustApply(t, s, blockCommit(2, 1, 1))
	for range s.Rows(t.Context(), store.Shard(1), "") {
	}
	_, errBlocks := s.Blocks(t.Context())
	errPut := s.PutSnapshot(t.Context(), 2, store.Snapshot{Version: 1, Data: []byte("image")})
	_, errGet := s.Snapshot(t.Context(), 2, 1)
	if err := errors.Join(s.Create(t.Context(), store.Meta{Format: store.FormatVersion, Epoch: 1}), errBlocks, errPut, errGet); err != nil {
		t.Fatal(err)
	}
	it := s.session.Query("SELECT query_string FROM system.prepared_statements WHERE logged_keyspace = ? ALLOW FILTERING", cfg.Keyspace).WithContext(t.Context()).Iter()
	n, named := 0, regexp.MustCompile(`(FROM|INTO|UPDATE) (`+cfg.Keyspace+`|system)\.`)
	for stmt := ""; it.Scan(&stmt); n++ {
		if !named.MatchString(stmt) {
			t.Errorf("%q does not say which keyspace it means", stmt)
		}
	}
	if err := it.Close(); err != nil || n < 15 {
		t.Errorf("got %d statements, %v, want at least 15", n, err)
	}
}

// TestOpenPreparesTheReadsOfRows: a statement that the driver prepares on first use may wait for a faulty host, and
// that would hold up a player's sign-in.
func TestOpenPreparesTheReadsOfRows(t *testing.T) {
	cfg := freshSchema(t)
	s := mustOpen(t, cfg)
	session := rawSession(t, cfg)
	preparedReads := func() (statements []string) {
		it := session.Query("SELECT query_string FROM system.prepared_statements").WithContext(t.Context()).Iter()
		for stmt := ""; it.Scan(&stmt); {
			if strings.Contains(stmt, "FROM "+cfg.Keyspace+".shards") {
				statements = append(statements, stmt)
			}
		}
		if err := it.Close(); err != nil {
			t.Fatal(err)
		}
		return statements
	}
	atOpen := preparedReads()

	mustApply(t, s, shardCommit(1, 1, 1, store.Row{Key: "ada", Value: []byte("1")}))
	_, errRow := s.ConfirmedRow(t.Context(), store.Shard(1), "ada")
	_, errRows := s.ConfirmedRows(t.Context(), store.Shard(1), []string{"ada", "bob"})
	if err := errors.Join(errRow, errRows); err != nil {
		t.Fatal(err)
	}
	for range s.Rows(t.Context(), store.Shard(1), "") {
	}

	if len(atOpen) == 0 {
		t.Fatal("Cassandra lists no prepared read of the table shards")
	}
	for _, stmt := range preparedReads() {
		if !slices.Contains(atOpen, stmt) {
			t.Errorf("Open did not prepare %q", stmt)
		}
	}
}

// TestOpenChecksReplication: Open refuses a keyspace that cannot reach a quorum, and warns of too few replicas.
func TestOpenChecksReplication(t *testing.T) {
	cfg := freshSchema(t)
	session := rawSession(t, cfg)
	var logged strings.Builder
	cfg.Log = slog.New(slog.NewTextHandler(&logged, &slog.HandlerOptions{Level: slog.LevelWarn}))
	mustOpen(t, cfg)
	if !strings.Contains(logged.String(), "too few replicas") || strings.Contains(logged.String(), "commitlog_sync") {
		t.Errorf("got log %q, want a warning about replicas and none about syncing", logged.String())
	}
	for replication, want := range map[string]string{
		"'NetworkTopologyStrategy', '" + testDC + "': 3":   "3 copies in data centre " + testDC + ", which has 1 nodes",
		"'SimpleStrategy', 'replication_factor': 3":        "3 copies",
		"'org.apache.cassandra.locator.LocalStrategy'":     "",
		"'NetworkTopologyStrategy', '" + testDC + "': '0'": "no copy in data centre " + testDC,
	} {
		if err := session.Query("ALTER KEYSPACE " + cfg.Keyspace + " WITH replication = {'class': " + replication + "}").WithContext(t.Context()).Exec(); err != nil {
			t.Logf("Cassandra rejects %s: %v", replication, err)
			continue
		}
		_, err := Open(t.Context(), cfg)
		wantErrorLine(t, err, cfg.Keyspace, want)
	}
	mustExec(t, session, "ALTER KEYSPACE "+cfg.Keyspace+" WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}")
	mustOpen(t, cfg)

	other := testConfig(t)
	other.Replication = "atlantis:1"
	wantErrorLine(t, CreateSchema(t.Context(), other), "no host in data centre atlantis", testDC)
	other.Replication = testDC + ":1"
	if err := CreateSchema(t.Context(), other); err != nil {
		t.Fatal(err)
	}
	mustOpen(t, other)
}
