package moderation

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/placed-board/placed/board"
)

// FindRemaining returns the people who, since a removal, have painted like its users did in the last minutes.
// The Raid has at most one crowd. For an unknown ID, the error wraps ErrNoRemoval.
func (s *Service) FindRemaining(ctx context.Context, id string) (Raid, error) {
	none := Raid{Crowds: []Crowd{}}
	removal, err := s.Removal(ctx, id)
	if err != nil || removal.State != board.RemovalDone {
		return none, err
	}
	removed := s.usersOfRemoval(id)
	nowMs := time.Now().UnixMilli()
	recent, err := s.cfg.Operator.RecentChanges(ctx, nowMs)
	if err != nil {
		return none, err
	}
	hidden := keep(recent.RolledBack, func(c board.TileChange) bool {
		return removed[c.User] && c.AtMs >= removal.SinceMs && removal.Rect.Contains(c.Tile)
	})
	isLater := func(c board.TileChange) bool { return c.AtMs > removal.AtMs && !removed[c.User] }
	if len(hidden) == 0 || !slices.ContainsFunc(keep(recent.Changes, isLater), isNear(boundsOf(hidden))) {
		return none, nil // this saves reading the journals
	}
	slices.SortStableFunc(hidden, func(a, b board.TileChange) int { return cmp.Compare(a.AtMs, b.AtMs) })
	typical := hidden[len(hidden)*9/10] // a late one, because the users may have painted honestly before

	changes, err := s.cfg.Operator.ChangesBefore(ctx, id, reachOf(typical.Tile), typical.AtMs-raidReachMs, nowMs)
	i := slices.IndexFunc(changes, func(c board.TileChange) bool {
		return c.Tile == typical.Tile && c.User == typical.User && c.AtMs == typical.AtMs
	})
	if err != nil || i < 0 { // another rollback has hidden it too
		return none, err
	}
	known := evidence{lead: changes[i], changes: changes, reporters: s.reportersOf(removed)}
	alike := suggest(known)[0].hits
	continuing := byUser(keep(alike, isLater))
	hits := keep(alike, func(c board.TileChange) bool {
		return continuing[c.User] != nil && s.cfg.People.Roles.Of(c.User) == board.RoleNone
	})
	if len(hits) == 0 {
		return none, nil
	}
	remaining := suggestHits(hits)
	if remaining.kind == CrowdPainter {
		remaining.kind = CrowdSpot
	}
	crowd, err := s.describeCrowd(ctx, remaining, changes)
	return Raid{User: typical.User, Colour: hits[0].Colour, Crowds: []Crowd{crowd}}, err
}

// usersOfRemoval returns the users of all parts of a removal.
func (s *Service) usersOfRemoval(id string) map[board.UserID]bool {
	parts := slices.DeleteFunc(s.cfg.People.Bulk.Actions(), func(action board.BulkAction) bool { return action.ID != id })
	return setOf(usersOf(parts))
}

// reportersOf returns the players who have reported tiles of some users.
func (s *Service) reportersOf(users map[board.UserID]bool) (reporters []board.UserID) {
	for _, report := range s.cfg.People.Reports.List() {
		if users[report.User] && report.Group == "" {
			reporters = append(reporters, report.Reporter)
			reporters = append(reporters, report.Reporters.Users()...)
		}
	}
	return reporters
}
