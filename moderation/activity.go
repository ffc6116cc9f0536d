package moderation

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/placed-board/placed/board"
)

const (
	// A cell of burstCellTiles by burstCellTiles is crowded if crowdedFactor times as many people have last painted
	// in it as in the board's median cell, and crowdedMargin more.
	burstCellTiles = 16
	crowdedFactor  = 3
	crowdedMargin  = 4
	// A burst's placement has burstNeighbours others near it, within burstWindowMs.
	burstNeighbours = 5
	burstWindowMs   = 20_000
	// burstPeopleMin is how many people make a burst.
	burstPeopleMin = 10
	// burstsMax is how many bursts an Activity lists. It leaves out older ones.
	burstsMax = 3
	// arrivalsAtOnce is how many painters' arrivals one request reads. Later requests read the others.
	arrivalsAtOnce = 2000
)

// Activity is what players have done in the last minutes. A name is new for board.RecentMs.
type Activity struct {
	TilesPerMinute []int   `json:"tiles_per_minute"` // oldest first
	NewNames       int     `json:"new_names"`        // only those who have painted
	Incomplete     bool    `json:"incomplete"`       // NewNames is a lower bound
	Bursts         []Burst `json:"bursts"`           // newest first
}

// Burst is many people who have begun to paint at one spot together. They may be a raid, or friends, or a school class.
type Burst struct {
	Rect      board.Rect `json:"rect"`
	SinceMs   int64      `json:"since_ms"`
	Names     int        `json:"names"`
	NewNames  int        `json:"new_names"`
	Placement string     `json:"placement"` // X,Y,TIME of a typical one, which is a Lead for FindRaid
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
	return Activity{
		TilesPerMinute: recent.PerMinute, NewNames: len(isNew), Incomplete: recent.Cut || !complete,
		Bursts: findBursts(recent.Changes, recent.RolledBack, settings.Bounds(), isNew),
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

// findBursts returns the newest large wave of each crowded spot. changes are in time order. It never returns nil.
// It leaves out the victims of the rolledBack placements, who would be the newest wave once a raid is removed.
func findBursts(changes, rolledBack []board.TileChange, bounds board.Rect, isNew map[board.UserID]bool) []Burst {
	home := map[board.UserID]board.Point{} // the cell in which each person has last painted
	for _, c := range changes {
		home[c.User] = cellOf(c.Tile, burstCellTiles)
	}
	spotOf := map[board.Point]int{} // by cell, from 1
	crowded, spots := crowdedCells(home, bounds), 0
	for cell := range crowded {
		spots++
		for touching := range crowded.takeTouching(cell) {
			spotOf[touching] = spots
		}
	}
	bySpot := map[int][]board.TileChange{}
	for _, c := range changes {
		if spot := spotOf[cellOf(c.Tile, burstCellTiles)]; spot != 0 && spot == spotOf[home[c.User]] {
			bySpot[spot] = append(bySpot[spot], c)
		}
	}
	bursts, raids := []Burst{}, byTile(rolledBack)
	for _, atSpot := range bySpot {
		firsts := firstOfEach(dense(withoutVictims(atSpot, raids), burstNeighbours, burstWindowMs))
		for least := max(burstPeopleMin, len(firsts)/4); len(firsts) >= least; { // passers-by must not hide a larger wave
			start, _ := waveAround(firsts, len(firsts)-1)
			if len(firsts)-start >= least {
				bursts = append(bursts, describeBurst(firsts[start:], isNew))
				break
			}
			firsts = firsts[:start]
		}
	}
	slices.SortFunc(bursts, func(a, b Burst) int {
		return cmp.Or(cmp.Compare(b.SinceMs, a.SinceMs), cmp.Compare(a.Placement, b.Placement))
	})
	return bursts[:min(len(bursts), burstsMax)]
}

// crowdedCells returns the cells that are home to many more people than is usual on the board.
func crowdedCells(home map[board.UserID]board.Point, bounds board.Rect) cells {
	people := map[board.Point]int{}
	for _, cell := range home {
		people[cell]++
	}
	last := cellOf(board.Point{X: bounds.Width - 1, Y: bounds.Height - 1}, burstCellTiles)
	counts, median := slices.Sorted(maps.Values(people)), 0
	if middle := len(counts) - (last.X+1)*(last.Y+1)/2 - 1; middle >= 0 { // otherwise most cells are empty
		median = counts[middle]
	}
	crowded := cells{}
	for cell, count := range people {
		if count >= crowdedFactor*median+crowdedMargin {
			crowded[cell] = true
		}
	}
	return crowded
}

// describeBurst describes a wave, which has each person's first change.
func describeBurst(wave []board.TileChange, isNew map[board.UserID]bool) Burst {
	typical := wave[len(wave)/3] // an early one, because those who repair the damage come later
	return Burst{
		Rect: boundsOf(wave), SinceMs: wave[0].AtMs, Names: len(wave),
		NewNames:  len(keep(wave, func(c board.TileChange) bool { return isNew[c.User] })),
		Placement: fmt.Sprintf("%d,%d,%d", typical.Tile.X, typical.Tile.Y, typical.AtMs),
	}
}
