package painters

import (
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
