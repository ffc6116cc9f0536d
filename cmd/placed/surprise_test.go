package main

import (
	"image"
	"image/png"
	"slices"
	"strings"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/services/archive"
)

// A host stamps a picture that reaches outside the open area. Nobody finds that part until it opens.
// Then a connected viewer gets it, except for the tiles that the staff has removed meanwhile.
func TestSurpriseStaysOffTheBoardUntilItOpens(t *testing.T) {
	const colour = 9
	b := startOwnerWithEdge(t)
	viewer, err := client.Dial(t.Context(), b.edge.board, client.Options{Name: "viewer", Whole: true, Mirror: true})
	if err != nil {
		t.Fatal(err)
	}
	defer viewer.Close()
	wantRow := func(want ...board.Colour) { // the tiles from (9,0) on
		t.Helper()
		eventually(t, "the viewer to see the row", func() bool {
			var got []board.Colour
			for x := range want {
				if shown, ok := viewer.Tile(board.Point{X: 9 + x}); ok {
					got = append(got, shown)
				}
			}
			return slices.Equal(got, want)
		})
		for x, want := range want {
			tile, err := (&client.API{URL: b.owner.board}).Tile(t.Context(), 9+x, 0)
			if err != nil || tile.Colour != want {
				t.Errorf("tile %d has the details %+v, %v, want colour %d", 9+x, tile, err, want)
			}
		}
	}

	b.change("settings", "set", "--yes", "--open-area", "0,0,10,10")
	picture := image.NewPaletted(image.Rect(0, 0, 5, 1), archive.Palette(board.DefaultPalette()[colour:][:1]))
	var encoded strings.Builder
	if err := png.Encode(&encoded, picture); err != nil {
		t.Fatal(err)
	}
	printed := b.owner.mustCtl("stamp", tempFile(t, "surprise.png", encoded.String()), "--at", "9,0", "--yes", "--wait")
	wantContains(t, printed.stdout, "until they open")
	wantRow(colour, 0, 0, 0, 0)

	b.change("clear", "11,0,1,1", "--yes", "--wait")
	b.change("rollback", "--rect", "12,0,1,1", "--since", "1h", "--yes", "--wait")
	b.change("settings", "set", "--yes", "--open-area", "all")
	wantRow(colour, colour, 0, 0, colour)
}
