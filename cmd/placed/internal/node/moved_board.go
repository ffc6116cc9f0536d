package node

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/placed-board/placed/cmd/placed/internal/datadir"
	"github.com/placed-board/placed/internal/worker"
)

// This file keeps a board that has moved to Cassandra from being served out of its old data directory.

// moveCheckEvery is how often a node asks whether a person has changed a board that has just moved.
// It also limits the last such check, at the stop. If that check fails, the embedded board opens with a warning.
const moveCheckEvery = time.Second

// markEmbeddedBoard records whether the embedded board in the data directory is out of date.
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
	if n.config.Continuous.Declined && len(n.config.Cluster.Join) == 0 {
		return nil // the manual gives these flags to a trial move, which must never block the real board
	}
	meta, err := n.store.Meta(ctx)
	if err != nil {
		return err
	}
	if !move.IsOfBoard(ctx, meta.CreatedAtMs) {
		return nil
	}
	var isFinished atomic.Bool
	finishIfChanged := func(ctx context.Context) error {
		if isFinished.Load() {
			return nil
		}
		isUnchanged, err := n.backup.unchanged.IsSet(ctx)
		if err == nil && !isUnchanged {
			isFinished.Store(move.Finish())
		}
		return err
	}
	n.services.Workers.Start(worker.Worker{
		Name: "moved-board", Round: finishIfChanged, Every: moveCheckEvery,
		Outage: "cannot tell whether the embedded board in the data directory is out of date",
	})
	n.onClose(func() {
		ctx, cancel := context.WithTimeout(context.Background(), moveCheckEvery)
		defer cancel()
		_ = finishIfChanged(ctx)
	})
	return nil
}
