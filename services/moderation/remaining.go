package moderation

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/moderation/parties"
)

const (
	// remainingReachTiles is how near to a removed drawing somebody must paint to start a search.
	remainingReachTiles = 16
	// remainingCooldownMinMs stands in for a shorter cooldown. The grouping allows pauses of some cooldowns,
	// and a banned troll needs minutes to come back under a new name.
	remainingCooldownMinMs = 60_000
)

// FindRemaining returns the people who, since a removal, have painted like its users did in the last minutes.
// The Raid has at most one crowd. For an unknown ID, the error wraps ErrNoRemoval.
func (s *Service) FindRemaining(ctx context.Context, id string) (Raid, error) {
	hits, spot, err := s.remainingAfter(ctx, id)
	if len(hits) == 0 {
		return Raid{Crowds: []Crowd{}}, err
	}
	crowd, err := s.describeCrowd(ctx, hits, spot.Changes)
	if crowd.Kind == CrowdPainter {
		crowd.Kind = CrowdSpot
	}
	return Raid{User: spot.Lead.User, Colour: hits[0].Colour, Crowds: []Crowd{crowd}}, err
}

// remainingAfter returns the placements of those in the removed users' party who have painted since the removal.
func (s *Service) remainingAfter(ctx context.Context, id string) ([]board.TileChange, parties.Spot, error) {
	var none parties.Spot
	removal, err := s.Removal(ctx, id)
	if err != nil || removal.State != board.RemovalDone {
		return nil, none, err
	}
	removed := s.usersOfRemoval(id)
	nowMs := time.Now().UnixMilli()
	recent, err := s.cfg.Operator.RecentChanges(ctx, nowMs)
	if err != nil {
		return nil, none, err
	}
	hidden := keep(recent.RolledBack, func(c board.TileChange) bool {
		return removed[c.User] && c.AtMs >= removal.SinceMs && removal.Rect.Contains(c.Tile)
	})
	isLater := func(c board.TileChange) bool { return c.AtMs > removal.AtMs && !removed[c.User] }
	if len(hidden) == 0 || !slices.ContainsFunc(keep(recent.Changes, isLater), isNear(parties.Bounds(hidden))) {
		return nil, none, nil // this saves reading the journals
	}
	slices.SortStableFunc(hidden, func(a, b board.TileChange) int { return cmp.Compare(a.AtMs, b.AtMs) })
	typical := hidden[len(hidden)*9/10] // a late one, because the users may have painted honestly before

	readBefore := func(ctx context.Context, rect board.Rect, sinceMs, untilMs int64) ([]board.TileChange, error) {
		return s.cfg.Operator.ChangesWithoutRemoval(ctx, id, rect, max(sinceMs, typical.AtMs-raidReachMs), untilMs)
	}
	spot, err := s.readSpot(ctx, typical, readBefore)
	if errors.Is(err, errLeadIsHidden) { // another rollback has hidden it too
		return nil, none, nil
	}
	if err != nil {
		return nil, none, err
	}
	spot.CooldownMs = max(spot.CooldownMs, remainingCooldownMinMs)
	party := parties.Split(spot)[0].Changes
	continues, isReporter := setOf(usersIn(keep(party, isLater))), setOf(s.reportersOf(removed))
	return keep(party, func(c board.TileChange) bool {
		return continues[c.User] && !isReporter[c.User] && s.cfg.People.Roles.Of(c.User) == board.RoleNone
	}), spot, nil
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

// isNear returns the condition that a change is at most remainingReachTiles away from a rectangle.
func isNear(r board.Rect) func(board.TileChange) bool {
	const margin = remainingReachTiles
	area := board.Rect{X: r.X - margin, Y: r.Y - margin, Width: r.Width + 2*margin, Height: r.Height + 2*margin}
	return func(c board.TileChange) bool { return area.Contains(c.Tile) }
}
