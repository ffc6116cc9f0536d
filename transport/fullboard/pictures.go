package fullboard

import (
	"context"
	"errors"
	"net/http"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/internal/picture"
	"github.com/placed-board/placed/transport/internal/respond"
	"github.com/placed-board/placed/transport/internal/slowcache"
	"github.com/placed-board/placed/transport/problem"
)

const (
	// overviewEvery is the minimum time between two renderings of the overview.
	overviewEvery = 5 * time.Second
	// areaQueueMax is how many pictures of areas may wait while one is drawn. Further ones get "busy".
	areaQueueMax = 8
)

// GetBoardPNG answers GET /api/v1/board.png?rect=&shrink=.
// It ignores other parameters, which old programs add to bypass caches.
func (a *API) GetBoardPNG(w http.ResponseWriter, r *http.Request) error {
	query := r.URL.Query()
	if len(query["rect"]) > 1 || len(query["shrink"]) > 1 {
		return problem.New(problem.BadRequest, "send rect and shrink at most once each")
	}
	asked, err := picture.ParsePublicView(query.Get("rect"), query.Get("shrink"))
	if err != nil {
		return err
	}
	settings := a.deps.Settings().Settings
	view, err := asked.Within(settings.Bounds())
	if err != nil {
		return err
	}
	if view == picture.WholeBoard(&settings, picture.PixelsMax) {
		return a.serveWholeBoard(w, r, &a.png, picture.PixelsMax)
	}
	return a.areas.Serve(w, r, view, respond.PNG, func(ctx context.Context) (slowcache.Response, error) {
		png, err := a.draw(ctx, view, settings.Palette)
		return slowcache.Response{Body: png, Shrink: view.Shrink}, err
	})
}

// GetOverview answers GET /api/v1/overview.png. Pages that follow only the chunks in view show it for the rest.
func (a *API) GetOverview(w http.ResponseWriter, r *http.Request) error {
	return a.serveWholeBoard(w, r, &a.overview, picture.OverviewPixelsMax)
}

// GetSmallPicture answers with a picture of the overview's size. On a small board, it is newer than the overview.
func (a *API) GetSmallPicture(w http.ResponseWriter, r *http.Request) error {
	settings := a.deps.Settings()
	if settings.Width*settings.Height > picture.OverviewPixelsMax {
		return a.GetOverview(w, r)
	}
	return a.serveWholeBoard(w, r, &a.png, picture.PixelsMax)
}

// serveWholeBoard answers with a picture of the whole board. Many clients ask for it, so it has a cache of its own.
func (a *API) serveWholeBoard(w http.ResponseWriter, r *http.Request, cache *renderCache, pixelsMax int) error {
	settings := a.deps.Settings().Settings
	render := func(etag string) (*rendition, error) {
		ctx := context.WithoutCancel(r.Context()) // other clients need the picture too
		view := picture.WholeBoard(&settings, pixelsMax)
		png, err := a.draw(ctx, view, settings.Palette)
		if err != nil {
			return nil, err
		}
		out := newRendition(png, etag, respond.PNG)
		out.shrink = view.Shrink
		return out, nil
	}
	current := version{tiles: a.deps.Chunks.FrameNumber(), settings: settings.Version}
	out, result, err := cache.get(current, render)
	if errors.Is(err, slowcache.ErrNotLoaded) {
		return a.refuseAsLoading()
	}
	if err != nil {
		return problem.Bug(err)
	}
	a.serve(w, r, out, result)
	return nil
}

// draw returns a view of the board as a PNG.
func (a *API) draw(ctx context.Context, view picture.View, palette []board.PaletteEntry) ([]byte, error) {
	if !a.deps.Chunks.Loaded() {
		return nil, slowcache.ErrNotLoaded
	}
	canvas := picture.NewCanvas(view)
	if err := a.deps.Chunks.EachChunk(ctx, view.Rect, canvas.Add); err != nil {
		return nil, slowcache.ErrNotLoaded
	}
	return canvas.PNG(palette)
}
