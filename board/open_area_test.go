package board

import (
	"math"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"
)

// A client that knows only protected areas must refuse exactly the tiles that the node refuses.
func TestOlderClientsSeeTheRestAsProtected(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		s := DefaultSettings()
		s.Width, s.Height, s.Protected = 6, 5, []Rect{{2, 2, 1, 1}}
		x, y := rapid.IntRange(0, 5).Draw(t, "x"), rapid.IntRange(0, 4).Draw(t, "y")
		s.OpenArea = Rect{x, y, rapid.IntRange(1, 6-x).Draw(t, "width"), rapid.IntRange(1, 5-y).Draw(t, "height")}
		older := s.Public()
		older.OpenArea = Rect{}
		if s.Validate() != nil || older.Validate() != nil || len(s.Protected) != 1 {
			t.Fatalf("stored: %v, %v; public: %v", s.Protected, s.Validate(), older.Validate())
		}
		for i := range s.Width * s.Height {
			tile, want := Point{i % s.Width, i / s.Width}, CodeProtected
			if s.OpenArea.Contains(tile) && tile != (Point{2, 2}) {
				want = CodeOK
			}
			if node, client := s.CheckPlacement(tile, 1), older.CheckPlacement(tile, 1); node != want || client != want {
				t.Fatalf("%v: the node says %v and the client %v, want %v", tile, node, client, want)
			}
		}
	})
}

func TestImpossibleOpenAreas(t *testing.T) {
	const outside = "does not fit on a board of 1000x1000 tiles"
	for _, c := range []struct {
		area      Rect
		protected int
		want      string
	}{
		{Rect{1000, 0, 1, 1}, 0, outside},
		{Rect{0, 990, 10, 11}, 0, outside},
		{Rect{-1, 0, 10, 10}, 0, outside},
		{Rect{5, 5, 0, 10}, 0, outside},
		{Rect{5, 5, math.MaxInt, 10}, 0, outside},
		{Rect{5, 5, 10, 10}, ProtectedMax - 3, "at most 252 are allowed"},
	} {
		s := DefaultSettings()
		s.OpenArea, s.Protected = c.area, slices.Repeat([]Rect{{0, 0, 1, 1}}, c.protected)
		if err := s.Validate(); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%v: got %v, want %q", c.area, err, c.want)
		}
	}
}
