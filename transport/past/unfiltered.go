package past

import (
	"context"
	"net/http"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/internal/params"
	"github.com/placed-board/placed/transport/internal/pastboard"
	"github.com/placed-board/placed/transport/internal/picture"
	"github.com/placed-board/placed/transport/internal/respond"
	"github.com/placed-board/placed/transport/internal/slowcache"
	"github.com/placed-board/placed/transport/problem"
)

// UnfilteredTimeout bounds a request for an unfiltered past board at the desk.
const UnfilteredTimeout = 30 * time.Second

// spotSideMax is the longest side, in tiles, of an area that the staff still gets while memory is short.
// Its picture takes less than 200 KiB. Larger areas get "busy" then.
const spotSideMax = 256

// UnfilteredPast shows the staff what really happened.
type UnfilteredPast interface {
	// UnfilteredBoardAt visits the painted chunks of the board at a time, in an area and maybe around it. It includes what was rolled back.
	UnfilteredBoardAt(ctx context.Context, atMs int64, area board.Rect, visit func(board.PastChunk)) (settled bool, err error)
}

// GetUnfilteredBoard answers GET /past/board?at_ms=&rect=&shrink= with the packed board.
func (a *API) GetUnfilteredBoard(w http.ResponseWriter, r *http.Request) error {
	out, err := a.readUnfiltered(r, pastboard.Packed)
	if err != nil {
		return err
	}
	respond.SetShrink(w.Header(), out.Shrink)
	w.Header().Set("Cache-Control", httpjson.CacheNone)
	respond.Negotiated(w, r, pastboard.Packed.MediaType(), "", out.Body, respond.CompressIfSmaller(out.Body))
	return nil
}

// GetUnfilteredBoardPNG answers GET /past/board.png?at_ms=&rect=&shrink= with a picture, such as that of a reported spot.
func (a *API) GetUnfilteredBoardPNG(w http.ResponseWriter, r *http.Request) error {
	out, err := a.readUnfiltered(r, pastboard.PNG)
	if err != nil {
		return err
	}
	respond.SetShrink(w.Header(), out.Shrink)
	w.Header().Set("Cache-Control", httpjson.CacheNone)
	respond.Body(w, r, pastboard.PNG.MediaType(), out.Body)
	return nil
}

// readUnfiltered returns the query's view of the board at the query's time. No cache keeps it, so the rectangle may be any.
func (a *API) readUnfiltered(r *http.Request, format pastboard.Format) (out slowcache.Response, _ error) {
	query, err := params.Query(r, "at_ms", "rect", "shrink")
	if err != nil {
		return out, err
	}
	atMs, ok := params.Int(query["at_ms"])
	if !ok || atMs < 0 {
		return out, problem.New(problem.BadRequest, "at_ms is needed: a time in Unix milliseconds")
	}
	view, err := picture.ParseView(query["rect"], query["shrink"])
	if err != nil {
		return out, err
	}
	return a.encodeUnfiltered(r.Context(), int64(atMs), view, format)
}

// encodeUnfiltered returns a view of the board at a time, with the size and the palette of that time.
func (a *API) encodeUnfiltered(ctx context.Context, atMs int64, view picture.View, format pastboard.Format) (out slowcache.Response, _ error) {
	settings, err := a.deps.Source.SettingsAt(ctx, atMs)
	if err != nil {
		return out, err
	}
	if view, err = format.ViewWithin(view, &settings); err != nil {
		return out, err
	}
	if max(view.Rect.Width, view.Rect.Height) > spotSideMax {
		if err := slowcache.CheckMemory(a.deps.Memory); err != nil {
			return out, err
		}
	}
	canvas := picture.NewCanvas(view)
	if _, err := a.deps.Source.UnfilteredBoardAt(ctx, atMs, view.Rect, canvas.Add); err != nil {
		return out, err
	}
	body, err := format.Encode(canvas, &settings, a.deps.Epoch())
	return slowcache.Response{Body: body, Shrink: view.Shrink}, err
}
