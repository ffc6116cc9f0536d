package cassandra

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/gocql/gocql"
)

// createHint is appended to errors that CreateSchema would fix.
const createHint = "create it by starting placed once with --create-schema"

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

// keyspaceExists reports whether a keyspace exists. It needs no grant.
func keyspaceExists(ctx context.Context, session *driverSession, keyspace string) (bool, error) {
	var name string
	err := session.Query("SELECT keyspace_name FROM system_schema.keyspaces WHERE keyspace_name = ?", keyspace).WithContext(ctx).Consistency(gocql.One).Scan(&name)
	if err != nil && !errors.Is(err, gocql.ErrNotFound) {
		return false, fmt.Errorf("cassandra: look for keyspace %s: %w", keyspace, session.withHostInOneLine(err))
	}
	return err == nil, nil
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
