package transfer

import (
	"context"
	"errors"
	"fmt"

	"github.com/placed-board/placed/cmd/placed/internal/terminal"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/revive"
)

// ReviveCommand is placed revive.
type ReviveCommand struct {
	Yes bool `env:"-" help:"Revive without asking."`

	storeFlags `embed:""`
}

// Run gives up the commits that Cassandra has lost, and makes the rest of the board consistent.
func (c *ReviveCommand) Run(ctx context.Context, s *terminal.Streams) (err error) {
	if !c.inCassandra() {
		return terminal.Usagef("placed revive is for a board in Cassandra: add --store cassandra. " +
			"If the embedded store is damaged, run placed restore")
	}
	c.CreateSchema = false // a node's environment may set it
	st, err := c.openCassandra(ctx, s.Err)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, st.Close()) }()
	if !c.Yes {
		what := fmt.Sprintf("Whatever keyspace %s lacks now will be given up for ever. "+
			"Go on only if nodetool repair --full has succeeded on every Cassandra node.", c.CassandraKeyspace)
		if err := terminal.Confirm(ctx, s, what); err != nil {
			return err
		}
	}
	if _, err := st.Meta(ctx); errors.Is(err, store.ErrNotFound) {
		return fmt.Errorf("keyspace %s has no board: check --cassandra-keyspace, or run placed restore",
			c.CassandraKeyspace)
	}
	report, err := revive.Board(ctx, st)
	if errors.Is(err, revive.ErrRunning) {
		return fmt.Errorf("%w. Stop all placed nodes first. A node that was killed counts for another minute", err)
	}
	if err != nil {
		return fmt.Errorf("%w. The board is not revived yet: run this command again before you start a node", err)
	}
	fmt.Fprintf(s.Out, "The board is revived. Its data referred to %s of %s, and %s of the settings.\n"+
		"More may be gone, because a crash can lose a tile together with every reference to it.\n",
		terminal.FormatCount(report.Tiles, "lost tile"), terminal.FormatCount(report.Players, "player"),
		terminal.FormatCount(report.Settings, "lost version"))
	fmt.Fprintln(s.Out, "Start the nodes, and run placed ctl verify. "+
		"Then repeat the bans, removals and changes of settings that were made just before the loss.")
	return nil
}
