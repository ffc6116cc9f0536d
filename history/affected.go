package history

import (
	"context"
	"fmt"
	"sync"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/history/internal/journal"
	"github.com/placed-board/placed/store"
)

// ClockMarginMs covers the difference between the clock that timed a job and those that timed its placements.
const ClockMarginMs = 60_000

// Affected is the part of the past in which a job can change what is public. It has either an area or placements.
type Affected struct {
	Area       board.Rect
	FromMs     int64                                 // when it begins in the area
	Placements map[board.BlockID][]AffectedPlacement // that a rollback of some users covers
}

// AffectedPlacement is the tile and the time of a placement.
type AffectedPlacement struct {
	At   board.Point
	AtMs int64
}

// Includes reports whether a part of a block is affected.
func (a *Affected) Includes(b board.BlockID) bool {
	return a.Area.Overlaps(b.Rect()) || len(a.Placements[b]) > 0
}

// AffectedBy returns what a rollback, a clear or a stamp affects. For an undo, pass its original job.
// For a rollback of some users, it reads each of their placements since SinceMs.
func AffectedBy(ctx context.Context, st Reader, j *store.Job) (Affected, error) {
	switch {
	case j.Paints():
		return Affected{Area: j.Rect, FromMs: j.AtMs - ClockMarginMs}, nil
	case len(j.Users) == 0:
		return Affected{Area: j.Rect, FromMs: j.SinceMs - ClockMarginMs}, nil
	}
	var mu sync.Mutex // guards covered
	covered := map[board.BlockID][]AffectedPlacement{}
	err := journal.ForUsers(len(j.Users), func(i int) error {
		for p, err := range PlacedSince(ctx, st, j.Users[i], j.SinceMs) {
			if err != nil {
				return fmt.Errorf("find what a rollback hides: %w", err)
			}
			if b := p.Chunk.Block(); j.Covers(p.Point(), p.AtMs) {
				mu.Lock()
				covered[b] = append(covered[b], AffectedPlacement{p.Point(), p.AtMs})
				mu.Unlock()
			}
		}
		return nil
	})
	return Affected{Placements: covered}, err
}
