package place2017

import (
	"errors"
	"net/http"
	"strconv"
	"strings"

	"github.com/placed-board/placed/board"
)

// FormBytesMax bounds the body of a form. A real one has about 200 bytes, or 1 KiB as multipart.
const FormBytesMax = 8 * 1024

// formType is the default Content-Type, as in 2017.
const formType = "application/x-www-form-urlencoded"

// readForm parses the query and a URL-encoded or multipart body, and ignores syntax errors.
// If the body is too long, it sends an error and returns false.
func (api *API) readForm(w http.ResponseWriter, r *http.Request) bool {
	if r.Header.Get("Content-Type") == "" {
		r.Header.Set("Content-Type", formType)
	}
	r.Body = http.MaxBytesReader(w, r.Body, FormBytesMax)
	// ParseMultipartForm alone can drop the error of ParseForm.
	err := errors.Join(r.ParseForm(), r.ParseMultipartForm(FormBytesMax))
	if _, ok := errors.AsType[*http.MaxBytesError](err); ok {
		api.fail(w, reasonBody, http.StatusRequestEntityTooLarge, 0, "That request is too large.")
		return false
	}
	return true
}

// number parses an integer field. On overflow it returns the largest or smallest int.
func number(r *http.Request, field string) (n int, ok bool) {
	text := strings.TrimSpace(r.Form.Get(field))
	n, err := strconv.Atoi(text)
	return n, err == nil || errors.Is(err, strconv.ErrRange)
}

// clamped returns a field clamped to lo..hi. A missing or invalid field gives fallback.
func clamped(r *http.Request, field string, lo, hi, fallback int) int {
	n, ok := number(r, field)
	if !ok {
		return fallback
	}
	return min(max(n, lo), hi)
}

// point parses x and y, and checks them against the board's size.
func point(r *http.Request, s *board.Settings) (p board.Point, errs []fieldError) {
	x, okX := number(r, "x")
	if !okX || x < 0 || x >= s.Width {
		errs = append(errs, errBadNumber("x", s.Width))
	}
	y, okY := number(r, "y")
	if !okY || y < 0 || y >= s.Height {
		errs = append(errs, errBadNumber("y", s.Height))
	}
	return board.Point{X: x, Y: y}, errs
}
