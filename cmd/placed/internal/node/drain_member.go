package node

import (
	"context"
	"errors"
	"fmt"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/cluster"
)

// callDrain is the call by which the operators' page on one node drains another node.
const callDrain = "drain"

// handleDrain answers callDrain.
func (n *Node) handleDrain(context.Context, []byte) ([]byte, error) {
	n.log.Info("an operator requested a drain through another node")
	n.stop(nil)
	return nil, nil
}

// drainMember asks a member of the cluster, which may be this node, to drain and exit.
func (n *Node) drainMember(ctx context.Context, address string) error {
	if address == n.owner.Address {
		n.stop(nil)
		return nil
	}
	_, err := n.member.CallOnce(ctx, address, callDrain, nil)
	switch {
	case errors.Is(err, cluster.ErrNoHandler):
		return fmt.Errorf("%w: the node %s is still starting: try again in a moment",
			board.ErrRefused, address)
	case errors.Is(err, cluster.ErrNoConnection):
		return fmt.Errorf("%w: the node %s does not answer: stop it on its own machine", board.ErrRefused, address)
	case err != nil:
		return fmt.Errorf("%w: the node %s has not confirmed the drain: %w", board.ErrUnknown, address, err)
	}
	return nil
}
