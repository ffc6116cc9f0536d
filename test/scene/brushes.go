package scene

import "github.com/placed-board/placed/board"

// Colours of the default palette, which has 16.
const (
	Blank board.Colour = 0 // white
	Black board.Colour = 3
)

// Brush chooses a person's next tile and its colour. With ok false, the person skips this turn.
type Brush func(s *Stage, person Person) (tile board.Point, colour board.Colour, ok bool)

// Dot is one tile of a Picture.
type Dot struct {
	Tile   board.Point
	Colour board.Colour
}

// Picture is something that people want on the board. It may have any shape.
type Picture []Dot

// Shape returns the picture that a function describes, row by row. x and y count from the corner of the area.
// The function returns false for tiles that are not part of the picture.
func Shape(area board.Rect, colourAt func(x, y int) (board.Colour, bool)) Picture {
	var picture Picture
	for y := range area.Height {
		for x := range area.Width {
			if colour, ok := colourAt(x, y); ok {
				picture = append(picture, Dot{board.Point{X: area.X + x, Y: area.Y + y}, colour})
			}
		}
	}
	return picture
}

// Flag returns horizontal stripes of equal height. With one colour, it is a plain rectangle.
func Flag(area board.Rect, colours ...board.Colour) Picture {
	return Shape(area, func(_, y int) (board.Colour, bool) { return colours[y*len(colours)/area.Height], true })
}

// Writing returns thin letters of 3x5 tiles, with gaps between them.
func Writing(area board.Rect, colour board.Colour) Picture {
	return Shape(area, func(x, y int) (board.Colour, bool) {
		column, row := x%4, y%6
		return colour, column < 3 && row < 5 && (column == 0 || row%2 == 0)
	})
}

// missing returns the dots that the board does not show. The next call overwrites them.
func (p Picture) missing(s *Stage) []Dot {
	dots := s.dots[:0]
	for _, dot := range p {
		if s.Colour(dot.Tile) != dot.Colour {
			dots = append(dots, dot)
		}
	}
	s.dots = dots
	return dots
}

// Draw paints any tile of a picture that is wrong. So it also repairs the picture, and rests while that is whole.
func Draw(picture Picture) Brush {
	return DrawInOrder(picture, len(picture))
}

// DrawInOrder is like Draw, but chooses among the first few wrong tiles.
func DrawInOrder(picture Picture, few int) Brush {
	return func(s *Stage, _ Person) (board.Point, board.Colour, bool) {
		dots := picture.missing(s)
		if len(dots) == 0 {
			return board.Point{}, 0, false
		}
		dot := Pick(s, dots[:min(few, len(dots))])
		return dot.Tile, dot.Colour, true
	}
}

// Scatter paints any tile of an area in any of some colours.
func Scatter(area board.Rect, colours ...board.Colour) Brush {
	return func(s *Stage, _ Person) (board.Point, board.Colour, bool) {
		return tileIn(s, area), Pick(s, colours), true
	}
}

// Doodle lets each person draw a wandering line of their own, in one of some colours. It begins anywhere in an area.
func Doodle(area board.Rect, colours ...board.Colour) Brush {
	pens := map[board.UserID]Dot{}
	return func(s *Stage, person Person) (board.Point, board.Colour, bool) {
		pen, hasBegun := pens[person.ID]
		if !hasBegun {
			pen = Dot{tileIn(s, area), Pick(s, colours)}
		}
		next := board.Point{X: pen.Tile.X + s.Random.IntN(3) - 1, Y: pen.Tile.Y + s.Random.IntN(3) - 1}
		if area.Contains(next) {
			pen.Tile = next
		}
		pens[person.ID] = pen
		return pen.Tile, pen.Colour, true
	}
}

// Sloppy misses the tile of another brush by one, once in oneIn times.
func Sloppy(brush Brush, oneIn int) Brush {
	return func(s *Stage, person Person) (board.Point, board.Colour, bool) {
		tile, colour, ok := brush(s, person)
		if s.Random.IntN(oneIn) == 0 {
			offset := Pick(s, []board.Point{{X: 1}, {X: -1}, {Y: 1}, {Y: -1}})
			tile = board.Point{X: tile.X + offset.X, Y: tile.Y + offset.Y}
		}
		return tile, colour, ok
	}
}

// onFreeTiles skips the turns in which another brush would cover a colour.
func onFreeTiles(brush Brush) Brush {
	return func(s *Stage, person Person) (board.Point, board.Colour, bool) {
		tile, colour, ok := brush(s, person)
		return tile, colour, ok && s.Colour(tile) == Blank
	}
}

func tileIn(s *Stage, area board.Rect) board.Point {
	return board.Point{X: area.X + s.Random.IntN(area.Width), Y: area.Y + s.Random.IntN(area.Height)}
}
