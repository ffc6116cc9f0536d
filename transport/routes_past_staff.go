package transport

import (
	"context"
	"net/http"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/internal/picture"
	"github.com/placed-board/placed/transport/problem"
)

// staffPastTimeout bounds a request for an unfiltered past board at the desk.
const staffPastTimeout = 30 * time.Second

// UnfilteredPast shows the staff what really happened.
type UnfilteredPast interface {
	// UnfilteredBoardAt is like Past.BoardAt, with what was rolled back.
	UnfilteredBoardAt(ctx context.Context, atMs int64, area board.Rect, visit func(board.PastChunk)) (settled bool, err error)
}

// getUnfilteredBoard answers GET /past/board?at_ms=&rect=&shrink= with the packed board.
func (s *Server) getUnfilteredBoard(w http.ResponseWriter, r *http.Request) error {
	out, err := s.readUnfiltered(r, pastBody)
	if err != nil {
		return err
	}
	setShrink(w.Header(), out.shrink)
	w.Header().Set("Cache-Control", httpjson.CacheNone)
	writeNegotiated(w, r, pastBody.mediaType, "", out.body, compressIfSmaller(out.body))
	return nil
}

// getUnfilteredBoardPNG answers GET /past/board.png?at_ms=&rect=&shrink= with a picture, such as that of a reported spot.
func (s *Server) getUnfilteredBoardPNG(w http.ResponseWriter, r *http.Request) error {
	out, err := s.readUnfiltered(r, pastPNG)
	if err != nil {
		return err
	}
	setShrink(w.Header(), out.shrink)
	w.Header().Set("Cache-Control", httpjson.CacheNone)
	writeBody(w, r, pastPNG.mediaType, out.body)
	return nil
}

// readUnfiltered returns the query's view of the board at the query's time. No cache keeps it, so the rectangle may be any.
func (s *Server) readUnfiltered(r *http.Request, format pastFormat) (out slowResponse, _ error) {
	query, err := readQuery(r, "at_ms", "rect", "shrink")
	if err != nil {
		return out, err
	}
	atMs, ok := parseCanonicalInt(query["at_ms"])
	if !ok || atMs < 0 {
		return out, problem.New(problem.BadRequest, "at_ms is needed: a time in Unix milliseconds")
	}
	view, err := picture.ParseView(query["rect"], query["shrink"])
	if err != nil {
		return out, err
	}
	return s.encodePast(r.Context(), s.deps.Past.UnfilteredBoardAt, int64(atMs), view, format)
}
