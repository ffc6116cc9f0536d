package board

// StampTilesMax bounds a stamp's area; a larger stamp is refused. Jobs run one at a time, so a huge stamp would delay
// rollbacks.
const StampTilesMax = 1_000_000

// Transparent marks a tile that a stamp leaves as it is.
const Transparent = -1

// Stamp is a picture in the board's colours, at a position on the board.
type Stamp struct {
	Rect    Rect
	Colours []int16 // row by row; each is a Colour or Transparent
}

// Each visits the tiles that lie within a rectangle and are not transparent, row by row.
func (s *Stamp) Each(within Rect, visit func(Point, Colour)) {
	r := s.Rect.Intersect(within)
	for y := r.Y; y < r.Y+r.Height; y++ {
		for x := r.X; x < r.X+r.Width; x++ {
			if c := s.Colours[(y-s.Rect.Y)*s.Rect.Width+x-s.Rect.X]; c != Transparent {
				visit(Point{X: x, Y: y}, Colour(c))
			}
		}
	}
}
