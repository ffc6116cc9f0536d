// Package params reads the parameters in the path and the query of a request.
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

// PathTile returns the tile in the request's path.
func PathTile(r *http.Request, settings board.SettingsRecord) (board.Point, error) {
	x, okX := PathInt(r, "x")
	y, okY := PathInt(r, "y")
	at := board.Point{X: x, Y: y}
	switch {
	case !okX || !okY:
		return at, problem.New(problem.BadRequest, "x and y are whole numbers")
	case !settings.Bounds().Contains(at):
		return at, problem.Refusal(board.CodeBounds, 0)
	}
	return at, nil
}

// PathInt parses an integer of at most 10 characters. It accepts only the canonical form, so each resource has one URL.
func PathInt(r *http.Request, name string) (int, bool) {
	text := r.PathValue(name)
	n, ok := Int(text)
	return n, ok && len(text) <= 10
}

// Query returns the query parameters. It rejects unknown and repeated ones, which would let clients bypass caches.
func Query(r *http.Request, names ...string) (map[string]string, error) {
	values, err := url.ParseQuery(r.URL.RawQuery)
	if err != nil {
		return nil, problem.New(problem.BadRequest, "the query cannot be read")
	}
	out := map[string]string{}
	for name, list := range values {
		if !slices.Contains(names, name) {
			return nil, problem.New(problem.BadRequest, fmt.Sprintf("the query has %q; known here: %q", name, names))
		}
		if len(list) != 1 {
			return nil, problem.New(problem.BadRequest, fmt.Sprintf("%q appears more than once", name))
		}
		out[name] = list[0]
	}
	return out, nil
}

// Int reads a whole number in its canonical form.
func Int(text string) (int, bool) {
	n, err := strconv.Atoi(text)
	return n, err == nil && strconv.Itoa(n) == text
}

func EpochText(epoch uint64) string { return fmt.Sprintf("%016x", epoch) }
