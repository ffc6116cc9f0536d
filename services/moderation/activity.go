package moderation

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"github.com/placed-board/placed/board"
)

// arrivalsAtOnce is how many painters' arrivals one request reads. Later requests read the others.
const arrivalsAtOnce = 2000

// Activity is what players have done in the last minutes. A name is new for board.RecentMs.
type Activity struct {
	TilesPerMinute []int   `json:"tiles_per_minute"` // oldest first
	NewNames       int     `json:"new_names"`        // only those who have painted
	Incomplete     bool    `json:"incomplete"`       // NewNames is a lower bound
	Bursts         []Burst `json:"bursts"`           // newest first
}

// arrivals remembers when the recent painters have joined, so that a request reads only the records of others.
type arrivals struct {
	mu sync.Mutex
	ms map[board.UserID]int64 // 0 for a painter without a record
}

// Activity returns what players have done in the last minutes. Placements that were rolled back make no burst.
func (s *Service) Activity(ctx context.Context) (Activity, error) {
	nowMs := time.Now().UnixMilli()
	recent, err := s.cfg.Operator.RecentChanges(ctx, nowMs)
	if err != nil {
		return Activity{}, err
	}
	slices.SortStableFunc(recent.Changes, func(a, b board.TileChange) int { return cmp.Compare(a.AtMs, b.AtMs) })
	isNew, complete := s.newNames(ctx, firstOfEach(recent.Changes), nowMs)
	settings := s.cfg.Settings()
	coversArt := func(c board.TileChange) bool { return s.coversArt(ctx, c) }
	return Activity{
		TilesPerMinute: recent.PerMinute, NewNames: len(isNew), Incomplete: recent.Cut || !complete,
		Bursts: findBursts(recent.Changes, recent.RolledBack, settings.Bounds(), isNew, coversArt),
	}, nil
}

// newNames returns the painters who have joined lately. firsts has one change of each painter, in time order.
func (s *Service) newNames(ctx context.Context, firsts []board.TileChange, nowMs int64) (_ map[board.UserID]bool, complete bool) {
	s.arrivals.mu.Lock()
	defer s.arrivals.mu.Unlock()
	const recordedAfterMs = 30_000 // until then, a missing record may still come
	known := map[board.UserID]int64{}
	var unread []*board.Painter
	for _, c := range slices.Backward(firsts) {
		if ms, ok := s.arrivals.ms[c.User]; ok && (ms != 0 || nowMs-c.AtMs > recordedAfterMs) {
			known[c.User] = ms
		} else if len(unread) < arrivalsAtOnce {
			unread = append(unread, &board.Painter{ID: c.User})
		}
	}
	if s.cfg.Networks.AddNetworks(ctx, unread) == nil { // the rest of an Activity is useful without them
		for _, p := range unread {
			known[p.ID] = p.ArrivedMs
		}
	}
	s.arrivals.ms = known
	isNew := map[board.UserID]bool{}
	for user, ms := range known {
		if nowMs-ms <= board.RecentMs {
			isNew[user] = true
		}
	}
	return isNew, len(known) == len(firsts)
}
