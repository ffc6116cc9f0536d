package transfer

import (
	"context"
	"fmt"
	"io"

	"github.com/placed-board/placed/cmd/placed/internal/cassandraflags"
	"github.com/placed-board/placed/cmd/placed/internal/datadir"
	"github.com/placed-board/placed/store/cassandra"
)

// storeFlags say which store a command works on. They have the same names and variables as the flags of placed serve.
type storeFlags struct {
	// A node's environment may say mem. The commands then work as for pebble.
	Store string `default:"pebble" enum:"pebble,cassandra,mem" help:"Where the board is stored: pebble or cassandra."`

	cassandraflags.Flags `embed:"" group:"The board in Cassandra, with --store cassandra:"`
}

func (f *storeFlags) inCassandra() bool { return f.Store == "cassandra" }

func (f *storeFlags) openCassandra(ctx context.Context, stderr io.Writer) (*cassandra.Store, error) {
	return f.OpenCassandra(ctx, datadir.QuietLog(stderr), nil)
}

// serveFlags returns the flags with which placed serves the keyspace.
func (f *storeFlags) serveFlags() string { return f.KeyspaceFlags() }

// boardExistsError says that a restore or an import has left the keyspace as it was.
func (f *storeFlags) boardExistsError() error {
	return fmt.Errorf("keyspace %s has a board already, so nothing was changed. Name a new one with --cassandra-keyspace, and add --create-schema", f.CassandraKeyspace)
}
