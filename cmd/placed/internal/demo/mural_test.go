package demo

import (
	"testing"

	"github.com/placed-board/placed/board"
)

// TestMural: for an hour, the board refuses none of the crowd's tiles. Within three minutes, most regions have some.
func TestMural(t *testing.T) {
	const perMinute = 333 * 60
	whole := board.Rect{Width: MuralSize, Height: MuralSize}
	picture, early := newMural(), map[board.BlockID]bool{}
	for i := range 60 * perMinute {
		next := picture.next()
		if !whole.Contains(next.at) || int(next.colour) >= len(colourLetters) {
			t.Fatalf("tile %d is %+v", i, next)
		}
		if i < 3*perMinute {
			early[next.at.Block()] = true
		}
	}
	if len(early) < 75 {
		t.Errorf("only %d of 100 regions have tiles", len(early))
	}
}
