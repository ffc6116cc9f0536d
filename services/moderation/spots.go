package moderation

import (
	"cmp"
	"context"
	"errors"
	"math"
	"slices"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/moderation/parties"
)

// This file reads what has happened around one placement, the lead.

const (
	// reachTiles is how far from the lead a search looks.
	reachTiles = 100
	// If a spot's whole history is too long, a search reads busySpotTurns cooldowns before and after the lead,
	// and at least busySpotMinMs.
	busySpotTurns = 50
	busySpotMinMs = 30 * 60_000
	// A search reads the networks of spotNetworksMax people, for at most spotNetworksTimeout.
	// It sorts the others into parties without their networks.
	spotNetworksMax     = board.PaintersLimitMax
	spotNetworksTimeout = time.Second
)

// Changes reads players' placements. Times are Unix milliseconds.
type Changes interface {
	// Changes returns the public placements in a valid rectangle and a period, in time order.
	Changes(ctx context.Context, rect board.Rect, sinceMs, untilMs int64) ([]board.TileChange, error)
	// ChangesBy is like Changes for some users. If there are too many, it returns a part of each user's placements.
	ChangesBy(
		ctx context.Context, users []board.UserID, rect board.Rect, sinceMs, untilMs int64,
	) ([]board.TileChange, error)
	// ChangesWithoutRemoval is like Changes, but also returns what one removal has hidden.
	ChangesWithoutRemoval(
		ctx context.Context, removal string, rect board.Rect, sinceMs, untilMs int64,
	) ([]board.TileChange, error)
	// RecentChanges returns those of the last minutes, on the whole board.
	RecentChanges(ctx context.Context, nowMs int64) (board.RecentChanges, error)
}

// Lead names the placement from which a search starts: by a report, or else by its tile and its exact time.
type Lead struct {
	Report string
	Tile   board.Point
	AtMs   int64
}

// findLead returns the placement that a Lead names, if it is still public, and those who have reported it.
func (s *Service) findLead(ctx context.Context, lead Lead) (_ board.TileChange, reporters []board.UserID, _ error) {
	matches := func(c board.TileChange) bool { return c.AtMs == lead.AtMs }
	if lead.Report != "" {
		report, err := s.findTileReport(lead.Report)
		if err != nil {
			return board.TileChange{}, nil, err
		}
		lead.Tile, lead.AtMs = board.Point{X: report.X, Y: report.Y}, report.AtMs
		matches = func(c board.TileChange) bool { return c.User == report.User }
		reporters = append([]board.UserID{report.Reporter}, report.Reporters.Users()...)
	}
	changes, err := s.cfg.Operator.Changes(ctx, board.Rect{X: lead.Tile.X, Y: lead.Tile.Y, Width: 1, Height: 1}, 0, lead.AtMs)
	if err != nil {
		return board.TileChange{}, nil, err
	}
	changes = keep(changes, matches)
	if len(changes) == 0 {
		return board.TileChange{}, nil, refusef("this placement is no longer on the board. It may have been rolled back or cleared")
	}
	return changes[len(changes)-1], reporters, nil
}

// reachOf returns the area in which to look for the people who have painted like a placement on a tile.
func reachOf(tile board.Point) board.Rect {
	const side = 2*reachTiles + 1
	reach := board.Rect{X: tile.X - reachTiles, Y: tile.Y - reachTiles, Width: side, Height: side}
	return reach.Intersect(board.Everywhere())
}

// readChanges has the form of Changes.Changes.
type readChanges func(ctx context.Context, rect board.Rect, sinceMs, untilMs int64) ([]board.TileChange, error)

// readSpot returns the placements around a lead. Only the lead's tile, user and time have to be set.
func (s *Service) readSpot(ctx context.Context, lead board.TileChange, read readChanges) (parties.Spot, error) {
	cooldownMs := s.cfg.Settings().CooldownMs
	changes, err := read(ctx, reachOf(lead.Tile), 0, math.MaxInt64)
	if errors.Is(err, board.ErrRefused) { // they are too many
		reachMs := max(busySpotTurns*cooldownMs, busySpotMinMs)
		changes, err = read(ctx, reachOf(lead.Tile), lead.AtMs-reachMs, lead.AtMs+reachMs)
	}
	if err != nil {
		return parties.Spot{}, err
	}
	i := slices.IndexFunc(changes, func(c board.TileChange) bool {
		return c.Tile == lead.Tile && c.User == lead.User && c.AtMs == lead.AtMs
	})
	if i < 0 {
		return parties.Spot{}, errLeadIsHidden
	}
	networks := s.networksAround(ctx, lead, changes)
	return parties.Spot{Lead: changes[i], Changes: changes, CooldownMs: cooldownMs, Networks: networks}, nil
}

var errLeadIsHidden = refusef("somebody has just rolled back tiles here. Try again")

// networksAround returns the networks of the painters who have arrived nearest to the time of the lead.
func (s *Service) networksAround(
	ctx context.Context, lead board.TileChange, changes []board.TileChange,
) map[board.UserID]string {
	apartMs := func(c board.TileChange) int64 { return max(c.AtMs-lead.AtMs, lead.AtMs-c.AtMs) }
	firsts := firstOfEach(changes)
	slices.SortFunc(firsts, func(a, b board.TileChange) int { return cmp.Compare(apartMs(a), apartMs(b)) })
	painters := paintersOf(usersIn(firsts[:min(len(firsts), spotNetworksMax)]))
	ctx, cancel := context.WithTimeout(ctx, spotNetworksTimeout)
	defer cancel()
	_ = s.cfg.Networks.AddNetworks(ctx, painters) // the pictures are useful without them
	networks := map[board.UserID]string{}
	for _, p := range painters {
		networks[p.ID] = p.Network
	}
	return networks
}
