package app

import (
	"context"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/people/groups"
)

// Groups are the groups of players. Every node has them, and the node that runs the jobs has their reservations.
type Groups struct {
	*groups.Service
	reserve call[board.ReserveRequest, board.Reservation]
}

func (s *Services) openGroups(cfg *Config) *Groups {
	var reservations groups.Reservations
	return &Groups{
		Service: groups.Open(groups.Config{Store: cfg.Store, Owner: cfg.Owner, People: s.People, Workers: s.Workers, Log: cfg.Log}),
		reserve: onJobsNode(cfg, "reserve", func(_ context.Context, request board.ReserveRequest) (board.Reservation, error) {
			return reservations.Reserve(request, time.Now().UnixMilli()), nil
		}),
	}
}

// Reserve calls groups.Reservations.Reserve on the node that runs the jobs.
func (g *Groups) Reserve(ctx context.Context, request board.ReserveRequest) (board.Reservation, error) {
	return g.reserve(ctx, request)
}
