package node

import (
	"context"
	"time"

	"github.com/placed-board/placed/app"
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
