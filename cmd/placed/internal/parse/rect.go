package parse

import (
	"fmt"
	"strings"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/textfile"
)

// Rect reads "x,y,width,height" as people type it: also in full-width characters, and with spaces after the commas.
func Rect(text string) (board.Rect, error) {
	singleSpaced := strings.Join(strings.Fields(textfile.Narrow(text)), " ")
	r, ok := board.ParseRect(strings.ReplaceAll(singleSpaced, ", ", ","))
	if !ok || r.Width < 1 || r.Height < 1 || r.X < 0 || r.Y < 0 {
		return r, fmt.Errorf("%q is not an area: write it as X,Y,WIDTH,HEIGHT in tiles, like 10,20,100,50", text)
	}
	return r, nil
}

// Point reads "x,y".
func Point(text string) (board.Point, error) {
	var p board.Point
	var rest string
	if n, _ := fmt.Sscanf(textfile.Narrow(text)+" ", "%d,%d%s", &p.X, &p.Y, &rest); n != 2 || p.X < 0 || p.Y < 0 {
		return p, fmt.Errorf("%q is not a tile: write it as X,Y, like 10,20", text)
	}
	return p, nil
}

// Rects reads a list of rectangles; it is never nil.
func Rects(texts []string) ([]board.Rect, error) {
	list := []board.Rect{}
	for _, text := range texts {
		r, err := Rect(text)
		if err != nil {
			return nil, err
		}
		list = append(list, r)
	}
	return list, nil
}
