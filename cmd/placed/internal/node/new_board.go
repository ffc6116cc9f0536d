package node

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/placed-board/placed/cmd/placed/internal/terminal"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/backup"
	"github.com/placed-board/placed/store/backup/replica"
)

// This file keeps a node that has lost its disk or its keyspace from serving an empty board in place of the real one.

// newBoardTimeout is how long a node without a board waits for its bucket. Then the start fails.
const newBoardTimeout = 30 * time.Second

// checkNewBoard fails if the store has no board, but a backup has one. It runs before anything creates a board.
// A node that has a board does not ask its bucket. That includes a node after a reset, which prepares its new board.
func (n *Node) checkNewBoard(ctx context.Context) error {
	lacksBoard := func() bool {
		_, err := n.store.Meta(ctx) // the next step reports other errors
		return errors.Is(err, store.ErrNotFound)
	}
	if n.config.Store == storeMem || !lacksBoard() {
		return nil
	}
	err := n.checkBackupsAreEmpty(ctx)
	if err != nil && lacksBoard() { // another node may have created the board, and sent its first copy meanwhile
		return err
	}
	return nil
}

// checkBackupsAreEmpty fails unless it is certain that neither the bucket nor the scheduled backups have a board.
func (n *Node) checkBackupsAreEmpty(ctx context.Context) error {
	if b := n.backup.bucket; b != nil {
		ctx, cancel := context.WithTimeout(ctx, newBoardTimeout)
		defer cancel()
		hasCopies, err := replica.HasCopies(ctx, b)
		if err != nil {
			return fmt.Errorf("this node has no board, and creates none while it cannot read its backup, "+
				"which may have the real one. Check --backup-to: %w", err)
		}
		if hasCopies {
			afresh := "choose another --backup-to, or delete the old board with placed delete-backup"
			return n.lostBoardError(b.String(), afresh)
		}
	}
	if n.config.Scheduled.Every == 0 {
		return nil
	}
	if archive := backup.NewestScheduled(n.scheduledDir()); archive != "" {
		return n.lostBoardError(archive, "choose another --backup-dir, or move the old archives away")
	}
	return nil
}

// lostBoardError says how to restore a backup, and how to start afresh.
// It counts as wrong usage, so that systemd does not restart the node while the operator restores the board.
func (n *Node) lostBoardError(location, afresh string) error {
	flags := "--data-dir " + n.config.DataDir
	if n.config.Store == storeCassandra {
		flags = n.config.Cassandra.Flags
	}
	return terminal.Usagef("this node finds no board (%s), but its backup has one. "+
		"If the node has looked in the right place, bring the board back with: placed restore %s %[1]s. "+
		"To start a new board instead, %[3]s",
		flags, location, afresh)
}
