package painters

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/services/history"
	"github.com/placed-board/placed/services/history/timing"
	"github.com/placed-board/placed/store"
)

const (
	// timedPlacementsMax is how many placements of a player are measured, at one read each. Older ones are left out.
	timedPlacementsMax = 2000
	// shardRowsMax is how many users of each shard are considered. If it has more, the answer is marked as incomplete.
	shardRowsMax = 4000
	// busiestMax is how many players a list measures. Those with fewer placements are left out.
	busiestMax = 30
	// listedPlacementsMin is how many placements a player needs to be listed. Fewer say nothing about endurance.
	listedPlacementsMin = 30
	// ordinaryMax is how many players from the middle of the field make up the ordinary player.
	ordinaryMax = 9
	// timingReaders is how many histories are read in parallel. The others wait.
	timingReaders = 8

	// A player is active with this many placements, of which the last is at most activeMs old.
	activePlacementsMin = 5
	activeMs            = 24 * 3600 * 1000
)

// Timing compares a user's timing in the current event with an ordinary player's. Rolled back placements count too.
// If user is "", it lists the busiest active players who are not banned, the steadiest first.
//
// Cost: the constants above bound it, whatever the length of the history.
func Timing(ctx context.Context, st history.Reader, user board.UserID, nowMs int64) (timing.Comparison, error) {
	jobs, err := store.ReadJobs(ctx, st)
	if err != nil {
		return timing.Comparison{}, err
	}
	versions, err := store.ReadSettings(ctx, st, 1)
	if err != nil {
		return timing.Comparison{}, err
	}
	reader := timingReader{store: st, rules: timing.NewRules(versions), sinceMs: store.EventStartMs(jobs, history.Never)}
	others, incomplete, err := reader.activeUsers(ctx, nowMs)
	if err != nil {
		return timing.Comparison{}, err
	}
	others = slices.DeleteFunc(others, func(other board.UserID) bool { return other == user })
	subjects := []board.UserID{user}
	if user == "" {
		subjects = others[:min(len(others), busiestMax)]
	}
	count := min(len(others), ordinaryMax)
	middle := others[(len(others)-count)/2:][:count]

	measured, err := reader.measure(ctx, slices.Concat(subjects, middle))
	if err != nil {
		return timing.Comparison{}, err
	}
	players, ordinary := measured[:len(subjects)], timing.Ordinary(measured[len(subjects):])
	if user == "" {
		players = slices.DeleteFunc(players, func(p timing.Player) bool {
			return p.Facts.Placements < listedPlacementsMin
		})
		slices.SortStableFunc(players, timing.SteadiestFirst)
	}
	return timing.Comparison{Players: players, Ordinary: ordinary, Incomplete: incomplete}, nil
}

// timingReader reads the players of one event.
type timingReader struct {
	store   history.Reader
	rules   timing.Rules
	sinceMs int64 // the start of the event
}

// activeUsers returns the active players who are not banned. Those with the most placements in all events come first.
func (r *timingReader) activeUsers(ctx context.Context, nowMs int64) (users []board.UserID, incomplete bool, _ error) {
	sinceMs := max(r.sinceMs, nowMs-activeMs)
	placed := map[board.UserID]uint64{}
	for shard := range board.UserShards {
		read := 0
		for stored, err := range r.store.Rows(ctx, store.Shard(shard), "") {
			if err := cmp.Or(err, ctx.Err()); err != nil {
				return nil, false, fmt.Errorf("history: list the users of shard %d: %w", shard, err)
			}
			if read == shardRowsMax {
				incomplete = true
				break
			}
			read++
			user := board.UserID(stored.Key)
			row, err := store.DecodeUserRow(stored.Value)
			if err != nil {
				return nil, false, fmt.Errorf("history: user %q: %w", user, err)
			}
			if row.Turn >= activePlacementsMin && row.AtMs >= sinceMs && row.BannedUntilMs <= nowMs {
				users = append(users, user)
				placed[user] = row.Turn
			}
		}
	}
	slices.SortFunc(users, func(a, b board.UserID) int {
		return cmp.Or(cmp.Compare(placed[b], placed[a]), cmp.Compare(a, b))
	})
	return users, incomplete, nil
}

// measure returns the timing of each user, in the same order.
func (r *timingReader) measure(ctx context.Context, users []board.UserID) ([]timing.Player, error) {
	players := make([]timing.Player, len(users))
	err := worker.InParallel(timingReaders, len(users), func(i int) error {
		placements, err := r.latestPlacements(ctx, users[i])
		players[i] = timing.Player{User: users[i], Facts: r.rules.Measure(placements)}
		return err
	})
	return players, err
}

// latestPlacements returns a user's latest placements, oldest first.
// It stops at imported ones, which were made under another board's cooldown.
func (r *timingReader) latestPlacements(ctx context.Context, user board.UserID) ([]board.Placement, error) {
	var placements []board.Placement
	for p, err := range history.PlacedSince(ctx, r.store, user, r.sinceMs) {
		if err := cmp.Or(err, ctx.Err()); err != nil {
			return nil, fmt.Errorf("history: measure timing: %w", err)
		}
		if p.Kind != board.KindUser || len(placements) == timedPlacementsMax {
			break
		}
		placements = append(placements, *p)
	}
	slices.Reverse(placements)
	return placements, nil
}
