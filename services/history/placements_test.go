package history_test

import (
	"context"
	"errors"
	"iter"
	"slices"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/history"
	"github.com/placed-board/placed/services/history/historytest"
	"github.com/placed-board/placed/services/history/replay"
	"github.com/placed-board/placed/store"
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

// When this fails, an export of the last minute reads the history of weeks, or lacks rows.
func TestTheEndOfAHistoryNeedsFewReads(t *testing.T) {
	const count, minuteMs = 9000, 60_000 // a little over four checkpoints
	e, at := historytest.NewEvent(t, mem.New()), board.Point{X: 1}
	e.Run(store.Job{Clears: true, Rect: historytest.Stage})
	for range count {
		e.NowMs += 10 * minuteMs
		e.Paint("ann", at, 1)
	}
	span := history.Span{FromMs: e.NowMs}
	for range 50 { // placements that have waited in an outbox for a day
		e.Add(board.Placement{User: "bob", AtMs: e.NowMs - 24*hourMs}, at)
	}
	e.Paint("ann", at, 2)
	created := e.Store.Create(t.Context(), store.Meta{Format: store.FormatVersion, Shards: board.Shards, Epoch: 1})
	if err := errors.Join(created, replay.WriteCheckpoints(t.Context(), e.Store, t.TempDir())); err != nil {
		t.Fatal(err)
	}
	st := &storetest.CountingStore{Store: e.Store}
	for name, placements := range map[string]iter.Seq2[board.Placement, error]{
		"all":    history.Placements(t.Context(), st, span),
		"public": history.PublicPlacements(t.Context(), st, span, nil),
	} {
		st.Reads = 0
		if got := coloursOf(placements); !slices.Equal(got, []board.Colour{1, 2}) || st.Reads > count/8 {
			t.Errorf("%s: got the colours %v after %d reads", name, got, st.Reads)
		}
	}
}

// A public export of a period must clear a tile that only the public still sees, however old its colour is.
func TestAClearInAPeriodNeedsTheEarlierColours(t *testing.T) {
	e, at := historytest.NewEvent(t, mem.New()), board.Point{X: stage.X, Y: stage.Y}
	e.Paint("ann", at, 5)
	e.NowMs += 5 * hourMs
	e.Paint("troll", at, 0)
	span := history.Span{FromMs: e.NowMs}
	e.Run(store.Job{Clears: true, Rect: stage})
	e.Run(store.Job{Rect: stage, SinceMs: 1, Users: []board.UserID{"troll"}})
	got := coloursOf(history.PublicPlacements(t.Context(), e.Store, span, nil))
	if !slices.Equal(got, []board.Colour{0}) {
		t.Errorf("got the colours %v, want only the clear", got)
	}
}

func coloursOf(placements iter.Seq2[board.Placement, error]) (colours []board.Colour) {
	for p, err := range placements {
		colours = append(colours, must(p, err).Colour)
	}
	return colours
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
