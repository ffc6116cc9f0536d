// Package params reads the parameters in the path and the query of a request. Its errors are problems.
// It accepts only one spelling of each request, so that clients cannot bypass caches by varying it.
//
// Begin with Query.
package params

import (
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/problem"
)

// pathIntCharsMax bounds a number in a path.
const pathIntCharsMax = 10

// Int parses a whole number in its canonical form: without a plus sign or leading zeros.
func Int(text string) (n int, ok bool) {
	n, err := strconv.Atoi(text)
	return n, err == nil && strconv.Itoa(n) == text
}

// PathInt returns the number in one part of the request's path.
func PathInt(r *http.Request, name string) (n int, ok bool) {
	text := r.PathValue(name)
	n, ok = Int(text)
	return n, ok && len(text) <= pathIntCharsMax
}

// PathTile returns the tile that {x} and {y} in the request's path name. It must be on a board with these settings.
func PathTile(r *http.Request, settings board.SettingsRecord) (board.Point, error) {
	x, okX := PathInt(r, "x")
	y, okY := PathInt(r, "y")
	if !okX || !okY {
		return board.Point{}, problem.New(problem.BadRequest, "x and y are whole numbers")
	}
	at := board.Point{X: x, Y: y}
	if !settings.Bounds().Contains(at) {
		return board.Point{}, problem.Refusal(board.CodeBounds, 0)
	}
	return at, nil
}

// EpochText returns a board's epoch as paths, headers and JSON have it: 16 hexadecimal digits.
func EpochText(epoch uint64) string { return fmt.Sprintf("%016x", epoch) }

// Values holds the parameters of a query, by name.
type Values map[string]string

// Query returns the parameters of the request's query. It rejects repeated ones, and those that are not among known.
func Query(r *http.Request, known ...string) (Values, error) {
	parsed, err := url.ParseQuery(r.URL.RawQuery)
	if err != nil {
		return nil, problem.New(problem.BadRequest, "the query cannot be read")
	}
	values := Values{}
	for name, list := range parsed {
		if !slices.Contains(known, name) {
			return nil, problem.New(problem.BadRequest, fmt.Sprintf("the query has %q; known here: %q", name, known))
		}
		if len(list) != 1 {
			return nil, problem.New(problem.BadRequest, fmt.Sprintf("%q appears more than once", name))
		}
		values[name] = list[0]
	}
	return values, nil
}

// Count returns a parameter that is a number from 1 to highest. It returns ifAbsent if the query lacks it.
func (v Values) Count(name string, ifAbsent, highest int) (int, error) {
	text, given := v[name]
	if !given {
		return ifAbsent, nil
	}
	n, ok := Int(text)
	if !ok || n < 1 || n > highest {
		return 0, problem.New(problem.BadRequest, fmt.Sprintf("%s is a whole number from 1 to %d", name, highest))
	}
	return n, nil
}

// Flag reports whether the query has a parameter. Its value must be 1.
func (v Values) Flag(name string) (bool, error) {
	text, given := v[name]
	if given && text != "1" {
		return false, problem.New(problem.BadRequest, fmt.Sprintf("send %s=1, or leave it out", name))
	}
	return given, nil
}
