package history_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/history"
	"github.com/placed-board/placed/services/history/historytest"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
)

// hiddenJob hides the event that the job with this number has ended.
type hiddenJob uint64

func (h hiddenJob) EventCorrection(endJob string) board.EventCorrection {
	return board.EventCorrection{Hidden: new(endJob == fmt.Sprintf("%016x", uint64(h)))}
}

// Two tiles of the stage, and the areas around them.
var (
	leftTile, rightTile = board.Point{X: 98, Y: 99}, board.Point{X: 99, Y: 99}
	leftArea            = board.Rect{X: 98, Y: 99, Width: 1, Height: 1}
	bothArea            = board.Rect{X: 98, Y: 99, Width: 2, Height: 1}
)

// published lists the public placements, such as "L5" for colour 5 on the left tile.
func published(e *historytest.Event, c history.Corrections) string {
	var list []string
	for p, err := range history.PublicPlacements(e.T.Context(), e.Store, history.Span{}, c) {
		list = append(list, fmt.Sprintf("%c%d", "LR"[p.Point().X-leftTile.X], must(p, err).Colour))
	}
	return strings.Join(list, " ")
}

// When this fails, an export shows a hidden drawing or its shape, or keeps an earlier event on the board.
func TestHiddenEventsAreNotPublic(t *testing.T) {
	e := historytest.NewEvent(t, mem.New())
	for number := range 2 {
		e.Set(board.Rect{}, false)
		e.Paint("ann", leftTile, board.Colour(1+number))
		e.Stamp(board.Rect{X: 99, Y: 99, Width: 1, Height: 1}, board.Colour(5+number))
		e.End(1 + number)
	}
	e.Stamp(leftArea, 9) // it belongs to the third event, which has not opened yet
	for hidden, want := range map[hiddenJob]string{
		0: "L1 R5 L0 R0 L2 R6 L0 R0 L9",
		2: "L2 R6 L0 R0 L9",
		4: "L1 R5 L0 R0 L9",
	} {
		if got := published(e, hidden); got != want {
			t.Errorf("with the event of job %d hidden, the public gets %q, want %q", hidden, got, want)
		}
	}
}

// When this fails, an export or an atlas gives away a surprise, or lacks one that players have seen.
func TestTilesThatNeverOpenedAreNotPublic(t *testing.T) {
	const before = "R3 L7" // a test tile from before the open area was set, and the part of the stamp within it
	for name, c := range map[string]struct {
		then func(*historytest.Event)
		want string
	}{
		"the area stays": {func(*historytest.Event) {}, before},
		"the area grows": {func(e *historytest.Event) { e.Set(bothArea, false) }, before + " R7"},
		"it shrinks again": {
			func(e *historytest.Event) { e.Set(bothArea, false); e.Set(leftArea, false) }, before + " R7",
		},
		"the event ends": {func(e *historytest.Event) { e.End(1) }, before + " L0 R0"},
		"ending it takes two attempts": {
			func(e *historytest.Event) { e.Set(board.Rect{}, true); e.End(1) }, before + " L0 R0",
		},
		"the next event opens the tile": {
			func(e *historytest.Event) { e.End(1); e.Set(board.Rect{}, false) }, before + " L0 R0",
		},
		"a second clear would show a stamp's shape": {func(e *historytest.Event) {
			e.Run(store.Job{Clears: true, Rect: bothArea})
			e.Stamp(bothArea, 8)
			e.Run(store.Job{Clears: true, Rect: bothArea})
		}, before + " L0 R0 L8 L0"},
	} {
		e := historytest.NewEvent(t, mem.New())
		e.Set(board.Rect{}, false)
		e.Paint("host", rightTile, 3)
		e.Set(leftArea, false)
		e.Stamp(bothArea, 7)
		c.then(e)
		if got := published(e, nil); got != c.want {
			t.Errorf("%s: the public gets %q, want %q", name, got, c.want)
		}
	}
}
