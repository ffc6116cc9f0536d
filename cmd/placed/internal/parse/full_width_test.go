package parse

import (
	"testing"
	"time"

	"github.com/placed-board/placed/board"
)

// Japanese and Chinese keyboards type these characters unless people switch their mode.
func TestFullWidthValues(t *testing.T) {
	if got, err := Duration("１。５　ｈ"); got != 90*time.Minute || err != nil {
		t.Errorf("a duration: got %v, %v", got, err)
	}
	if got, err := Rect("１，２、３０，４"); got != (board.Rect{X: 1, Y: 2, Width: 30, Height: 4}) || err != nil {
		t.Errorf("an area: got %v, %v", got, err)
	}
	if got, err := Point("１０、２０"); got != (board.Point{X: 10, Y: 20}) || err != nil {
		t.Errorf("a tile: got %v, %v", got, err)
	}
	want := time.Date(2026, 12, 24, 20, 0, 0, 0, time.UTC)
	if got, err := Time("２０２６ー１２ー２４　２０：００　ＵＴＣ", time.Now()); !got.at.Equal(want) || err != nil {
		t.Errorf("a time: got %v, %v", got, err)
	}
}
