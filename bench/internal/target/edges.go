package target

import (
	"context"
	"errors"
	"fmt"
)

// startWithEdges starts the node that owns the board, then its edges. They read its secrets from its data folder.
func startWithEdges(ctx context.Context, o Options) (*Node, error) {
	ports, err := freePorts(2)
	if err != nil {
		return nil, fmt.Errorf("start a node with edges: %w", err)
	}
	remote := "127.0.0.1:" + ports[1]
	owner, err := start(ctx, o, []string{"--gossip-listen=127.0.0.1:" + ports[0], "--remote-listen=" + remote})
	if err != nil {
		return nil, err
	}
	o.Binary, o.DataDir, o.Store = owner.binary, owner.DataDir, ""
	for range o.Edges {
		edge, err := start(ctx, o, []string{"--edge-of=" + remote})
		if err != nil {
			return nil, errors.Join(err, owner.Close())
		}
		owner.others = append(owner.others, edge)
	}
	return owner, nil
}
