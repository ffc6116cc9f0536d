package node

import (
	"context"
	"errors"
	"fmt"

	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/backup/replica"
)

// This file makes sure that a cluster does not stop with exit code 0 while only its keyspace has some changes.

// sendLastCopy copies the board unless another node still runs. The actors have stopped, and the store is still open.
func (n *Node) sendLastCopy() error {
	if n.backup.copies == nil {
		return nil
	}
	if n.restarts() { // players are waiting. Run returns this error only if the node does not start again
		n.state.unsent = n.lastCopyError(errors.New("the node was stopped while it restarted"))
		return nil
	}
	roster, hasRoster := n.store.(store.Roster)
	if hasRoster && replica.AnotherNodeRuns(context.Background(), roster, n.owner.Address) {
		return nil
	}
	n.log.Info("no other node runs, so this node brings the backup up to date", "timeout", lastCopyTimeout)
	ctx, cancel := context.WithTimeout(context.Background(), lastCopyTimeout)
	defer cancel()
	err := n.backup.copies.LastRound(ctx, n.backup.wasClockRight)
	if err == nil {
		n.log.Info("the backup has every change")
		return nil
	}
	if ctx.Err() != nil {
		err = fmt.Errorf("the last copy was not complete after %v: %w", lastCopyTimeout, err)
	}
	return n.lastCopyError(err)
}

// lastCopyError names a command that needs neither the bucket nor a node, and has no time limit.
func (n *Node) lastCopyError(cause error) error {
	return fmt.Errorf("the node has stopped, but the backup may lack the cluster's last changes: %w. "+
		"Keep the keyspace and the session key. "+
		"To save the board in an archive, run this with the node's login for Cassandra: "+
		"placed backup %s", cause, n.config.Cassandra.Flags)
}
