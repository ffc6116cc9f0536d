package cassandraflags

import "fmt"

// DropCommands tells an operator how to delete a keyspace, including the snapshot that Cassandra keeps by default.
func DropCommands(keyspace string) string {
	return fmt.Sprintf("cqlsh -e 'DROP KEYSPACE %s', and then on every Cassandra node: "+
		"nodetool clearsnapshot --all -- %[1]s", keyspace)
}
