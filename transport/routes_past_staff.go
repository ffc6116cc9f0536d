package transport

import (
	"context"
	"net/http"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/internal/pastboard"
	"github.com/placed-board/placed/transport/internal/picture"
	"github.com/placed-board/placed/transport/problem"
)

// staffPastTimeout bounds a request for an unfiltered past board at the desk.
const staffPastTimeout = 30 * time.Second

// spotSideMax is the longest side, in tiles, of an area that the staff still gets while memory is short.
// Its picture takes less than 200 KiB. Larger areas get "busy" then.
const spotSideMax = 256

// UnfilteredPast shows the staff what really happened.
type UnfilteredPast interface {
	// UnfilteredBoardAt visits the painted chunks of the board at a time, in an area and maybe around it. It includes what was rolled back.
	UnfilteredBoardAt(ctx context.Context, atMs int64, area board.Rect, visit func(board.PastChunk)) (settled bool, err error)
}

// getUnfilteredBoard answers GET /past/board?at_ms=&rect=&shrink= with the packed board.
func (s *Server) getUnfilteredBoard(w http.ResponseWriter, r *http.Request) error {
	out, err := s.readUnfiltered(r, pastboard.Packed)
	if err != nil {
		return err
	}
	setShrink(w.Header(), out.shrink)
	w.Header().Set("Cache-Control", httpjson.CacheNone)
	writeNegotiated(w, r, pastboard.Packed.MediaType(), "", out.body, compressIfSmaller(out.body))
	return nil
}

// getUnfilteredBoardPNG answers GET /past/board.png?at_ms=&rect=&shrink= with a picture, such as that of a reported spot.
func (s *Server) getUnfilteredBoardPNG(w http.ResponseWriter, r *http.Request) error {
	out, err := s.readUnfiltered(r, pastboard.PNG)
	if err != nil {
		return err
	}
	setShrink(w.Header(), out.shrink)
	w.Header().Set("Cache-Control", httpjson.CacheNone)
	writeBody(w, r, pastboard.PNG.MediaType(), out.body)
	return nil
}

// readUnfiltered returns the query's view of the board at the query's time. No cache keeps it, so the rectangle may be any.
func (s *Server) readUnfiltered(r *http.Request, format pastboard.Format) (out slowResponse, _ error) {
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
	return s.encodeUnfiltered(r.Context(), int64(atMs), view, format)
}

// encodeUnfiltered returns a view of the board at a time, with the size and the palette of that time.
func (s *Server) encodeUnfiltered(ctx context.Context, atMs int64, view picture.View, format pastboard.Format) (out slowResponse, _ error) {
	settings, err := s.deps.Past.SettingsAt(ctx, atMs)
	if err != nil {
		return out, err
	}
	if view, err = format.ViewWithin(view, &settings); err != nil {
		return out, err
	}
	if max(view.Rect.Width, view.Rect.Height) > spotSideMax {
		if err := s.checkMemory(); err != nil {
			return out, err
		}
	}
	canvas := picture.NewCanvas(view)
	if _, err := s.deps.Past.UnfilteredBoardAt(ctx, atMs, view.Rect, canvas.Add); err != nil {
		return out, err
	}
	body, err := format.Encode(canvas, &settings, s.deps.Board.Epoch())
	return slowResponse{body: body, shrink: view.Shrink}, err
}
