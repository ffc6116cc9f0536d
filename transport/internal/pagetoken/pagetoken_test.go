package pagetoken

import (
	"testing"

	"pgregory.net/rapid"

	"github.com/placed-board/placed/board"
)

func TestPageTokens(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		grid := rapid.IntRange(0, board.SideMax/board.BlockSize-1)
		c := board.HistoryCursor{
			CommitRef: board.CommitRef{Block: board.NewBlockID(grid.Draw(t, "col"), grid.Draw(t, "row")), Version: rapid.Uint64Min(1).Draw(t, "version")},
			Index:     rapid.Uint16().Draw(t, "index"),
		}
		subject := rapid.String().Draw(t, "of")
		token := Encode(c, 7, subject)
		if got, ok := Decode(token, 7, subject); !ok || got != c {
			t.Fatalf("%+v became %+v, %v", c, got, ok)
		}
		if _, ok := Decode(token, 8, subject); ok {
			t.Fatal("another board accepts the token")
		}
		if _, ok := Decode(token, 7, subject+"x"); ok {
			t.Fatal("another history accepts the token")
		}
	})
}

func FuzzReadPage(f *testing.F) {
	f.Add(Encode(board.NewestIn(board.CommitRef{Block: 3, Version: 300}), 7, "tile 1 2"))
	f.Add("")
	f.Fuzz(func(t *testing.T, text string) {
		c, ok := Decode(text, 7, "tile 1 2")
		if ok && (c.End() || Encode(c, 7, "tile 1 2") != text) {
			t.Fatalf("%q was accepted as %+v", text, c)
		}
	})
}
