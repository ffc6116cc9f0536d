package app

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/cluster"
)

// callShed asks a node to shed sessions. The request is their number as JSON, and the reply is empty.
const callShed = "shed"

// shedTimeout is how long Shedder.Shed waits for another node. The outcome is then unknown.
const shedTimeout = 5 * time.Second

// Shedder makes a node of the cluster give up websocket sessions, so that the load balancer can spread them anew.
// It is safe for concurrent use.
type Shedder struct {
	address string           // of this node
	cluster *cluster.Cluster // nil for a single node
	log     *slog.Logger
	shed    atomic.Pointer[func(count int)] // nil until Serve
}

func newShedder(cfg *Config) *Shedder {
	return &Shedder{address: cfg.Owner.Address, cluster: cfg.Cluster, log: cfg.Log}
}

// Serve makes this node accept requests. It passes each to shed, which must not block.
// The HTTP server has the sessions, and starts after the services.
func (s *Shedder) Serve(shed func(count int)) {
	s.shed.Store(&shed)
	if s.cluster != nil {
		s.cluster.Handle(callShed, jsonHandler(func(_ context.Context, count int) (struct{}, error) {
			return struct{}{}, s.shedHere(count)
		}))
	}
}

// Shed asks the member at address to give up count sessions within a minute. The member may be an edge, or this node.
// The request replaces what is left of an earlier one, so a count of 0 cancels that.
//
// Shed returns once the member has accepted the request. An error wraps board.ErrRefused if the member sheds nothing,
// and board.ErrUnknown if it may have got the request.
func (s *Shedder) Shed(ctx context.Context, address string, count int) error {
	if address == s.address {
		return s.shedHere(count)
	}
	if s.cluster == nil || s.cluster.View().Member(address) == nil {
		return fmt.Errorf("%w: %s is no node of this cluster", board.ErrRefused, address)
	}
	ctx, cancel := context.WithTimeout(ctx, shedTimeout)
	defer cancel()
	request, _ := json.Marshal(count) // a number always encodes
	_, err := s.cluster.CallOnce(ctx, address, callShed, request)
	switch {
	case errors.Is(err, cluster.ErrNoHandler):
		return fmt.Errorf("%w: the node %s is still starting, or runs an older release", board.ErrRefused, address)
	case errors.Is(err, cluster.ErrNoConnection):
		return fmt.Errorf("%w: the node %s does not answer", board.ErrRefused, address)
	case err != nil:
		return fmt.Errorf("%w: the node %s has not confirmed that it sheds sessions: %w", board.ErrUnknown, address, err)
	}
	return nil
}

func (s *Shedder) shedHere(count int) error {
	shed := s.shed.Load()
	if shed == nil {
		return fmt.Errorf("%w: the node %s is still starting", board.ErrRefused, s.address)
	}
	if count > 0 {
		s.log.Info("an operator balances the cluster: asking sessions to reconnect", "sessions", count)
	}
	(*shed)(count)
	return nil
}
