package cassandra

import (
	"context"
	"fmt"
	"slices"
)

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
