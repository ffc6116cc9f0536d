package node

import (
	"context"

	"github.com/placed-board/placed/app/restore"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/cassandra"
)

// restoredKeyspace is a keyspace that was unchanged since its restore when the node started.
// It embeds the concrete store, so that callers still find the store's optional methods.
type restoredKeyspace struct {
	*cassandra.Store
	mark *restore.UnchangedMark
}

// Commit implements store.Store.
func (k restoredKeyspace) Commit(ctx context.Context, c *store.Commit) (store.Result, error) {
	if err := k.mark.ClearBefore(ctx, c); err != nil {
		return store.Result{}, err
	}
	return k.Store.Commit(ctx, c)
}

// watchRestoredKeyspace makes the node record the first change of a restored keyspace, which starts the backup.
// A node without --backup-to does that too, because another node may send the copies.
func (n *Node) watchRestoredKeyspace(ctx context.Context) (err error) {
	keyspace, ok := n.store.(*cassandra.Store)
	if !ok {
		return nil
	}
	n.backup.unchanged, err = restore.FindUnchangedMark(ctx, keyspace)
	if n.backup.unchanged != nil {
		n.store = restoredKeyspace{keyspace, n.backup.unchanged}
	}
	return err
}
