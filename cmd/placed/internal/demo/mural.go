package demo

import (
	"cmp"
	"math"
	"slices"
	"strings"
	"sync"

	"github.com/placed-board/placed/board"
)

// MuralSize is the width and the height of a Crowd's board, in tiles.
const MuralSize = 1000

// A crowd covers only a fiftieth of this board in a minute. So the mural is mostly lines, which show at once.
// Pens weave a rosette that crosses most regions. Meanwhile, other players paint large copies of the small demo's art.

const (
	// petals is how many waves a line of the rosette has. Each has its own pen.
	petals = 8
	// penWidth is the width of a line in tiles.
	penWidth = 3
	// penSteps is how many points a pen visits in one wave. They are less than a tile apart.
	penSteps = 1000
	// penColours has the letters of the rosette's colours, in the order of a rainbow.
	penColours = "royGcBum"
	// figureShare says that one in this many tiles goes to the figures.
	figureShare = 2
	// figureScale is how many times wider a figure is than its art.
	figureScale = 4
)

// rings are the bands of the rosette: the distance of a band's middle from the centre, and half its width, in tiles.
var rings = []struct{ radius, swing float64 }{{400, 85}, {250, 65}}

// figure is a design that is painted larger.
type figure struct {
	design
	centre board.Point
}

// figures are painted one after another.
var figures = []figure{
	{design{art: titleArt, colours: "Bub"}, board.Point{X: 500, Y: 500}},
	{design{art: catArt, colours: "oy"}, board.Point{X: 85, Y: 80}},
	{design{art: rocketArt, colours: "lbp"}, board.Point{X: 925, Y: 90}},
	{design{art: fishArt, colours: "omg"}, board.Point{X: 90, Y: 930}},
	{design{art: nightArt}, board.Point{X: 915, Y: 930}},
}

// mural hands out the tiles of a picture that is never finished. It is safe for concurrent use.
type mural struct {
	mu               sync.Mutex // guards the fields below
	handedOut        int
	rosette, figures series
}

func newMural() *mural {
	return &mural{rosette: series{part: rosetteLine}, figures: series{part: figureTiles}}
}

// next returns the tile to paint next.
func (m *mural) next() tile {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.handedOut++
	if m.handedOut%figureShare == 0 {
		return m.figures.next()
	}
	return m.rosette.next()
}

// series hands out the tiles of part 0, then those of part 1, and so on.
type series struct {
	part  func(n int) []tile
	begun int    // how many parts
	left  []tile // of the current part
}

func (s *series) next() tile {
	if len(s.left) == 0 {
		s.left = s.part(s.begun)
		s.begun++
	}
	t := s.left[0]
	s.left = s.left[1:]
	return t
}

// rosetteLine returns the tiles of the nth wavy line around the centre. The pens advance side by side.
func rosetteLine(n int) (tiles []tile) {
	ring := rings[n%len(rings)]
	shift := float64(n/len(rings)) * math.Phi // by the golden ratio, each line falls into a wide gap of its ring
	seen := map[board.Point]bool{}
	for step := range penSteps {
		progress := float64(step) / penSteps
		radius := ring.radius - ring.swing*math.Cos(2*math.Pi*progress)
		for pen := range petals {
			sin, cos := math.Sincos(2 * math.Pi * (float64(pen) + progress + shift) / petals)
			tip := board.Point{X: MuralSize/2 + int(radius*cos), Y: MuralSize/2 + int(radius*sin)}
			colour := strings.IndexByte(colourLetters, penColours[(pen+n)%len(penColours)])
			for _, t := range square(tip, penWidth, board.Colour(colour)) {
				if !seen[t.at] {
					seen[t.at] = true
					tiles = append(tiles, t)
				}
			}
		}
	}
	return tiles
}

// figureTiles returns the tiles of the nth figure from left to right. After the last figure, the colours change.
func figureTiles(n int) (tiles []tile) {
	f := figures[n%len(figures)]
	small := f.draw(n / len(figures))
	left := f.centre.X - small.picture.Width*figureScale/2
	top := f.centre.Y - small.picture.Height*figureScale/2
	for _, t := range small.tiles {
		corner := board.Point{X: left + t.at.X*figureScale, Y: top + t.at.Y*figureScale}
		tiles = append(tiles, square(corner, figureScale, t.colour)...)
	}
	slices.SortStableFunc(tiles, func(a, b tile) int { return cmp.Compare(a.at.X, b.at.X) })
	return tiles
}

// square returns the tiles of a square with the given top left corner.
func square(corner board.Point, side int, colour board.Colour) (tiles []tile) {
	for i := range side * side {
		tiles = append(tiles, tile{board.Point{X: corner.X + i%side, Y: corner.Y + i/side}, colour})
	}
	return tiles
}
