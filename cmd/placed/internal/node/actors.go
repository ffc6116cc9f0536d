package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"

	"github.com/cespare/xxhash/v2"

	"github.com/placed-board/placed/actors"
	"github.com/placed-board/placed/cluster"
	"github.com/placed-board/placed/cmd/placed/internal/join"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/migrate"
)

// startActors joins the cluster, if there is one, migrates the board, and starts the actors.
func (n *Node) startActors(ctx context.Context) (err error) {
	config := n.actorsConfig()
	config.OtherKey, err = n.hasOtherKey(ctx)
	if err != nil {
		return err
	}
	n.member, err = join.Start(ctx, n.joinConfig(), &config)
	if err != nil {
		return n.explainJoin(err)
	}
	n.onClose(n.member.Close)
	n.keepClusterPorts()
	if err := n.migrate(ctx, config); err != nil {
		return err
	}
	n.system, err = actors.Start(ctx, config)
	if err != nil {
		return err
	}
	n.onClose(func() {
		ctx, cancel := context.WithTimeout(context.Background(), n.stopTimeout)
		defer cancel()
		n.system.Stop(ctx)
	})
	n.member.Attach(n.system)
	n.owner = store.Owner{Address: config.Node.Address, Incarnation: config.Node.Incarnation}
	return nil
}

// migrate brings the board into a format that this release serves. It creates the board in an empty store.
// It runs after the node has joined the cluster, because gossip shows the older nodes that a migration would stop.
func (n *Node) migrate(ctx context.Context, actorsConfig actors.Config) (err error) {
	wallMs, _ := actorsConfig.Clock.Read()
	if _, err := actors.OpenMeta(ctx, n.wrappedStore, wallMs); err != nil {
		return fmt.Errorf("open the board: %w", err)
	}
	config := migrate.Config{Store: n.store, Roster: actorsConfig.Roster, Log: n.log}
	if n.member != nil {
		config.Gossiped = n.member.Formats
	}
	n.upgrade, err = migrate.Start(ctx, config)
	return err
}

// actorsConfig returns the configuration of a single node's actors. join.Start adapts it to a cluster.
func (n *Node) actorsConfig() actors.Config {
	config := actors.DefaultConfig()
	address := n.serverConfig.Listen
	config.Node = actors.Node{ID: xxhash.Sum64String(address), Address: address, Incarnation: rand.Uint64()}
	if n.config.Store != storeCassandra {
		config.Node.ID, config.Node.Address = 1, "alone" // an embedded store has one node, wherever it listens
	}
	config.Store, config.Logger, config.Metrics = n.wrappedStore, n.log, n.metrics
	config.Board, config.Version, config.Commit = n.config.NewBoard, n.config.Version, n.config.Commit
	config.Roster, _ = n.store.(store.Roster)
	config.Format = migrate.Newest()
	config.BlockCacheBytes = int(n.config.Memory.BlockCacheBytes())
	config.CachedRows = n.config.Memory.CachedUserRows()
	config.CrashPoint = n.deps.CrashPoint
	if n.deps.Clock != nil {
		config.Clock = n.deps.Clock
	}
	return config
}

// joinConfig returns Config.Cluster with the session key and the kept ports.
func (n *Node) joinConfig() join.Config {
	config := n.config.Cluster
	config.SessionKey = n.serverConfig.SessionKey
	config.GossipListen = cmp.Or(n.state.gossipListen, config.GossipListen)
	config.RemoteListen = cmp.Or(n.state.remoteListen, config.RemoteListen)
	return config
}

// explainJoin adds advice to an error from joining the cluster.
func (n *Node) explainJoin(err error) error {
	host := n.config.ClusterHost
	switch {
	case errors.Is(err, cluster.ErrOtherSecret):
		return fmt.Errorf("%w. %s", err, join.OtherSecretAdvice)
	case errors.Is(err, cluster.ErrOlderRelease):
		return fmt.Errorf("%w. %s", err, migrate.UpgradeAdvice)
	case host != "" && strings.Contains(err.Error(), "assign requested address"): // protoactor keeps only the text
		return missingClusterHostError(host)
	}
	return err
}

// missingClusterHostError says that --cluster-host names an address of another machine.
func missingClusterHostError(host string) error {
	return fmt.Errorf("this machine does not have the address %s. "+
		"If a router forwards it here, use --cluster-host 0.0.0.0 --advertise %[1]s", host)
}

// keepClusterPorts keeps the ports for a restart, so that the nodes that join this one find it again.
func (n *Node) keepClusterPorts() {
	asked := n.config.Cluster
	if n.member == nil || n.config.isEdge() {
		return
	}
	n.state.gossipListen = withChosenPort(asked.GossipListen, n.member.GossipAddress())
	n.state.remoteListen = withChosenPort(asked.RemoteListen, n.member.Address())
}

// withChosenPort replaces port 0 of a listener's address by the port of the address that it got.
func withChosenPort(address, got string) string {
	host, free := strings.CutSuffix(address, ":0")
	if !free {
		return address
	}
	return host + got[strings.LastIndexByte(got, ':'):]
}
