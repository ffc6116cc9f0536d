package history

import (
	"context"
	"fmt"
	"sync"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/history/internal/journal"
	"github.com/placed-board/placed/store"
)

// ClockMarginMs covers the difference between the clock that timed a job and those that timed its placements.
const ClockMarginMs = 60_000

// Affected is the part of the past in which a job can change what is public.
type Affected struct {
	// A clear, a stamp or a rollback of everybody's placements affects an area from some time on.
	Area   board.Rect
	FromMs int64

	// A rollback of some users affects single placements instead.
	Placements map[board.BlockID][]AffectedPlacement
}

// AffectedPlacement is the tile and the time of a placement.
type AffectedPlacement struct {
	At   board.Point
	AtMs int64
}

// Includes reports whether any part of a block is affected.
func (a *Affected) Includes(block board.BlockID) bool {
	return a.Area.Overlaps(block.Rect()) || len(a.Placements[block]) > 0
}

// AffectedBy returns what a rollback, a clear or a stamp affects. For an undo, pass its OriginalJob.
// For a rollback of some users, it reads each of their placements since the job's SinceMs.
func AffectedBy(ctx context.Context, st Reader, job *store.Job) (Affected, error) {
	if job.Paints() {
		return Affected{Area: job.Rect, FromMs: job.AtMs - ClockMarginMs}, nil
	}
	if len(job.Users) == 0 {
		return Affected{Area: job.Rect, FromMs: job.SinceMs - ClockMarginMs}, nil
	}
	var mu sync.Mutex // guards covered
	covered := map[board.BlockID][]AffectedPlacement{}
	err := journal.ForUsers(len(job.Users), func(i int) error {
		for p, err := range PlacedSince(ctx, st, job.Users[i], job.SinceMs) {
			if err != nil {
				return fmt.Errorf("find what a rollback hides: %w", err)
			}
			if !job.Covers(p.Point(), p.AtMs) {
				continue
			}
			block := p.Chunk.Block()
			mu.Lock()
			covered[block] = append(covered[block], AffectedPlacement{At: p.Point(), AtMs: p.AtMs})
			mu.Unlock()
		}
		return nil
	})
	return Affected{Placements: covered}, err
}
