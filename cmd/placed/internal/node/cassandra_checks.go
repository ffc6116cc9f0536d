package node

import (
	"context"
	"errors"
	"fmt"

	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/store/cassandra"
)

// checkedKeyspace is a store in a real Cassandra, whose settings can be wrong. The demo's stand-in is none.
type checkedKeyspace interface {
	CheckDurability(context.Context) error
	DurabilityCheck() worker.Worker
	ReplicaCheck() worker.Worker
	Replicas() int
	AuthReplicaCheck() worker.Worker
}

// refuseLossyCassandra fails if Cassandra can lose acknowledged writes, unless the operator has accepted that.
func (n *Node) refuseLossyCassandra(ctx context.Context) error {
	keyspace, onCassandra := n.store.(checkedKeyspace)
	if !onCassandra || n.config.Cassandra.AcceptLoss {
		return nil
	}
	err := keyspace.CheckDurability(ctx)
	if errors.Is(err, cassandra.ErrNotDurable) {
		return fmt.Errorf("%w. If you cannot do that, accept the risk with --cassandra-accept-loss", err)
	}
	return err
}

// startCassandraChecks starts the workers that warn about Cassandra's settings, and about commits that it has lost.
func (n *Node) startCassandraChecks() {
	keyspace, onCassandra := n.store.(checkedKeyspace)
	if !onCassandra {
		return
	}
	durability := keyspace.DurabilityCheck()
	if n.config.Cassandra.AcceptLoss {
		durability = n.asAcceptedRisk(durability)
	}
	n.services.Workers.StartAll(
		durability, keyspace.ReplicaCheck(), keyspace.AuthReplicaCheck(), n.system.Operator.LostCommitCheck(),
	)
}

// replicas returns how many replicas Cassandra keeps of the board, or 0 for another store.
func (n *Node) replicas() int {
	if keyspace, onCassandra := n.store.(checkedKeyspace); onCassandra {
		return keyspace.Replicas()
	}
	return 0
}

// asAcceptedRisk turns the failure of a check into a plain warning. A failing worker would raise an alert for ever.
func (n *Node) asAcceptedRisk(check worker.Worker) worker.Worker {
	round := check.Round
	check.Round = func(ctx context.Context) error {
		var warnings []string
		if err := round(ctx); err != nil {
			warnings = []string{fmt.Sprintf("this node runs with --cassandra-accept-loss, and %v", err)}
		}
		n.acceptedRisk.Store(&warnings)
		return nil
	}
	return check
}

// acceptedRiskWarnings returns a warning while the node serves from a Cassandra that it would otherwise refuse.
func (n *Node) acceptedRiskWarnings() []string {
	if warnings := n.acceptedRisk.Load(); warnings != nil {
		return *warnings
	}
	return nil
}
