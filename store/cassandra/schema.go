package cassandra

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"slices"
	"strings"

	"github.com/gocql/gocql"
)

// createHint is appended to errors that CreateSchema would fix.
const createHint = "create it by starting placed once with --create-schema"

// schemaVersion is stored in the comment of the table board. Raise it when older programs would use the tables
// incorrectly. Adding a column does not require that.
const schemaVersion = 1

// schemaCommentFormat is the comment of the table board.
const schemaCommentFormat = "placed schema %d"

// table is one table of the schema; the columns are checked at Open.
type table struct {
	name    string
	columns string // as CQL
	options string
	added   []string // columns that tables of older programs lack: CreateSchema adds them
}

// The tables shards, journals and board get only conditional writes. A plain write, a delete or a TTL there
// takes its timestamp from a clock and not from the Paxos ballot, and could undo or shadow a commit. Their partitions carry
// the head in static columns, so that one batch in one partition moves the head and writes the rows, or does nothing.
//
// The other tables are derived or idempotent and see plain writes only.
var tables = []table{
	{
		name:    boardID, // one row
		columns: "id text, format int, epoch bigint, shards int, data_centre text, created_at_ms bigint, serial_consistency text, PRIMARY KEY (id)",
		options: fmt.Sprintf("comment = '"+schemaCommentFormat+"'", schemaVersion),
		added:   []string{"serial_consistency"},
	},
	{
		name:    "shards", // a row for each user or job, replaced in place; from shard 256 on, the rows of store.Claims
		columns: "shard int, key text, head_version bigint static, head blob static, value blob, PRIMARY KEY (shard, key)",
	},
	{
		name: "journals", // a row for each commit; journal is a partition's name, bucket is (version-1)/4096
		columns: "journal text, bucket int, version bigint, head_version bigint static, head blob static, value blob, " +
			"PRIMARY KEY ((journal, bucket), version)",
		options: "CLUSTERING ORDER BY (version ASC)",
	},
	{
		name:    "blocks", // a row is added before a block's first commit; seen is set once that commit was applied
		columns: "board text, block int, seen boolean, PRIMARY KEY (board, block)",
	},
	{
		name:    "snapshots", // of a block (row*256 + column); the slots are overwritten in turn
		columns: "block int, slot int, version bigint, data blob, PRIMARY KEY (block, slot)",
	},
}

// boardID is the name of the table board and the key of its only row, and of the only partition of the table blocks.
const boardID = "board"

// CreateSchema creates the keyspace and the tables where they do not exist yet, adds the columns that an older program did not know,
// and changes nothing else. Run it from one process at a time: Cassandra does not order concurrent changes of a schema. It is never
// called by Open.
func CreateSchema(ctx context.Context, cfg Config) error {
	if err := cfg.Validate(); err != nil {
		return err
	}
	cfg.requestTimeoutMin = schemaTimeout
	session, dc, err := bootstrapSession(ctx, &cfg)
	if err != nil {
		return err
	}
	defer session.Close()
	replication, err := replicationClause(cfg.Replication, dc)
	if err != nil {
		return err
	}
	ctx, agreement := newSchemaAgreement(ctx, session)
	var statements []string
	switch exists, err := keyspaceExists(ctx, session, cfg.Keyspace); {
	case err != nil:
		return err
	case !exists: // even with IF NOT EXISTS, the statement needs CREATE on all keyspaces
		statements = []string{fmt.Sprintf("CREATE KEYSPACE IF NOT EXISTS %s WITH replication = %s", cfg.Keyspace, replication)}
	case cfg.Replication != "" && cfg.Log != nil:
		cfg.Log.Warn("--cassandra-replication changed nothing: the keyspace already exists and keeps its replication", "keyspace", cfg.Keyspace)
	}
	found, err := findColumns(ctx, session, cfg.Keyspace)
	if err != nil {
		return err
	}
	for _, t := range tables {
		statements = append(statements, t.statementsToComplete(cfg.Keyspace, found[t.name])...)
	}
	for _, s := range statements {
		err := session.Query(s).WithContext(ctx).Exec()
		if err == nil {
			err = agreement.await(ctx)
		}
		if err != nil {
			return fmt.Errorf("cassandra: create the schema of keyspace %s: %w", cfg.Keyspace, session.withHostInOneLine(err))
		}
	}
	return nil
}

// DropKeyspace deletes the keyspace with its board, if it exists.
func DropKeyspace(ctx context.Context, cfg Config) error {
	if err := cfg.Validate(); err != nil {
		return err
	}
	cfg.requestTimeoutMin = schemaTimeout
	session, _, err := bootstrapSession(ctx, &cfg)
	if err != nil {
		return err
	}
	defer session.Close()
	err = session.Query("DROP KEYSPACE IF EXISTS " + cfg.Keyspace).WithContext(ctx).Exec()
	if err != nil {
		return fmt.Errorf("cassandra: drop keyspace %s: %w", cfg.Keyspace, session.withHostInOneLine(err))
	}
	return nil
}

// statementsToComplete returns the statements that create or complete the table. found has the types of its existing columns.
func (t *table) statementsToComplete(keyspace string, found map[string]string) []string {
	if found == nil {
		s := fmt.Sprintf("CREATE TABLE IF NOT EXISTS %s.%s (%s)", keyspace, t.name, t.columns)
		if t.options != "" {
			s += " WITH " + t.options
		}
		return []string{s}
	}
	var statements []string
	for c, typ := range t.columnTypes() {
		if found[c] == "" && slices.Contains(t.added, c) {
			s := fmt.Sprintf("ALTER TABLE %s.%s ADD IF NOT EXISTS %s %s", keyspace, t.name, c, typ)
			statements = append(statements, s)
		}
	}
	return statements
}

// findColumns returns the types of all columns, by table and name.
func findColumns(ctx context.Context, session *driverSession, keyspace string) (map[string]map[string]string, error) {
	found := map[string]map[string]string{}
	it := session.Query("SELECT table_name, column_name, type FROM system_schema.columns WHERE keyspace_name = ?", keyspace).
		WithContext(ctx).Consistency(gocql.One).Iter()
	for t, c, typ := "", "", ""; it.Scan(&t, &c, &typ); {
		if found[t] == nil {
			found[t] = map[string]string{}
		}
		found[t][c] = typ
	}
	if err := it.Close(); err != nil {
		return nil, fmt.Errorf("cassandra: look for the tables of keyspace %s: %w", keyspace, session.withHostInOneLine(err))
	}
	return found, nil
}

// keyspaceExists reports whether a keyspace exists. It needs no grant.
func keyspaceExists(ctx context.Context, session *driverSession, keyspace string) (bool, error) {
	var name string
	err := session.Query("SELECT keyspace_name FROM system_schema.keyspaces WHERE keyspace_name = ?", keyspace).WithContext(ctx).Consistency(gocql.One).Scan(&name)
	if err != nil && !errors.Is(err, gocql.ErrNotFound) {
		return false, fmt.Errorf("cassandra: look for keyspace %s: %w", keyspace, session.withHostInOneLine(err))
	}
	return err == nil, nil
}

// checkSchema compares what exists with what is needed.
func checkSchema(ctx context.Context, session *driverSession, keyspace string) error {
	exists, err := keyspaceExists(ctx, session, keyspace)
	if err != nil {
		return err
	}
	if !exists {
		return fmt.Errorf("cassandra: keyspace %s does not exist. If you had a board, check --cassandra-keyspace, "+
			"or bring it back with placed restore. For a new, empty board, %s", keyspace, createHint)
	}
	if err := checkSchemaVersion(ctx, session, keyspace); err != nil {
		return err
	}
	found, err := findColumns(ctx, session, keyspace)
	if err != nil {
		return err
	}
	for _, t := range tables {
		if found[t.name] == nil {
			return fmt.Errorf("cassandra: table %s.%s does not exist: %s", keyspace, t.name, createHint)
		}
		for c, typ := range t.columnTypes() {
			switch actual := found[t.name][c]; {
			case actual == "" && slices.Contains(t.added, c):
				return fmt.Errorf("cassandra: table %s.%s was made by an older version of placed and has no column %s yet: %s", keyspace, t.name, c, createHint)
			case actual == "":
				return fmt.Errorf("cassandra: table %s.%s has no column %s: it was made by another version of placed, or by somebody else", keyspace, t.name, c)
			case actual != typ:
				return fmt.Errorf("cassandra: column %s of table %s.%s is of type %s and not %s: it was made by another version of placed, or by somebody else",
					c, keyspace, t.name, actual, typ)
			}
		}
	}
	return nil
}

// checkSchemaVersion refuses tables of another version. If they have no version, only their columns are checked.
func checkSchemaVersion(ctx context.Context, session *driverSession, keyspace string) error {
	var comment string
	err := session.Query("SELECT comment FROM system_schema.tables WHERE keyspace_name = ? AND table_name = ?", keyspace, boardID).
		WithContext(ctx).Consistency(gocql.One).Scan(&comment)
	if err != nil && !errors.Is(err, gocql.ErrNotFound) {
		return fmt.Errorf("cassandra: look for the version of the tables of keyspace %s: %w", keyspace, session.withHostInOneLine(err))
	}
	var version int
	if _, err := fmt.Sscanf(comment, schemaCommentFormat, &version); err != nil || version == schemaVersion {
		return nil
	}
	advice := "start a newer placed"
	if version < schemaVersion {
		advice = "start the version of placed that created them, or use another keyspace"
	}
	return fmt.Errorf("cassandra: the tables of keyspace %s are of schema %d, this placed knows %d: %s", keyspace, version, schemaVersion, advice)
}

// columnTypes yields the columns with their types.
func (t *table) columnTypes() iter.Seq2[string, string] {
	return func(yield func(name, typ string) bool) {
		columns, _, _ := strings.Cut(t.columns, ", PRIMARY KEY")
		for c := range strings.SplitSeq(columns, ", ") {
			words := strings.Fields(c)
			if !yield(words[0], words[1]) {
				return
			}
		}
	}
}
