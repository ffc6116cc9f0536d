package node

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/placed-board/placed/app/restore"
	"github.com/placed-board/placed/cmd/placed/internal/datadir"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/store"
)

// This file keeps a board that has moved to Cassandra from being served out of its old data directory.

// moveCheckEvery is how often a node asks whether another node has changed a board that has just moved.
// It also limits the last such check, at the stop. If that check fails, the embedded board opens with a warning.
const moveCheckEvery = time.Second

// markEmbeddedBoard records whether people play on the board in the data directory.
// It is the last step, so that a start that fails changes nothing.
func (n *Node) markEmbeddedBoard(ctx context.Context) error {
	dir := n.config.DataDir
	switch {
	case n.config.isEdge(): // never final, because the edge may share the directory with an owner that is restarting
		datadir.Move{Dir: dir, Flags: "--edge-of " + n.config.Cluster.EdgeOf, Log: n.log}.Begin()
	case n.config.Store == storeCassandra:
		return n.watchMove(ctx, datadir.Move{Dir: dir, Flags: n.config.Cassandra.Flags, Log: n.log})
	case n.config.Store == storePebble:
		datadir.MarkServed(dir, n.log)
		for _, warning := range n.movedWarnings() {
			n.log.Warn(warning)
		}
	}
	return nil
}

// movedWarnings warns if the node serves an embedded board that may have moved. Deleting the mark ends that at once.
func (n *Node) movedWarnings() []string {
	if _, isEmbedded := n.store.(*datadir.Store); !isEmbedded {
		return nil
	}
	if warning := datadir.MovedWarning(n.config.DataDir); warning != "" {
		return []string{warning}
	}
	return nil
}

// watchMove marks the embedded board. The mark becomes final when a person changes the same board in Cassandra.
func (n *Node) watchMove(ctx context.Context, move datadir.Move) error {
	if flags, isFinal := datadir.MovedTo(move.Dir); isFinal && flags == move.Flags {
		return nil
	}
	if !move.Begin() {
		return nil
	}
	meta, err := n.store.Meta(ctx)
	if err != nil {
		return err
	}
	if !move.IsOfBoard(ctx, meta.CreatedAtMs) {
		return nil
	}
	pending := &pendingMove{
		finish: sync.OnceFunc(move.Finish), unchanged: n.backup.unchanged,
		mayBeRehearsal: n.config.Continuous.Declined && len(n.config.Cluster.Join) == 0,
	}
	n.move.Store(pending)
	if pending.mayBeRehearsal {
		return nil
	}
	n.services.Workers.Start(worker.Worker{
		Name: "moved-board", Round: pending.finishIfChanged, Every: moveCheckEvery,
		Outage: "cannot tell whether the embedded board in the data directory is out of date",
	})
	n.onClose(func() {
		ctx, cancel := context.WithTimeout(context.Background(), moveCheckEvery)
		defer cancel()
		_ = pending.finishIfChanged(ctx)
	})
	return nil
}

// pendingMove waits for the change that makes a move to Cassandra final.
type pendingMove struct {
	finish    func()
	unchanged *restore.UnchangedMark // nil if the board had changed before this start
	isChanged atomic.Bool            // finishIfChanged need not ask again
	// mayBeRehearsal is set if the node has the flags of the manual's rehearsal. Only a protection then counts as a
	// change, so that a test tile does not block the real board.
	mayBeRehearsal bool
}

// beforeCommit finishes the move if a commit of this node counts as a change. p may be nil.
func (p *pendingMove) beforeCommit(c *store.Commit) {
	if p != nil && c.ChangesBoard() && (!p.mayBeRehearsal || restore.Protects(c)) {
		p.finish()
	}
}

// finishIfChanged finishes the move if a person has changed the board on any node.
func (p *pendingMove) finishIfChanged(ctx context.Context) error {
	if p.isChanged.Load() {
		return nil
	}
	isUnchanged, err := p.unchanged.IsSet(ctx)
	if err == nil && !isUnchanged {
		p.finish()
		p.isChanged.Store(true)
	}
	return err
}
