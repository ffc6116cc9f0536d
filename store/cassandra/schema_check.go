package cassandra

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/gocql/gocql"
)

const (
	keyspaceNameRead = "SELECT keyspace_name FROM system_schema.keyspaces WHERE keyspace_name = ?"
	tableCommentRead = "SELECT comment FROM system_schema.tables WHERE keyspace_name = ? AND table_name = ?"
	columnList       = "SELECT table_name, column_name, type FROM system_schema.columns WHERE keyspace_name = ?"
)

// createHint is appended to errors that CreateSchema would fix.
const createHint = "create it by starting placed once with --create-schema"

// checkSchema returns an error if the keyspace, a table or a column is missing, or differs from what placed needs.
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
		if err := t.checkColumns(keyspace, found[t.name]); err != nil {
			return err
		}
	}
	return nil
}

// checkColumns compares the table with found, which has the types of the existing columns, by name.
func (t *table) checkColumns(keyspace string, found map[string]string) error {
	if found == nil {
		return fmt.Errorf("cassandra: table %s.%s does not exist: %s", keyspace, t.name, createHint)
	}
	for column, wantType := range t.columnTypes() {
		foundType := found[column]
		switch {
		case foundType == "" && slices.Contains(t.added, column):
			return fmt.Errorf("cassandra: table %s.%s was made by an older version of placed "+
				"and has no column %s yet: %s", keyspace, t.name, column, createHint)
		case foundType == "":
			return fmt.Errorf("cassandra: table %s.%s has no column %s: "+
				"it was made by another version of placed, or by somebody else", keyspace, t.name, column)
		case foundType != wantType:
			return fmt.Errorf("cassandra: column %s of table %s.%s is of type %s and not %s: "+
				"it was made by another version of placed, or by somebody else",
				column, keyspace, t.name, foundType, wantType)
		}
	}
	return nil
}

// checkSchemaVersion refuses tables of another schemaVersion. It accepts tables that name no version.
func checkSchemaVersion(ctx context.Context, session *driverSession, keyspace string) error {
	var comment string
	err := session.querySystemTable(ctx, tableCommentRead, keyspace, boardTable).Scan(&comment)
	if err != nil && !errors.Is(err, gocql.ErrNotFound) {
		return fmt.Errorf("cassandra: look for the version of the tables of keyspace %s: %w",
			keyspace, session.withHostInOneLine(err))
	}
	var version int
	if _, err := fmt.Sscanf(comment, schemaCommentFormat, &version); err != nil || version == schemaVersion {
		return nil
	}
	advice := "start a newer placed"
	if version < schemaVersion {
		advice = "start the version of placed that created them, or use another keyspace"
	}
	return fmt.Errorf("cassandra: the tables of keyspace %s are of schema %d, this placed knows %d: %s",
		keyspace, version, schemaVersion, advice)
}

// keyspaceExists reports whether a keyspace exists. It needs no permission.
func keyspaceExists(ctx context.Context, session *driverSession, keyspace string) (bool, error) {
	var name string
	err := session.querySystemTable(ctx, keyspaceNameRead, keyspace).Scan(&name)
	if err != nil && !errors.Is(err, gocql.ErrNotFound) {
		return false, fmt.Errorf("cassandra: look for keyspace %s: %w", keyspace, session.withHostInOneLine(err))
	}
	return err == nil, nil
}

// findColumns returns the types of all columns, by table and name.
func findColumns(ctx context.Context, session *driverSession, keyspace string) (map[string]map[string]string, error) {
	found := map[string]map[string]string{}
	it := session.querySystemTable(ctx, columnList, keyspace).Iter()
	var tableName, column, typ string
	for it.Scan(&tableName, &column, &typ) {
		if found[tableName] == nil {
			found[tableName] = map[string]string{}
		}
		found[tableName][column] = typ
	}
	if err := it.Close(); err != nil {
		return nil, fmt.Errorf("cassandra: look for the tables of keyspace %s: %w",
			keyspace, session.withHostInOneLine(err))
	}
	return found, nil
}
