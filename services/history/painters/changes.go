package painters

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/history"
	"github.com/placed-board/placed/store"
)

// changesMax is how many placements Changes returns. If there are more, it refuses.
const changesMax = 500_000

var errTooManyChanges = fmt.Errorf(
	"%w: too many tiles were placed here. Choose an area and a period", board.ErrRefused)

// Changes returns the players' public placements in a valid rectangle and a period, in time order.
// It includes imported ones, and leaves out those that were cleared. jobs must be all jobs of the board.
//
// Cost: it reads the whole journals of the rectangle's blocks.
// That is needed because what a placement painted over may be of any age.
func Changes(
	ctx context.Context, st history.Reader, jobs []store.Job, rect board.Rect, sinceMs, untilMs int64,
) ([]board.TileChange, error) {
	inPeriod := func(c board.TileChange) bool { return sinceMs <= c.AtMs && c.AtMs <= untilMs }
	return changesIf(ctx, st, jobs, rect, history.Never, inPeriod)
}

// ChangesBy is like Changes for some users, but never refuses. The users have equal shares of changesMax,
// and it leaves out the placements beyond a user's share.
// If the period ends in a finished event, the clear that has ended that event removes no placement.
func ChangesBy(
	ctx context.Context, st history.Reader, jobs []store.Job, users []board.UserID,
	rect board.Rect, sinceMs, untilMs int64,
) ([]board.TileChange, error) {
	room := map[board.UserID]int{}
	for _, user := range users {
		room[user] = changesMax / len(users)
	}
	return changesIf(ctx, st, jobs, rect, eventEndMs(jobs, untilMs), func(c board.TileChange) bool {
		if room[c.User] == 0 || c.AtMs < sinceMs || c.AtMs > untilMs {
			return false
		}
		room[c.User]--
		return true
	})
}

// changesIf returns the players' public placements in a rectangle for which a condition holds, in time order.
// It leaves out those that were cleared before endMs.
func changesIf(
	ctx context.Context, st history.Reader, jobs []store.Job,
	rect board.Rect, endMs int64, isWanted func(board.TileChange) bool,
) ([]board.TileChange, error) {
	blocks, err := history.BlocksOf(ctx, st, rect)
	if err != nil {
		return nil, err
	}
	rule := history.NewRuleWithin(jobs, rect)
	shown := map[board.Point]board.TileChange{} // the last change of each painted tile in the current block
	var changes []board.TileChange
	for _, block := range blocks {
		clear(shown) // blocks share no tiles, so the map need not grow with the board
		for commit, err := range store.ScanCommits(ctx, st, block, 1) {
			if err := cmp.Or(err, ctx.Err()); err != nil {
				return nil, fmt.Errorf("history: list changes: %v: %w", store.Block(block), err)
			}
			for i := range commit.Placements {
				p := &commit.Placements[i]
				if !rect.Contains(p.Point()) || !isPublicAndUncleared(p, rule, endMs) {
					continue
				}
				change := board.TileChange{Tile: p.Point(), User: p.User, AtMs: p.AtMs, Colour: p.Colour}
				if previous, painted := shown[change.Tile]; painted {
					change.Before = previous.Colour
					change.Covers = previous.User != p.User && previous.Colour != p.Colour
				}
				shown[change.Tile] = change
				if history.InUserHistory(p) && isWanted(change) {
					changes = append(changes, change)
				}
			}
			if len(changes) > changesMax {
				return nil, errTooManyChanges
			}
		}
	}
	slices.SortStableFunc(changes, func(a, b board.TileChange) int { return cmp.Compare(a.AtMs, b.AtMs) })
	return changes, nil
}

// isPublicAndUncleared reports whether a placement is public, and is neither a clear nor removed by one before endMs.
func isPublicAndUncleared(p *board.Placement, rule *history.Rule, endMs int64) bool {
	return p.Kind != board.KindClear && rule.Public(p) && rule.NextClearMs(p.Point(), p.AtMs) >= endMs
}
