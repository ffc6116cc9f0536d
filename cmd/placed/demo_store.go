package main

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"time"

	"github.com/placed-board/placed/cmd/placed/internal/cassandraflags"
	"github.com/placed-board/placed/cmd/placed/internal/datadir"
	"github.com/placed-board/placed/cmd/placed/internal/terminal"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/cassandra"
)

const (
	// demoPerSecond is the rate of 100,000 players who each wait five minutes.
	demoPerSecond = 333
	// demoPerSecondOnCassandra leaves a laptop the time to run Cassandra too.
	demoPerSecondOnCassandra = 30
	// demoDropTimeout is how long the demo tries to drop its keyspace. Then it asks the user to do that.
	demoDropTimeout = time.Minute
)

// demoStore is the store that the nodes of a demo share.
type demoStore struct {
	store.Store
	cassandra   *cassandraflags.Flags // for the nodes; nil for the temporary store
	perSecond   int                   // how many tiles the simulated players place
	description string                // a sentence for the user
	remove      func() error          // closes the store, and deletes what is outside the demo's folder
}

// openStore opens an empty store.
func (c *demoCommand) openStore(ctx context.Context, s *terminal.Streams) (*demoStore, error) {
	log := slog.New(slog.NewTextHandler(s.Err, &slog.HandlerOptions{Level: slog.LevelError}))
	if c.Store == "cassandra" {
		return openDemoKeyspace(ctx, c.Flags, log)
	}
	embedded, err := datadir.Open(c.dir, 0, 0, log)
	if err != nil {
		return nil, err
	}
	return &demoStore{
		Store: embedded, perSecond: demoPerSecond, remove: embedded.Close,
		description: "Each node is a process. They share a temporary store, where a real cluster has Cassandra.",
	}, nil
}

// openDemoKeyspace creates a keyspace with a random name, so the demo never touches a real board.
func openDemoKeyspace(ctx context.Context, flags cassandraflags.Flags, log *slog.Logger) (*demoStore, error) {
	flags.CassandraKeyspace += fmt.Sprintf("_demo_%08x", rand.Uint32())
	config, err := flags.CassandraConfig(log, nil)
	if err != nil {
		return nil, err
	}
	drop := func() error {
		ctx, cancel := context.WithTimeout(context.Background(), demoDropTimeout)
		defer cancel()
		if err := cassandra.DropKeyspace(ctx, config); err != nil {
			return fmt.Errorf("%w. To delete the demo's board, run %s",
				err, cassandraflags.DropCommands(config.Keyspace))
		}
		return nil
	}
	flags.CreateSchema = true
	st, err := flags.OpenCassandra(ctx, log, nil)
	if err != nil {
		_ = drop() // Ctrl-C may have left half a schema. If Cassandra is out of reach, err says so already
		return nil, err
	}
	flags.CreateSchema = false
	return &demoStore{
		Store: st, cassandra: &flags, perSecond: demoPerSecondOnCassandra,
		remove:      func() error { return errors.Join(st.Close(), drop()) },
		description: "Each node is a process. They share the temporary keyspace " + config.Keyspace + " in Cassandra.",
	}, nil
}
