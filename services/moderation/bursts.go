package moderation

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/moderation/parties"
)

// This file finds bursts, for the programs that read them from the API.
// The desk shows none, because a fight over a border or a group that recolours its picture looks just like a raid.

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
	// wavesCheckedMax is of how many waves one request reads samples. It leaves out older ones.
	wavesCheckedMax = 12
	// burstSamples is how many placements of a wave show whether it covers art.
	burstSamples = 5
	// samplePlacementsMax is how far back a tile's history is read. An older sample counts as on a blank tile.
	samplePlacementsMax = 20
)

// TileHistories reads who has painted a tile.
type TileHistories interface {
	// TileHistory returns up to query.Limit public placements of a tile, newest first.
	TileHistory(ctx context.Context, p board.Point, query board.HistoryQuery) ([]board.HistoryItem, board.HistoryCursor, error)
}

// Burst is many people who have begun to paint over others' work at one spot together. They need not be a raid.
type Burst struct {
	Rect      board.Rect `json:"rect"`
	SinceMs   int64      `json:"since_ms"`
	Names     int        `json:"names"`
	NewNames  int        `json:"new_names"`
	Placement string     `json:"placement"` // X,Y,TIME of a typical one, which is a Lead for FindRaid
}

// coversArt reports whether a recent change has replaced another person's colour. It is false if that cannot be read.
func (s *Service) coversArt(ctx context.Context, c board.TileChange) bool {
	items, _, err := s.cfg.Tiles.TileHistory(ctx, c.Tile, board.HistoryQuery{Limit: samplePlacementsMax})
	i := slices.IndexFunc(items, func(item board.HistoryItem) bool { return item.User == c.User && item.AtMs == c.AtMs })
	if err != nil || i < 0 || i == len(items)-1 {
		return false
	}
	below := items[i+1]
	return below.Colour != blank && below.Colour != c.Colour && below.User != c.User
}

// findBursts returns the newest large wave of each crowded spot, if it covers art. changes are in time order. It never returns nil.
// It leaves out the victims of the rolledBack placements, who would be the newest wave once a raid is removed.
func findBursts(
	changes, rolledBack []board.TileChange, bounds board.Rect, isNew map[board.UserID]bool, coversArt func(board.TileChange) bool,
) []Burst {
	waves, bursts := findWaves(changes, rolledBack, bounds), []Burst{}
	for _, wave := range waves[:min(len(waves), wavesCheckedMax)] {
		samples := make([]board.TileChange, burstSamples)
		for i := range samples {
			samples[i] = wave[i*len(wave)/burstSamples]
		}
		if len(bursts) < burstsMax && share(samples, coversArt) > 0.5 {
			bursts = append(bursts, describeBurst(wave, isNew))
		}
	}
	return bursts
}

// findWaves returns the newest large wave of each crowded spot, the newest first. A wave has each person's first change.
func findWaves(changes, rolledBack []board.TileChange, bounds board.Rect) (waves [][]board.TileChange) {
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
	raids := byTile(rolledBack)
	for _, atSpot := range bySpot {
		firsts := firstOfEach(dense(withoutVictims(atSpot, raids), burstNeighbours, burstWindowMs))
		for least := max(burstPeopleMin, len(firsts)/4); len(firsts) >= least; { // passers-by must not hide a larger wave
			start, _ := waveAround(firsts, len(firsts)-1)
			if len(firsts)-start >= least {
				waves = append(waves, firsts[start:])
				break
			}
			firsts = firsts[:start]
		}
	}
	slices.SortFunc(waves, func(a, b []board.TileChange) int {
		return cmp.Or(cmp.Compare(b[0].AtMs, a[0].AtMs), cmp.Compare(a[0].User, b[0].User))
	})
	return waves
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
		Rect: parties.Bounds(wave), SinceMs: wave[0].AtMs, Names: len(wave),
		NewNames:  len(keep(wave, func(c board.TileChange) bool { return isNew[c.User] })),
		Placement: fmt.Sprintf("%d,%d,%d", typical.Tile.X, typical.Tile.Y, typical.AtMs),
	}
}
