package app

import (
	"context"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/history"
	"github.com/placed-board/placed/internal/artwork"
	"github.com/placed-board/placed/people/groups"
)

// openGroups opens the groups of players. Every node keeps a copy of the groups.
// Reservations give a group's followers different tiles to paint, so only the node that runs the jobs keeps them.
func (s *Services) openGroups(cfg *Config) *groups.Service {
	var reservations groups.Reservations
	reserve := func(_ context.Context, request board.ReserveRequest) (board.Reservation, error) {
		return reservations.Reserve(request, time.Now().UnixMilli()), nil
	}
	return groups.Open(groups.Config{
		Store: cfg.Store, Owner: cfg.Owner, People: s.People, Workers: s.Workers, Log: cfg.Log,
		Reserve: onJobsNode(cfg, "reserve", reserve), Event: history.NewCurrentEvent(cfg.Store, cfg.Reader.Settings),
	})
}

// creditedGroups is the site.Groups of a node. While groups are off, finished events name none.
type creditedGroups struct {
	*groups.Service
	settings func() board.SettingsRecord
}

func (g creditedGroups) Credits(ctx context.Context, claims []artwork.Claim) ([]board.Name, error) {
	if g.settings().GroupsOff || len(claims) == 0 {
		return make([]board.Name, len(claims)), nil
	}
	return g.Service.Credits(ctx, claims)
}
