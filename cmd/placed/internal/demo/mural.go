package demo

import (
	"bytes"
	"cmp"
	_ "embed"
	"image"
	"image/png"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"

	"github.com/placed-board/placed/board"
)

// MuralSize is the width and the height of a Crowd's board, in tiles.
const MuralSize = 1000

// HotSpot is where a Crowd paints half of its tiles, about equally many in each block.
var HotSpot = board.Rect{X: 200, Y: 200, Width: 2 * board.BlockSize, Height: 2 * board.BlockSize}

const (
	// muralSeed makes every demo start with the same picture.
	muralSeed = 1
	// A plot has at most plotTilesMax tiles. One with fewer than dividedTilesMin is not divided further.
	plotTilesMax    = 30_000
	dividedTilesMin = 2500
	// repaintedTilesMax is the size of the largest plot that the crowd repaints. A larger one would take too long.
	repaintedTilesMax = 5000
	// An area of this size, in tiles, may get a banner along its top.
	bannerAreaSideMin  = 70
	bannerAreaWidthMax = 250
	// quietWorks is how many plots outside the hot spot the crowd repaints at the same time.
	quietWorks = 24
)

// sunsetPNG is the picture in the middle of the mural. It has the default palette.
//
//go:embed pictures/sunset.png
var sunsetPNG []byte

// Mural is the picture on a Crowd's board. It consists of plots, and each plot has an artwork.
// The crowd keeps replacing the artworks of the small plots. Its players may call next concurrently.
type Mural struct {
	mu     sync.Mutex // guards the fields below
	random *rand.Rand
	artist *artist
	plots  []*plot
	hot    []*work // one for each block of HotSpot
	quiet  []*work // for the rest of the board
}

// work repaints some plots in turn. No plot belongs to two works.
type work struct {
	plots   []*plot
	begun   int    // the index of the plot that it has begun last
	lacking []tile // of that plot
}

// plot is a rectangle of the mural with its artwork.
type plot struct {
	board.Rect
	artwork pattern
}

// NewMural returns the mural as it is when the demo starts.
func NewMural() *Mural {
	random := rand.New(rand.NewPCG(muralSeed, 0))
	m := &Mural{random: random, artist: newArtist(random)}
	middle := sunset()
	left, top, right, bottom := middle.X, middle.Y, middle.X+middle.Width, middle.Y+middle.Height
	m.plots = []*plot{middle}
	// Four areas lie around the middle like the sails of a windmill.
	m.divide(board.Rect{X: 0, Y: 0, Width: right, Height: top})
	m.divide(board.Rect{X: right, Y: 0, Width: MuralSize - right, Height: bottom})
	m.divide(board.Rect{X: left, Y: bottom, Width: MuralSize - left, Height: MuralSize - bottom})
	m.divide(board.Rect{X: 0, Y: top, Width: left, Height: MuralSize - top})
	random.Shuffle(len(m.plots), func(i, j int) { m.plots[i], m.plots[j] = m.plots[j], m.plots[i] })
	for _, p := range m.plots {
		if p != middle {
			p.artwork = m.artist.invent(p.Width, p.Height)
		}
	}
	m.shareOut()
	return m
}

// shareOut gives each small plot to a work. The work of a hot block gets the plots that lie wholly in that block.
func (m *Mural) shareOut() {
	hot := map[board.BlockID]*work{}
	for block := range HotSpot.Blocks() {
		hot[block] = &work{}
		m.hot = append(m.hot, hot[block])
	}
	for range quietWorks {
		m.quiet = append(m.quiet, &work{})
	}
	turn := 0
	for _, p := range m.plots {
		if p.Width*p.Height > repaintedTilesMax {
			continue
		}
		block := board.Point{X: p.X, Y: p.Y}.Block()
		w := hot[block]
		if w == nil || p.Intersect(block.Rect()) != p.Rect {
			w = m.quiet[turn%quietWorks]
			turn++
		}
		w.plots = append(w.plots, p)
	}
}

// sunset returns the plot in the middle of the mural.
func sunset() *plot {
	decoded, err := png.Decode(bytes.NewReader(sunsetPNG))
	if err != nil {
		panic(err) // the picture is part of the program
	}
	picture, size := decoded.(*image.Paletted), decoded.Bounds().Size()
	return &plot{
		Rect:    board.Rect{X: (MuralSize - size.X) / 2, Y: (MuralSize - size.Y) / 2, Width: size.X, Height: size.Y},
		artwork: func(x, y int) byte { return colourLetters[picture.ColorIndexAt(x, y)] },
	}
}

// divide cuts an area into plots of many sizes, and adds them to the mural.
func (m *Mural) divide(area board.Rect) {
	tiles := area.Width * area.Height
	fitsBanner := min(area.Width, area.Height) >= bannerAreaSideMin && area.Width <= bannerAreaWidthMax
	oneIn := func(n int) bool { return m.random.IntN(n) == 0 }
	switch {
	case tiles < dividedTilesMin, tiles <= plotTilesMax && oneIn(4):
		m.plots = append(m.plots, &plot{Rect: area})
	case fitsBanner && oneIn(5):
		banner, rest := cutBelow(area, 10+area.Width/10)
		m.plots = append(m.plots, &plot{Rect: banner})
		m.divide(rest)
	default:
		first, second := cut(area, 0.35+0.3*m.random.Float64())
		m.divide(first)
		m.divide(second)
	}
}

// colourAt returns the colour of a tile of the plot. A black line separates the plot from its neighbours.
func (p *plot) colourAt(at board.Point) board.Colour {
	letter := byte('#')
	if at.X > p.X && at.Y > p.Y {
		letter = p.artwork(at.X-p.X, at.Y-p.Y)
	}
	return board.Colour(strings.IndexByte(colourLetters, letter))
}

// stroke is a tile with its time within the work on a plot: 0 is the start, and 1 is the end.
type stroke struct {
	tile
	progress float64
}

// strokes returns the tiles of a plot that differ from what was there before, row by row.
// By their progress, the artwork grows from a random point, with a ragged edge.
func (m *Mural) strokes(p *plot, before func(board.Point) board.Colour) []stroke {
	homeX, homeY := m.random.IntN(p.Width), m.random.IntN(p.Height)
	farthest := math.Hypot(float64(p.Width), float64(p.Height)) + scatterTiles
	strokes := make([]stroke, 0, p.Width*p.Height)
	for y := range p.Height {
		for x := range p.Width {
			at := board.Point{X: p.X + x, Y: p.Y + y}
			if colour := p.colourAt(at); colour != before(at) {
				distance := math.Hypot(float64(x-homeX), float64(y-homeY)) + scatterTiles*m.random.Float64()
				strokes = append(strokes, stroke{tile{at, colour}, distance / farthest})
			}
		}
	}
	return strokes
}

// next returns the tile that the crowd paints next.
func (m *Mural) next() tile {
	m.mu.Lock()
	defer m.mu.Unlock()
	works := m.quiet
	if m.random.IntN(2) == 0 {
		works = m.hot
	}
	w := works[m.random.IntN(len(works))]
	for len(w.lacking) == 0 {
		w.begun = (w.begun + 1) % len(w.plots)
		w.lacking = m.repaint(w.plots[w.begun])
	}
	t := w.lacking[0]
	w.lacking = w.lacking[1:]
	return t
}

// repaint gives a plot a new artwork. It returns the tiles that change, in the order in which to paint them.
func (m *Mural) repaint(p *plot) (tiles []tile) {
	old := *p
	p.artwork = m.artist.invent(p.Width, p.Height)
	strokes := m.strokes(p, old.colourAt)
	slices.SortFunc(strokes, func(a, b stroke) int { return cmp.Compare(a.progress, b.progress) })
	for _, s := range strokes {
		tiles = append(tiles, s.tile)
	}
	return tiles
}
