package site

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/history"
	"github.com/placed-board/placed/services/people/groups/artwork"
)

const red = 5

// fakeGroups has listed groups, each with one follower of the same name. Their templates are red rectangles.
type fakeGroups struct {
	versions []artwork.Version
	reads    int // of pictures
}

func (g *fakeGroups) add(id board.GroupID, r board.Rect) {
	g.versions = append(g.versions, artwork.Version{Group: id, Template: board.Template{ID: "a", Rect: r}})
}

func (g *fakeGroups) TemplatesAt(context.Context, int64) ([]artwork.Version, map[board.UserID]board.GroupID, error) {
	following := map[board.UserID]board.GroupID{}
	for _, c := range g.versions {
		following[board.UserID(c.Group)] = c.Group
	}
	return g.versions, following, nil
}

func (g *fakeGroups) TemplatePicture(t board.Template) (*board.Picture, error) {
	g.reads++
	return &board.Picture{Tiles: bytes.Repeat([]byte{red}, t.Width*t.Height), Palette: make([]uint32, red+1)}, nil
}

func (*fakeGroups) ListedNames(_ context.Context, versions []artwork.Version) (names []board.Name, _ error) {
	for _, c := range versions {
		names = append(names, board.Name(c.Group))
	}
	return names, nil
}

// When this fails, a group gets credit for what others painted, or loses its own work, or idle groups slow every build.
func TestWorksAreWhatFollowersPainted(t *testing.T) {
	whole, groups := board.Rect{X: 10, Width: 100, Height: 2}, &fakeGroups{}
	groups.add("owls", board.Rect{X: 10, Width: 10, Height: 1})
	groups.add("owls", board.Rect{X: 10, Width: 4, Height: 2}) // a newer version, which nobody finishes
	groups.add("cats", board.Rect{X: 30, Width: 4, Height: 1})
	groups.add("bees", board.Rect{X: 40, Width: 20, Height: 1})
	groups.add("copiers", board.Rect{X: 60, Width: 40, Height: 1})
	groups.add("thieves", whole)
	for i := range 10_000 {
		groups.add(board.GroupID(fmt.Sprint("idle", i)), whole)
	}
	picture := history.NewPicture(whole)
	finder, err := newWorkFinder(t.Context(), groups, 0, picture, make([]board.PaletteEntry, red+1))
	if err != nil {
		t.Fatal(err)
	}
	for frame, stroke := range []struct {
		player   board.UserID
		from, to int
		colour   board.Colour
	}{
		{"cats", 30, 32, red},
		{"cats", 32, 34, red},
		{"owls", 14, 20, red},
		{"others", 40, 110, red},
		{"thieves", 10, 110, red}, // most of these tiles are red already
		{"others", 30, 33, 1},
		{"others", 40, 63, 1},
		{"copiers", 60, 63, red}, // too little of a picture that others have painted
		{"bees", 40, 42, red},
		{"others", 42, 60, red}, // helpers finish the bees' picture
	} {
		for x := stroke.from; x < stroke.to; x++ {
			at := board.Point{X: x}
			finder.place(&board.Placement{Chunk: at.Chunk(), Tile: uint16(at.Tile()), Colour: stroke.colour}, stroke.player)
			picture.Set(at, stroke.colour)
		}
		if err := finder.inspect(t.Context(), frame); err != nil {
			t.Fatal(err)
		}
	}
	got, err := visibleWorks(t.Context(), groups, finder.works(), board.Point{X: whole.X})
	want := []atlasWork{
		{
			ID: "bees-a", Name: "bees", Rect: board.Rect{X: 30, Width: 20, Height: 1},
			First: 9, Last: 9, Best: 9, Tiles: 20, Painters: 2,
		},
		{
			ID: "owls-a", Name: "owls", Rect: board.Rect{Width: 10, Height: 1},
			First: 2, Last: 9, Best: 9, Tiles: 10, Painters: 2,
		},
		{
			ID: "cats-a", Name: "cats", Rect: board.Rect{X: 20, Width: 4, Height: 1},
			First: 0, Last: 4, Best: 4, Tiles: 4, Painters: 1,
		},
	}
	if err != nil || !slices.Equal(got, want) || groups.reads > 30 {
		t.Errorf("got %+v, %v after %d reads, want %+v", got, err, groups.reads, want)
	}
}
