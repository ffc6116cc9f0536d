package app

import (
	"context"
	"encoding/json"
	"sync/atomic"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/worker"
)

// callConnected asks a node whether a user has a session there. The request is the user's ID, and the reply is JSON.
const callConnected = "connected"

// connectedElsewhere returns the function Services.ConnectedElsewhere, and lets this node answer it for the others.
func connectedElsewhere(cfg *Config) func(context.Context, board.UserID) bool {
	c := cfg.Cluster
	if c == nil {
		return nil
	}
	c.Handle(callConnected, func(_ context.Context, user []byte) ([]byte, error) {
		return json.Marshal(cfg.Reader.Connected(board.UserID(user)))
	})
	return func(ctx context.Context, user board.UserID) bool {
		ctx, cancel := context.WithTimeout(ctx, jobsNodeTimeout)
		defer cancel()
		members := c.View().Members
		var found atomic.Bool
		_ = worker.InParallel(len(members), len(members), func(i int) error {
			if members[i].Address == c.Address() {
				return nil
			}
			// An error means that the node is down or starting. Its sessions then do not count.
			reply, err := c.CallOnce(ctx, members[i].Address, callConnected, []byte(user))
			if err == nil && string(reply) == "true" {
				found.Store(true)
			}
			return nil
		})
		return found.Load()
	}
}

// knownUser returns the function for people.Config.KnownUser.
// While names need no owner, somebody may use one on another node without having placed a tile. That counts too.
func (s *Services) knownUser(cfg *Config) func(context.Context, board.UserID) (bool, error) {
	return func(ctx context.Context, user board.UserID) (bool, error) {
		namesHaveNoOwner := cfg.SignIn == "open" && !cfg.Reader.Settings().KeepNames
		if namesHaveNoOwner && s.ConnectedElsewhere != nil && s.ConnectedElsewhere(ctx, user) {
			return true, nil
		}
		return cfg.Operator.KnownUser(ctx, user)
	}
}
