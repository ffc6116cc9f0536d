package painters

import (
	"runtime"
	"slices"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
	"github.com/placed-board/placed/store/storetest"
)

// The search for a raid tells raiders from artists by what they cover, however old that is.
func TestChangesKnowWhatTheyCover(t *testing.T) {
	const nowMs = 100 * hourMs
	f, art, wiped := storetest.NewWriter(t, mem.New()), board.Point{X: 99}, board.Point{X: 100}
	f.Add(board.Placement{User: "ann", Colour: 1, AtMs: 1}, art)
	f.Add(board.Placement{User: "ann", Colour: 1, AtMs: 1}, wiped)
	f.Add(board.Placement{User: "removed", Colour: 2, AtMs: nowMs}, art)
	f.Add(board.Placement{User: "eve", Colour: 3, AtMs: nowMs + 1}, wiped)
	f.Add(board.Placement{User: "eve", Colour: 3, AtMs: nowMs + 2}, art)
	f.Add(board.Placement{User: "eve", Colour: 4, AtMs: nowMs + 3}, art)
	f.Add(board.Placement{User: "late", Colour: 5, AtMs: nowMs + 4}, art)
	jobs := []store.Job{
		{Number: 1, Rect: board.Rect{X: 100, Width: 1, Height: 1}, AtMs: 2, Clears: true},
		{Number: 2, Rect: wholeBoard, AtMs: nowMs + 5, SinceMs: 1, Users: []board.UserID{"removed"}},
	}
	got, err := Changes(t.Context(), f.Store, jobs, wholeBoard, nowMs, nowMs+3)
	want := []board.TileChange{
		{Tile: wiped, User: "eve", AtMs: nowMs + 1, Colour: 3},
		{Tile: art, User: "eve", AtMs: nowMs + 2, Colour: 3, Before: 1, Covers: true},
		{Tile: art, User: "eve", AtMs: nowMs + 3, Colour: 4, Before: 3},
	}
	if err != nil || !slices.Equal(got, want) {
		t.Errorf("got %+v, %v; want %+v", got, err, want)
	}
}

// The desk draws what a rollback would take out of an atlas. Its pictures of the live board have no finished event.
func TestChangesByReachIntoTheFinishedEventOfTheirPeriod(t *testing.T) {
	f := storetest.NewWriter(t, mem.New())
	for x, atMs := range []int64{1, 11, 13, 21} {
		f.Add(board.Placement{User: "ann", Colour: 1, AtMs: atMs}, board.Point{X: x})
	}
	jobs := []store.Job{
		{Number: 1, Rect: wholeBoard, AtMs: 10, Clears: true, EndsEvent: 1},
		{Number: 2, Rect: wholeBoard, AtMs: 12, Clears: true},
		{Number: 3, Rect: wholeBoard, AtMs: 20, Clears: true, EndsEvent: 2},
	}
	for untilMs, wantMs := range map[int64]int64{9: 1, 19: 13, 29: 21} {
		got, err := ChangesBy(t.Context(), f.Store, jobs, []board.UserID{"ann"}, wholeBoard, 1, untilMs)
		if err != nil || len(got) != 1 || got[0].AtMs != wantMs {
			t.Errorf("until %d: got %+v, %v; want only the placement at %d", untilMs, got, err, wantMs)
		}
	}
}

// A search of a large, painted board must not exhaust the node's memory, least of all if it finds nothing.
func TestChangesKeepTheTilesOfOnlyOneBlock(t *testing.T) {
	const bytesMax = 5 << 20 // the tiles of one block take about 1.5 MiB, and there are ten
	st := mem.New()
	f := storetest.NewWriter(t, st)
	for x := range wholeBoard.Width {
		for y := range 100 {
			f.Add(board.Placement{User: "ann", Colour: 1, AtMs: 1}, board.Point{X: x, Y: y})
		}
	}

	before := liveHeapBytes()
	peak := before
	st.SetScript(func(mem.Call) mem.Outcome {
		peak = max(peak, liveHeapBytes())
		return mem.Normal()
	})
	got, err := Changes(t.Context(), st, nil, wholeBoard, hourMs, 2*hourMs)
	runtime.KeepAlive(f) // freeing it would hide some of the growth
	if err != nil || len(got) != 0 {
		t.Fatalf("got %d changes, %v; want none", len(got), err)
	}
	if used := peak - before; used > bytesMax {
		t.Errorf("the search holds %d bytes, want at most %d", used, bytesMax)
	}
}

// liveHeapBytes returns the size of all reachable objects.
func liveHeapBytes() uint64 {
	runtime.GC()
	var stats runtime.MemStats
	runtime.ReadMemStats(&stats)
	return stats.HeapAlloc
}
