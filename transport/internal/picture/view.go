package picture

import (
	"cmp"
	"fmt"
	"image"
	"slices"
	"strconv"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/problem"
)

// PixelsMax bounds a picture of the board. A larger area is scaled down, or refused if the request sets its shrink.
const PixelsMax = board.WholeBoardTilesMax

// OverviewPixelsMax bounds the overview: the small picture of the whole board.
const OverviewPixelsMax = 1_600_000

// RectStep is the grid of a public request's rectangle, in tiles.
// It keeps the number of different requests low, so that caches can serve them.
const RectStep = 500

// shrinks are the values of View.Shrink. Each divides a chunk's side.
// The last one fits the largest board into 1000x1000 pixels.
var shrinks = []int{1, 2, 5, 10}

// View selects an area of the board and its scale. The query parameters rect and shrink set it.
type View struct {
	Rect   board.Rect // in tiles; zero for the whole board
	Shrink int        // the side of a pixel in tiles; 0 lets Within choose it
}

// ParseView reads the parameters rect and shrink. An empty text stands for an absent parameter. The error is a problem.
func ParseView(rect, shrink string) (View, error) {
	var v View
	if rect != "" {
		r, ok := ParseRect(rect)
		if !ok {
			const format = "send rect as X,Y,WIDTH,HEIGHT, not empty and within %d tiles of the top left corner"
			return v, problem.New(problem.BadRequest, fmt.Sprintf(format, board.SideMax))
		}
		v.Rect = r
	}
	if shrink != "" {
		i := slices.IndexFunc(shrinks, func(n int) bool { return strconv.Itoa(n) == shrink })
		if i < 0 {
			return v, problem.New(problem.BadRequest, "shrink is the side of a pixel in tiles: use 1, 2, 5 or 10")
		}
		v.Shrink = shrinks[i]
	}
	return v, nil
}

// ParsePublicView is like ParseView, but accepts only a rectangle on the grid of RectStep, in its canonical form.
func ParsePublicView(rect, shrink string) (View, error) {
	v, err := ParseView(rect, shrink)
	if err != nil || rect == "" {
		return v, err
	}
	r := v.Rect
	onGrid := r.X%RectStep == 0 && r.Y%RectStep == 0 && r.Width%RectStep == 0 && r.Height%RectStep == 0
	if !onGrid || rect != board.FormatRect(r) {
		const format = "send rect as X,Y,WIDTH,HEIGHT in multiples of %d, such as 0,500,1000,1000"
		return v, problem.New(problem.BadRequest, fmt.Sprintf(format, RectStep))
	}
	return v, nil
}

// ParseRect reads "X,Y,WIDTH,HEIGHT". It refuses a rectangle that no board can contain.
func ParseRect(text string) (rect board.Rect, ok bool) {
	rect, ok = board.ParseRect(text)
	return rect, ok && rect.Valid()
}

// Within cuts the view to the bounds. Unless its shrink is set, it chooses the smallest one that PixelsMax allows.
// The error is a problem.
func (v View) Within(bounds board.Rect) (View, error) {
	asked := cmp.Or(v.Rect, bounds)
	v.Rect = asked.Intersect(bounds)
	if !v.Rect.Valid() {
		return v, problem.Refusal(board.CodeBounds, 0)
	}
	needed := ShrinkFor(v.Rect, PixelsMax)
	v.Shrink = cmp.Or(v.Shrink, needed)
	if v.Shrink < needed {
		detail := fmt.Sprintf("this area has too many tiles. Ask for a smaller rect, or for shrink=%d", needed)
		return v, problem.New(problem.BoardLarge, detail)
	}
	return v, nil
}

// ShrinkFor returns the smallest shrink at which an area has at most the given number of pixels.
// If there is none, it returns the largest shrink.
func ShrinkFor(area board.Rect, pixels int) int {
	for _, shrink := range shrinks {
		if area.Width*area.Height <= pixels*shrink*shrink {
			return shrink
		}
	}
	return shrinks[len(shrinks)-1]
}

// Pixels returns the pixels of the scaled-down board that the view touches.
func (v View) Pixels() image.Rectangle {
	roundDown := func(tiles int) int { return tiles / v.Shrink }
	roundUp := func(tiles int) int { return (tiles + v.Shrink - 1) / v.Shrink }
	r := v.Rect
	return image.Rect(roundDown(r.X), roundDown(r.Y), roundUp(r.X+r.Width), roundUp(r.Y+r.Height))
}

// WholeBoard returns the most detailed view of the whole board that has at most the given number of pixels.
func WholeBoard(settings *board.Settings, pixelsMax int) View {
	return View{Rect: settings.Bounds(), Shrink: ShrinkFor(settings.Bounds(), pixelsMax)}
}
