package historytest

import (
	"fmt"
	"math/rand/v2"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/history/jobplan"
	"github.com/placed-board/placed/store"
)

// PaintLate adds a newcomer's placement that has waited in an outbox.
// Its time may be before a rollback that has already run, but not before a clear.
func (e *Event) PaintLate(r *rand.Rand) {
	nowMs := e.NowMs
	e.NowMs -= r.Int64N(10)
	for _, j := range e.Jobs {
		if j.Clears {
			e.NowMs = max(e.NowMs, j.AtMs)
		}
	}
	newcomer := board.UserID(fmt.Sprint("late", len(e.Layers)))
	e.Paint(newcomer, TilesOf(Stage)[r.IntN(3)], board.Colour(r.IntN(4)))
	e.NowMs = max(e.NowMs, nowMs)
}

// SomeTime returns a time at which something happened, or the millisecond before.
func (e *Event) SomeTime(r *rand.Rand) int64 {
	return e.Layers[r.IntN(len(e.Layers))].AtMs - r.Int64N(2)
}

// RandomJob returns an undo, a clear, a stamp or a rollback on the Stage.
func (e *Event) RandomJob(r *rand.Rand, people []board.UserID) store.Job {
	x, y := r.IntN(Stage.Width), r.IntN(Stage.Height)
	width, height := 1+r.IntN(Stage.Width-x), 1+r.IntN(Stage.Height-y)
	j := store.Job{Rect: board.Rect{X: Stage.X + x, Y: Stage.Y + y, Width: width, Height: height}}
	// Three in ten are undos, one a clear, two stamps, three rollbacks of one user, and one a rollback of everybody.
	switch n := r.IntN(10); {
	case n < 3 && len(e.Jobs) > 0:
		undone := e.Jobs[r.IntN(len(e.Jobs))]
		return store.Job{Undoes: undone.Number, Rect: undone.Rect, SinceMs: undone.AtMs}
	case n < 4:
		j.Clears = true
		return j
	case n < 6:
		stamp := board.Stamp{Rect: j.Rect}
		for range TilesOf(j.Rect) {
			stamp.Colours = append(stamp.Colours, board.Transparent+int16(r.IntN(5)))
		}
		j.Stamp = Must(jobplan.PutStamp(e.T.Context(), e.Store, &stamp))
		return j
	case n < 9:
		j.Rect = Stage
		j.Users = []board.UserID{people[r.IntN(len(people))]}
	}
	j.SinceMs = e.SomeTime(r)
	if r.IntN(3) == 0 {
		j.UntilMs = max(j.SinceMs, e.SomeTime(r))
	}
	return j
}

// RandomPlacements are spread over four blocks, nearly in the order of their times.
func RandomPlacements(n int) []board.Placement {
	r := rand.New(rand.NewPCG(1, 2))
	sequences := map[board.ChunkID]uint64{}
	list := make([]board.Placement, n)
	for i := range list {
		at := board.Point{X: r.IntN(200), Y: r.IntN(200)}
		sequences[at.Chunk()]++
		list[i] = board.Placement{
			Chunk:    at.Chunk(),
			Tile:     uint16(at.Tile()),
			Colour:   board.Colour(r.IntN(16)),
			User:     "u",
			Turn:     uint64(i),
			AtMs:     1000 + int64(i)*10 + int64(r.IntN(40)),
			Sequence: sequences[at.Chunk()],
		}
	}
	return list
}
