package parse

import (
	"testing"

	"github.com/placed-board/placed/board"
)

// A misread area would make a moderator clear the wrong tiles.
func TestRect(t *testing.T) {
	want := board.Rect{X: 1, Y: 2, Width: 30, Height: 4}
	for _, text := range []string{board.FormatRect(want), " 1, 2,  30,\t4 "} {
		if got, err := Rect(text); got != want || err != nil {
			t.Errorf("%q: got %v, %v; want %v", text, got, err, want)
		}
	}
	for _, text := range []string{"", "1,2,30", "1,2,30,4,5", "1,2,3 0,4", "1,2,30,4x", "-1,2,30,4", "1,2,0,4"} {
		if got, err := Rect(text); err == nil {
			t.Errorf("%q: got %v, want an error", text, got)
		}
	}
}
