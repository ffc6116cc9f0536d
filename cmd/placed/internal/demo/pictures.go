package demo

import (
	_ "embed"
	"fmt"
	"strings"

	"github.com/placed-board/placed/board"
)

// The size of the board in tiles.
const (
	Width  = 90
	Height = 52
)

// colourLetters has a letter for each colour of the default palette, in its order: white, light grey, grey, black,
// pink, red, orange, brown, yellow, light green, green, cyan, light blue, blue, magenta and purple.
const colourLetters = "wle#pronygGcbBmu"

// The pictures are text, with one character for each tile: a letter of colourLetters, "." for a transparent tile,
// or "*" for a tile whose colour changes.
var (
	//go:embed pictures/title.txt
	titleArt string
	//go:embed pictures/cat.txt
	catArt string
	//go:embed pictures/rocket.txt
	rocketArt string
	//go:embed pictures/fish.txt
	fishArt string
	//go:embed pictures/day.txt
	dayArt string
	//go:embed pictures/night.txt
	nightArt string
	//go:embed pictures/scribble.txt
	scribbleArt string
)

// design says what a group paints, and where.
type design struct {
	group, title string
	x, y         int
	art          string
	homeShift    int    // how many columns right of the picture's centre the players begin
	colours      string // the letters that "*" stands for, one for each version
}

// designs has a row for each group. Day and Night overlap by ten columns, so neither group ever finishes.
var designs = []design{
	{group: "Cat Club", title: "Cat", x: 52, y: 30, art: catArt, colours: "oy"},
	{group: "Sign Painters", title: "placed", x: 3, y: 2, art: titleArt, colours: "Bub"},
	{group: "Space Agency", title: "Rocket", x: 72, y: 2, art: rocketArt, colours: "lbp"},
	{group: "Fish Friends", title: "Fish", x: 5, y: 18, art: fishArt, colours: "omg"},
	{group: "Team Day", title: "Day", x: 2, y: 32, art: dayArt, homeShift: -8},
	{group: "Team Night", title: "Night", x: 20, y: 32, art: nightArt, homeShift: 7},
}

// scribble is what the troll draws. It covers the cat's face.
var scribble = design{x: 48, y: 28, art: scribbleArt}

// tile is a position with the colour that it should have.
type tile struct {
	at     board.Point
	colour board.Colour
}

// drawing is one version of a design. It never changes, so players can share it.
type drawing struct {
	picture board.Picture
	tiles   []tile      // those that are not transparent
	home    board.Point // players paint the tiles near it first
}

// draw returns a version of the design. Versions count from 0, and differ in the colour of "*".
// It panics if the art has a mistake.
func (d design) draw(version int) *drawing {
	art := d.art
	if d.colours != "" {
		art = strings.ReplaceAll(art, "*", string(d.colours[version%len(d.colours)]))
	}
	rows := strings.Fields(art)
	width, height := len(rows[0]), len(rows)
	out := &drawing{
		picture: board.Picture{Width: width, Height: height},
		home:    board.Point{X: d.x + width/2 + d.homeShift, Y: d.y + height/2},
	}
	if version > 0 {
		// A new colour sweeps in from the left. If it spread from the centre, it would look like damage.
		out.home.X -= Width
	}
	for _, entry := range board.DefaultPalette() {
		out.picture.Palette = append(out.picture.Palette, entry.RGB)
	}
	for i, letter := range strings.Join(rows, "") {
		if letter == '.' {
			out.picture.Tiles = append(out.picture.Tiles, board.TemplateTransparent)
			continue
		}
		colour := strings.IndexRune(colourLetters, letter)
		if colour < 0 {
			panic(fmt.Sprintf("demo: %q is no colour", letter))
		}
		out.picture.Tiles = append(out.picture.Tiles, byte(colour))
		out.tiles = append(out.tiles, tile{board.Point{X: d.x + i%width, Y: d.y + i/width}, board.Colour(colour)})
	}
	return out
}
