package site

import (
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/history"
	"github.com/placed-board/placed/store/mem"
	"github.com/placed-board/placed/store/storetest"
)

// The totals of a finished event agree with its rankings.
func TestImportedPicturesAndAreasAreNotInTheTotals(t *testing.T) {
	st := mem.New()
	w := storetest.NewWriter(t, st)
	for x, p := range []board.Placement{{User: board.PictureUser}, {User: "ann"}, {User: "staff", Nonce: history.ImportedArea}} {
		p.Kind, p.Colour, p.AtMs = board.KindImport, 3, int64(1+x)
		w.Add(p, board.Point{X: x})
	}
	picture := history.NewPicture(board.Rect{Width: 3, Height: 1})
	counts, err := replayEvent(t.Context(), st, record{EndMs: 9}, picture, func(*board.Placement, board.UserID) error { return nil })
	if err != nil {
		t.Fatal(err)
	}
	sums := counts.totals(record{})
	if sums.Placements != 1 || sums.Painters != 1 || sums.LastMs != 3 || picture.At(board.Point{X: 2}) != 3 {
		t.Errorf("got %+v", sums)
	}
}
