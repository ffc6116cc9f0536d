package moderate

import (
	"math"
	"net/url"
	"strconv"
	"strings"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/admin/internal/staff"
	"github.com/placed-board/placed/transport/internal/picture"
)

// parsePaintersQuery reads the parameters of GET /painters.
func parsePaintersQuery(values url.Values) (board.PaintersQuery, error) {
	rect, rectValid := picture.ParseRect(values.Get("rect"))
	numbers := numberReader{values: values}
	query := board.PaintersQuery{
		Rect:          rect,
		Search:        strings.TrimSpace(values.Get("q")),
		Network:       values.Get("network"),
		SinceMs:       numbers.read("since", 0, math.MaxInt64),
		UntilMs:       numbers.read("until", 0, math.MaxInt64),
		JoinedSinceMs: numbers.read("joined_since", 0, math.MaxInt64),
		JoinedUntilMs: numbers.read("joined_until", 0, math.MaxInt64),
		Offset:        int(numbers.read("offset", 0, math.MaxInt32)),
		Limit:         board.PaintersMax,
	}
	if values.Get("limit") != "" {
		query.Limit = int(numbers.read("limit", 1, board.PaintersLimitMax))
	}
	if values.Get("colour") != "" {
		colour := board.Colour(numbers.read("colour", 0, math.MaxUint8))
		query.Colour = &colour
	}

	if !rectValid || numbers.failed {
		return query, staff.BadRequestf("send rect=X,Y,WIDTH,HEIGHT, and optionally times in Unix milliseconds, "+
			"a colour from 0 to 255, an offset, and a limit from 1 to %d", board.PaintersLimitMax)
	}
	if endsTooEarly(query.SinceMs, query.UntilMs) || endsTooEarly(query.JoinedSinceMs, query.JoinedUntilMs) {
		return query, staff.BadRequestf("the period ends before it begins")
	}
	return query, nil
}

// endsTooEarly reports whether a period ends before it begins. A period whose untilMs is 0 has no end.
func endsTooEarly(sinceMs, untilMs int64) bool { return untilMs != 0 && untilMs < sinceMs }

// numberReader reads the numbers in a URL's query, and remembers whether one was invalid.
type numberReader struct {
	values url.Values
	failed bool
}

// read returns a parameter that must lie between least and most, or 0 if it is missing.
func (r *numberReader) read(name string, least, most int64) int64 {
	text := r.values.Get(name)
	if text == "" {
		return 0
	}
	n, err := strconv.ParseInt(text, 10, 64)
	if err != nil || n < least || n > most {
		r.failed = true
	}
	return n
}
