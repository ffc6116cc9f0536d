package cassandra

import (
	"context"
	"fmt"
	"slices"
)

// CreateSchema creates the keyspace, the tables and the columns that do not exist yet. It changes nothing else.
// Run it from one process at a time, because Cassandra does not order concurrent changes of a schema.
// Open never calls it.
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
	agreement := newSchemaAgreement(ctx, session)
	ctx = agreement.onCoordinator(ctx)
	statements, err := planSchema(ctx, session, &cfg, replication)
	if err != nil {
		return err
	}
	for _, stmt := range statements {
		err := session.Query(stmt).WithContext(ctx).Exec()
		if err == nil {
			err = agreement.await(ctx)
		}
		if err != nil {
			return fmt.Errorf("cassandra: create the schema of keyspace %s: %w",
				cfg.Keyspace, session.withHostInOneLine(err))
		}
	}
	return nil
}

// planSchema returns the statements that create what is missing. replication is the clause for a new keyspace.
func planSchema(ctx context.Context, session *driverSession, cfg *Config, replication string) ([]string, error) {
	// Look first. CREATE KEYSPACE needs the permission CREATE on all keyspaces, even if this keyspace exists.
	exists, err := keyspaceExists(ctx, session, cfg.Keyspace)
	if err != nil {
		return nil, err
	}
	var statements []string
	if !exists {
		stmt := fmt.Sprintf("CREATE KEYSPACE IF NOT EXISTS %s WITH replication = %s", cfg.Keyspace, replication)
		statements = append(statements, stmt)
	} else if cfg.Replication != "" && cfg.Log != nil {
		cfg.Log.Warn("--cassandra-replication changed nothing: the keyspace already exists and keeps its replication",
			"keyspace", cfg.Keyspace)
	}
	found, err := findColumns(ctx, session, cfg.Keyspace)
	if err != nil {
		return nil, err
	}
	for _, t := range tables {
		statements = append(statements, t.statementsToComplete(cfg.Keyspace, found[t.name])...)
	}
	return statements, nil
}

// statementsToComplete returns the statements that create the table, or add its missing columns.
// found has the types of the existing columns, by name. It is nil if the table does not exist.
func (t *table) statementsToComplete(keyspace string, found map[string]string) []string {
	if found == nil {
		stmt := fmt.Sprintf("CREATE TABLE IF NOT EXISTS %s.%s (%s)", keyspace, t.name, t.columns)
		if t.options != "" {
			stmt += " WITH " + t.options
		}
		return []string{stmt}
	}
	var statements []string
	for column, typ := range t.columnTypes() {
		if found[column] == "" && slices.Contains(t.added, column) {
			stmt := fmt.Sprintf("ALTER TABLE %s.%s ADD IF NOT EXISTS %s %s", keyspace, t.name, column, typ)
			statements = append(statements, stmt)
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
