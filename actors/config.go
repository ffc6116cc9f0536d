package actors

import (
	"errors"
	"fmt"
	"log/slog"
	"runtime"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/placed-board/placed/actors/internal/envelope"
	"github.com/placed-board/placed/actors/internal/node"
	"github.com/placed-board/placed/actors/internal/partition"
	"github.com/placed-board/placed/actors/subscriber"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/memlimit"
	"github.com/placed-board/placed/store"
)

// Types and constants of a Config.
type (
	// Node identifies a node and its process.
	Node = partition.Node
	// Network is the cluster as the actors see it.
	Network = node.Network
	// MemberInfo is a member of the cluster.
	MemberInfo = node.MemberInfo
	// RefusedNode is a node that could not become a member.
	RefusedNode = node.RefusedNode
	// Clock is where the actors get the time from.
	Clock = node.Clock
	// Role says which shards and regions a node may own.
	Role = node.Role
)

// The roles. In a cluster of peers, every node owns some shards and regions. In the other kind of cluster, one node
// owns them all, and its edges only hold sessions.
const (
	RolePeer           = node.RolePeer
	RoleOwnerWithEdges = node.RoleOwnerWithEdges
	RoleEdge           = node.RoleEdge
)

// Config is what a System needs. Start from DefaultConfig, and set at least Node, Store, Logger and Metrics.
type Config struct {
	Node             Node
	Store            store.Store
	Roster           store.Roster // the rows in which nodes describe themselves; nil if the store has no roster
	Format           int          // the newest format of boards that this program knows, for the roster
	Network          Network      // nil: no other nodes
	Role             Role         // what this node may own in a cluster
	Clock            Clock        // if nil, the machine's clock
	Logger           *slog.Logger
	Metrics          prometheus.Registerer
	Version          string // the program's version, shown in the status
	Commit           string // the program's git commit, shown in the status; empty if unknown
	SubscriberActors int    // how many actors share the writing to sessions, from 1 to 1024
	// PaceAboveViewers is how many viewers (sessions that subscribe to frames) one subscriber actor writes to without
	// pacing. More viewers are called a crowd. In a crowd, feed.Fanout makes the subscribers take turns at writing.
	PaceAboveViewers int
	// CachedRows is how many rows of users the node may keep in memory if it owns all shards.
	CachedRows int
	// BlockCacheBytes is how much memory a node of a cluster may use for the blocks' commits and snapshots.
	BlockCacheBytes int
	// OtherKey says that the node's session key is not the board's. The node then yields to nodes with the right key.
	OtherKey bool
	// Board holds the settings of a new board.
	Board board.Settings
	// CrashPoint is called at each of crashpoint.All, so that tests can end the process there. It may be nil.
	CrashPoint func(point string)
}

// subscribersDefault is the default number of subscriber actors, unless the machine has more processors. An answer to a
// client waits while its subscriber writes a frame to all its sessions, so more subscribers mean shorter waits. With
// this default and 16,000 sessions, the wait is about 6 ms.
const subscribersDefault = 32

// DefaultConfig returns a Config with every default set.
func DefaultConfig() Config {
	return Config{
		Clock:            node.NewSystemClock(),
		SubscriberActors: max(subscribersDefault, runtime.GOMAXPROCS(0)),
		PaceAboveViewers: subscriber.PaceAboveViewers,
		CachedRows:       memlimit.Limit(0).CachedUserRows(),
		BlockCacheBytes:  int(memlimit.Limit(0).BlockCacheBytes()),
		Board:            board.DefaultSettings(),
	}
}

// Validate returns an error that lists all missing and invalid fields.
func (c *Config) Validate() error {
	var errs []error
	if c.Store == nil || c.Logger == nil || c.Metrics == nil {
		errs = append(errs, errors.New("store, logger and metrics must be set"))
	}
	if c.Node.Address == "" || len(c.Node.Address) > store.OwnerAddressMax {
		errs = append(errs, fmt.Errorf("node address must have 1..%d bytes", store.OwnerAddressMax))
	}
	if c.SubscriberActors < 1 || c.SubscriberActors > 1024 {
		errs = append(errs, fmt.Errorf("%d subscribers are not within 1..1024", c.SubscriberActors))
	}
	return errors.Join(append(errs, c.Board.Validate())...)
}

// MessageVersion is the version of the messages between nodes. Nodes work together only if their versions are equal.
const MessageVersion = envelope.Version
