package parties

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/placed-board/placed/board"
)

// canvas builds a spot on which a tile is placed every stepMs.
type canvas struct {
	Spot
	stepMs int64
	shown  map[board.Point]board.TileChange
}

// put places a tile. The people of one kind share a network. The first tile of the kind "lead" is the lead.
func (c *canvas) put(kind string, person, x, y, colour int) {
	user, tile := board.UserID(fmt.Sprint(kind, person)), board.Point{X: x, Y: y}
	below, isPainted := c.shown[tile]
	change := board.TileChange{
		Tile: tile, User: user, AtMs: int64(len(c.Changes)) * c.stepMs,
		Colour: board.Colour(colour), Before: below.Colour,
	}
	change.Covers = isPainted && below.User != user && below.Colour != change.Colour
	c.Changes, c.shown[tile], c.Networks[user] = append(c.Changes, change), change, kind
	if kind == "lead" && c.Lead.User == "" {
		c.Lead = change
	}
}

var shapes = map[string]func(c *canvas){
	"nine names with one tile each, alone on the board": func(c *canvas) {
		for i := range 9 {
			c.put("lead", i, 30+i%3, 30+i/3, 3)
		}
	},
	"2,500 names with one tile each": func(c *canvas) {
		c.stepMs /= 10
		for i := range 2500 {
			at := i * 37 % 2500
			c.put("lead", i, at%50, at/50, 3)
		}
	},
	"30 names with one tile each, in 15 colours": func(c *canvas) {
		for i := range 30 {
			c.put("lead", i, i%6, i/6, 1+i%15)
		}
	},
	"two people spray six colours each over a flag": func(c *canvas) {
		for i := range 96 {
			c.put("artist", 0, i%12, i/12, 1)
		}
		for i := range 48 {
			c.put("lead", i%2, i%12, i/12, 2+i%12)
		}
	},
	"each guest paints one column of a flag": func(c *canvas) {
		for i := range 96 {
			c.put("lead", i%12, 30+i%12, i/12, 8+i/24)
		}
		for i := range 12 {
			c.put("troll", 0, 32+i%6, i/6, 3)
		}
	},
	"200 names from one network paint among guests, and far away": func(c *canvas) {
		for i := range 150 {
			c.put(fmt.Sprint("guest", i%6), i, i*3%60, i/20, 6+i%9)
		}
		for i := range 160 {
			c.put("lead", i, i*2%60, i/30, 5)
		}
		for i := range 40 {
			c.put("lead", 160+i, 50+i%10, 30+i/10, 5)
		}
	},
	"two teams begin together, side by side": func(c *canvas) {
		for i := range 100 {
			at := i * 37 % 100
			c.put("lead", i%3, at%10, at/10, 3+at/50)
			c.put("neighbour", i%3, 10+at%10, at/10, 4+at/50)
		}
	},
}

func play(shape func(*canvas), stepMs int64) Spot {
	c := &canvas{stepMs: stepMs, shown: map[board.Point]board.TileChange{}}
	c.Networks = map[board.UserID]string{}
	shape(c)
	return c.Spot
}

// One tap must take the whole drawing and nothing else, however its painters have shared the work.
func TestTheFirstPartyIsTheWholeDrawing(t *testing.T) {
	for name, shape := range shapes {
		for _, stepMs := range []int64{1, 10, 30, 70, 150} {
			spot := play(shape, stepMs)
			isOther := func(c board.TileChange) bool { return spot.Networks[c.User] != "lead" }
			want := slices.DeleteFunc(slices.Clone(spot.Changes), isOther)
			if got := Split(spot)[0].Changes; !slices.Equal(got, want) {
				t.Errorf("%s, every %d ms: got %d tiles, want %d", name, stepMs, len(got), len(want))
			}
		}
	}
}

// Strangers must not become one raid just because the node knows the network of none of them.
func TestPeopleOfUnknownNetworksShareNone(t *testing.T) {
	spot := play(func(c *canvas) {
		for i := range 3 {
			c.put("lead", i, 10*i, 0, 3)
		}
	}, 100)
	if got := len(Split(spot)); got != 1 {
		t.Errorf("three names from one network make %d parties, want 1", got)
	}
	for _, spot.Networks = range []map[board.UserID]string{nil, {"lead0": "", "lead1": "", "lead2": ""}} {
		if got := len(Split(spot)); got != 3 {
			t.Errorf("with the networks %v, they make %d parties, want 3", spot.Networks, got)
		}
	}
}

// One tile far away must neither shrink a picture to a speck, nor go with it.
func TestAStrayTileIsNoPartOfThePicture(t *testing.T) {
	spot := play(func(c *canvas) {
		for i := range 12 {
			c.put("lead", 0, i%6, i/6, 3)
		}
		c.put("lead", 0, 3, 69, 3)
	}, 100)
	if got := Split(spot); len(got) != 1 || got[0].Rect != (board.Rect{Width: 6, Height: 2}) {
		t.Errorf("got %v, want only the scribble", got)
	}
}

// People who have placed one tile each must not be banned with the few among them who have gone on to draw.
func TestPassersByAreNoPartOfADrawing(t *testing.T) {
	spot := play(func(c *canvas) {
		for i := range 150 {
			c.put("guest", i, i*3%60, i/20, 6+i%9)
		}
		for i := range 120 {
			c.put("guest", 130+i%12, 18+i%12, 16+i/12, 8+i/48)
		}
		c.Lead = c.Changes[200]
	}, 10)
	for _, c := range Split(spot)[0].Changes {
		if !slices.ContainsFunc(spot.Changes[150:], func(drawn board.TileChange) bool { return drawn.User == c.User }) {
			t.Fatalf("%s is in the party", c.User)
		}
	}
}

// Where many teams fight, each in colours of its own, a ban of one must not hit another.
func TestTheSidesOfALargeWarStayApart(t *testing.T) {
	const teams = 20
	random := rand.New(rand.NewPCG(1, 1))
	spot := play(func(c *canvas) {
		for range 60_000 {
			team := random.IntN(teams)
			x, y := 60+team%5*12+random.IntN(30), 65+team/5*12+random.IntN(30)
			c.put(fmt.Sprint("team ", team, ": "), random.IntN(15), x, y, 3*team+y/10%3)
		}
		c.Lead = c.shown[board.Point{X: 100, Y: 100}]
	}, 800)
	teamOf := spot.Networks
	spot.Networks = nil
	for i, party := range Split(spot) {
		isOther := func(c board.TileChange) bool { return teamOf[c.User] != teamOf[party.Changes[0].User] }
		if slices.ContainsFunc(party.Changes, isOther) {
			t.Errorf("party %d has several teams", i)
		}
	}
}
