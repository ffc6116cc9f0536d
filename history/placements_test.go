package history_test

import (
	"context"
	"errors"
	"slices"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/history"
	"github.com/placed-board/placed/history/historytest"
	"github.com/placed-board/placed/store/mem"
	"github.com/placed-board/placed/store/storetest"
)

func collect(t *testing.T, st history.Reader, s history.Span) []board.Placement {
	t.Helper()
	var out []board.Placement
	for p, err := range history.Placements(t.Context(), st, s) {
		if err != nil {
			t.Fatal(err)
		}
		out = append(out, p)
	}
	return out
}

func TestPlacementsOfASpanInOrder(t *testing.T) {
	st := mem.New()
	placements := historytest.RandomPlacements(3000)
	storetest.CommitPlacements(t, st, placements)
	for name, s := range map[string]history.Span{
		"all": {}, "time": {FromMs: 9_000, ToMs: 20_000}, "open end": {FromMs: 30_000},
		"place": {Rect: board.Rect{X: 90, Y: 20, Width: 30, Height: 30}}, "nothing": {FromMs: 1e12}, "before": {ToMs: 5},
	} {
		t.Run(name, func(t *testing.T) {
			got := collect(t, st, s)
			want := 0
			for i := range placements {
				if s.Contains(&placements[i]) {
					want++
				}
			}
			if len(got) != want {
				t.Fatalf("%d placements, want %d", len(got), want)
			}
			last := map[board.ChunkID]uint64{}
			newestMs := int64(0)
			for _, p := range got {
				if p.Sequence <= last[p.Chunk] {
					t.Fatalf("chunk %d: sequence %d after %d", p.Chunk, p.Sequence, last[p.Chunk])
				}
				last[p.Chunk] = p.Sequence
				if p.AtMs < newestMs-40 {
					t.Fatalf("time %d after %d", p.AtMs, newestMs)
				}
				newestMs = max(newestMs, p.AtMs)
			}
		})
	}
}

// A placement that reached its journal hours late is found, and its block keeps journal order.
func TestLatePlacementIsFound(t *testing.T) {
	st := mem.New()
	late := historytest.RandomPlacements(300)
	late[200].AtMs = 5
	storetest.CommitPlacements(t, st, late)
	if got := collect(t, st, history.Span{ToMs: 10}); len(got) != 1 || got[0].AtMs != 5 {
		t.Fatalf("found %v", got)
	}
	got := collect(t, st, history.Span{})
	i := slices.IndexFunc(got, func(p board.Placement) bool { return p.AtMs == 5 })
	if i < 100 {
		t.Fatalf("the late placement has index %d, want at least 100 (journal order)", i)
	}
}

func TestBoardAt(t *testing.T) {
	st := mem.New()
	placements := historytest.RandomPlacements(2000)
	storetest.CommitPlacements(t, st, placements)
	rect := board.Rect{X: 30, Y: 10, Width: 120, Height: 140}
	for _, atMs := range []int64{0, 1500, 9_999, 1e9} {
		want := history.NewPicture(rect)
		for _, p := range placements {
			if p.AtMs <= atMs {
				want.Set(p.Point(), p.Colour)
			}
		}
		got, err := history.BoardAt(t.Context(), st, rect, atMs)
		if err != nil || !slices.Equal(got.Colours, want.Colours) {
			t.Fatalf("board at %d differs (%v)", atMs, err)
		}
	}
	if _, err := history.BoardAt(t.Context(), st, board.Rect{X: -1, Width: 5, Height: 5}, 0); err == nil {
		t.Fatal("got no error for an invalid rectangle")
	}
}

func TestReadingEndsWithTheContext(t *testing.T) {
	st := mem.New()
	storetest.CommitPlacements(t, st, historytest.RandomPlacements(100))
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	for _, err := range history.Placements(ctx, st, history.Span{}) {
		if !errors.Is(err, context.Canceled) {
			t.Fatalf("got %v, want context.Canceled", err)
		}
		return
	}
	t.Fatal("no error")
}
