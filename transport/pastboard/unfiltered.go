package pastboard

import (
	"context"
	"net/http"
	"time"

	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/internal/params"
	"github.com/placed-board/placed/transport/internal/pastcache"
	"github.com/placed-board/placed/transport/internal/picture"
	"github.com/placed-board/placed/transport/internal/respond"
	"github.com/placed-board/placed/transport/internal/slowcache"
	"github.com/placed-board/placed/transport/problem"
)

// An unfiltered board shows the staff what really happened, including what was rolled back.

// UnfilteredTimeout bounds a request for an unfiltered board at the desk.
const UnfilteredTimeout = 30 * time.Second

// smallAreaSideMax is the longest side, in tiles, of an area that the staff still gets while memory is short.
// Its picture takes less than 200 KiB. Larger areas get "busy" then.
const smallAreaSideMax = 256

// GetUnfilteredBoard answers GET /past/board?at_ms=&rect=&shrink= with the packed board.
func (a *API) GetUnfilteredBoard(w http.ResponseWriter, r *http.Request) error {
	return a.serveUnfiltered(w, r, pastcache.Packed)
}

// GetUnfilteredBoardPNG answers GET /past/board.png?at_ms=&rect=&shrink= with a picture, such as that of a report.
func (a *API) GetUnfilteredBoardPNG(w http.ResponseWriter, r *http.Request) error {
	return a.serveUnfiltered(w, r, pastcache.PNG)
}

// serveUnfiltered answers with an unfiltered board. No cache keeps it, so the time and the rectangle need no grid.
func (a *API) serveUnfiltered(w http.ResponseWriter, r *http.Request, format pastcache.Format) error {
	query, err := params.Query(r, "at_ms", "rect", "shrink")
	if err != nil {
		return err
	}
	atMs, ok := params.Int(query["at_ms"])
	if !ok || atMs < 0 {
		return problem.New(problem.BadRequest, "at_ms is needed: a time in Unix milliseconds")
	}
	view, err := picture.ParseView(query["rect"], query["shrink"])
	if err != nil {
		return err
	}
	key := pastcache.Key{AtMs: int64(atMs), View: view, Format: format}
	body, shrink, err := a.drawUnfiltered(r.Context(), key)
	if err != nil {
		return err
	}
	content := respond.Content{MediaType: format.MediaType(), Body: body}
	if format == pastcache.Packed {
		content.Gzipped = respond.CompressIfSmaller(body)
	}
	respond.SetShrink(w.Header(), shrink)
	w.Header().Set("Cache-Control", httpjson.CacheNone)
	respond.Write(w, r, content)
	return nil
}

// drawUnfiltered encodes a board with the size and the palette of its time. It also returns how far it is scaled down.
func (a *API) drawUnfiltered(ctx context.Context, key pastcache.Key) (body []byte, shrink int, err error) {
	settings, err := a.deps.Source.SettingsAt(ctx, key.AtMs)
	if err != nil {
		return nil, 0, err
	}
	view, err := key.Format.ViewWithin(key.View, &settings)
	if err != nil {
		return nil, 0, err
	}
	if max(view.Rect.Width, view.Rect.Height) > smallAreaSideMax {
		if err := slowcache.CheckMemory(a.deps.Memory); err != nil {
			return nil, 0, err
		}
	}
	canvas := picture.NewCanvas(view)
	if _, err := a.deps.Source.UnfilteredBoardAt(ctx, key.AtMs, view.Rect, canvas.Add); err != nil {
		return nil, 0, err
	}
	body, err = key.Format.Encode(canvas, &settings, a.deps.Epoch())
	return body, view.Shrink, err
}
