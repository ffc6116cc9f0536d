package replay

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/history"
	"github.com/placed-board/placed/services/history/historytest"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
)

// playWithOpenAreas paints, moderates, moves the open area and ends events at random.
func playWithOpenAreas(e *historytest.Event, r *rand.Rand, area *board.Rect) {
	people := []board.UserID{"ann", "bob"}
	switch n := r.IntN(10); {
	case n < 3:
		tiles := historytest.TilesOf(*area)
		e.Paint(people[r.IntN(2)], tiles[r.IntN(len(tiles))], board.Colour(r.IntN(4)))
	case n < 5:
		*area = board.Rect{X: stage.X + r.IntN(3), Y: stage.Y + r.IntN(2), Width: 1 + r.IntN(2), Height: 1 + r.IntN(2)}
		e.Set(*area, false)
	case n < 7:
		e.Stamp(stage, board.Colour(r.IntN(8)))
	case n < 9:
		if job := e.RandomJob(r, people); !slices.ContainsFunc(e.Jobs, endsEvent) { // an end must stay
			e.Run(job)
		}
	default:
		e.End(1 + len(history.NewRule(e.Jobs).FinishedEvents()))
		e.Set(*area, false)
	}
}

func endsEvent(j store.Job) bool { return j.EndsEvent != 0 }

// When this fails, a past board or a film shows a surprise that an export leaves out, or a stored board stays outdated.
func TestPastBoardsAgreeWithExportsAboutUnopenedTiles(t *testing.T) {
	for seed := range uint64(12) {
		e, r, area := historytest.NewEvent(t, mem.New()), rand.New(rand.NewPCG(seed, 0)), stage
		e.Set(area, false)
		p, firstMs := startNode(e, 4, ""), e.NowMs
		e.Paint("ann", historytest.TilesOf(stage)[0], 1)
		seen := seenPictures{}
		for range 14 {
			playWithOpenAreas(e, r, &area)
			must(p.rules.Latest(t.Context()))
			for atMs := firstMs; atMs <= e.NowMs; atMs++ {
				want := history.NewPicture(stage)
				span := history.Span{ToMs: atMs + 1}
				for placed, err := range history.PublicPlacements(t.Context(), e.Store, span, nil) {
					placed = must(placed, err)
					want.Set(placed.Point(), placed.Colour)
				}
				if got := stageOf(must(publicAt(t.Context(), p, atMs))); !slices.Equal(got, want.Colours) {
					t.Fatalf("seed %d: the board at %d is %v, and the export %v", seed, atMs, got, want.Colours)
				}
			}
			if err := seen.check(t.Context(), p, e.NowMs); err != nil {
				t.Fatalf("seed %d: %v", seed, err)
			}
		}
	}
}

// A host stamps the next surprise while the last event is still being cleared. Its tiles must not come back.
func TestAStampDuringTheEndOfAnEventRevealsNothing(t *testing.T) {
	e := historytest.NewEvent(t, mem.New())
	first := board.Rect{X: stage.X, Y: stage.Y, Width: 1, Height: 1}
	e.Set(stage, false)
	for _, tile := range historytest.TilesOf(stage) {
		e.Paint("ann", tile, 3)
	}
	e.Set(board.Rect{}, true)
	e.Run(store.Job{Clears: true, Rect: first, EndsEvent: 1}) // it has got this far
	e.Set(first, true)
	e.Stamp(stage, 7)
	e.Set(first, false)
	want := make([]board.Colour, stage.Width*stage.Height)
	want[0] = 7
	if got := stageOf(must(publicAt(t.Context(), startNode(e, 4, ""), e.NowMs))); !slices.Equal(got, want) {
		t.Errorf("got %v, want only the open tile of the stamp", got)
	}
}
