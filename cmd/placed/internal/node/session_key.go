package node

import (
	"context"
	"fmt"
	"time"

	"github.com/placed-board/placed/app"
	"github.com/placed-board/placed/store/cassandra"
)

// keyCheckTimeout bounds the check of the session key. Then the node starts without it.
const keyCheckTimeout = 10 * time.Second

// checkSessionKey warns in the log and in the status if the session key is not the board's.
func (n *Node) checkSessionKey(ctx context.Context) error {
	if n.config.isEdge() || n.config.Store == storeMem { // an edge has its owner's key, and a board in memory is new
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, keyCheckTimeout)
	defer cancel()
	key, madeMs := n.serverConfig.SessionKey, n.config.SessionKeyMadeMs
	warning, err := app.CheckSessionKey(ctx, n.wrappedStore, key, madeMs, n.config.ForgetSessionKey)
	if err != nil {
		n.log.Warn("cannot check that the session key is this board's", "error", err)
	}
	if warning != "" {
		n.log.Warn(warning)
		n.keyWarnings = []string{warning}
	}
	return nil
}

// hasOtherKey reports whether a node of a cluster on Cassandra has a session key that is not the board's.
func (n *Node) hasOtherKey(ctx context.Context) (bool, error) {
	if n.config.Store != storeCassandra || n.config.Cluster.GossipListen == "" {
		return false, nil
	}
	hash, err := app.ReadKeyHash(ctx, n.wrappedStore)
	if cassandra.IsTemporary(err) {
		return false, fmt.Errorf("read the hash of the session key: %w", err)
	}
	isKnown := err == nil && hash != nil && hash.ID != n.config.ForgetSessionKey // checkSessionKey reports other errors
	return isKnown && hash.Rejects(n.serverConfig.SessionKey), nil
}
