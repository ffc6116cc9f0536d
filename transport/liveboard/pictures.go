package liveboard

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

// Bounds of the overview.
const (
	overviewEvery = 5 * time.Second // minimum time between renderings; longer if they are slow
)

// pictureQueueMax is how many pictures of areas may wait while one is drawn. Further ones get "busy".
const pictureQueueMax = 8

// GetBoardPNG answers GET /api/v1/board.png?rect=&shrink=. It ignores other parameters, which old programs add to bypass caches.
func (a *API) GetBoardPNG(w http.ResponseWriter, r *http.Request) error {
	query := r.URL.Query()
	if len(query["rect"]) > 1 || len(query["shrink"]) > 1 {
		return problem.New(problem.BadRequest, "send rect and shrink at most once each")
	}
	view, err := picture.ParsePublicView(query.Get("rect"), query.Get("shrink"))
	if err != nil {
		return err
	}
	settings := a.deps.Settings().Settings
	if view, err = view.Within(settings.Bounds()); err != nil {
		return err
	}
	if view == picture.WholeBoard(&settings, picture.PixelsMax) {
		return a.serveWholeBoard(w, r, &a.board.png, "png", a.deps.RenderEvery, picture.PixelsMax)
	}
	return a.pictures.Serve(w, r, slowcache.Key{View: view}, "image/png", func(ctx context.Context) (slowcache.Response, error) {
		png, err := a.drawBoard(ctx, view, settings.Palette)
		return slowcache.Response{Body: png, Shrink: view.Shrink}, err
	})
}

// GetOverview answers GET /api/v1/overview.png: a small picture of the whole board, for pages that follow only the chunks in view.
func (a *API) GetOverview(w http.ResponseWriter, r *http.Request) error {
	return a.serveWholeBoard(w, r, &a.board.overview, "overview", overviewEvery, picture.OverviewPixelsMax)
}

// serveWholeBoard answers with a picture that many clients ask for. While it is drawn again, they get the previous one.
func (a *API) serveWholeBoard(w http.ResponseWriter, r *http.Request, cache *renderCache, name string, every time.Duration, pixelsMax int) error {
	settings := a.deps.Settings().Settings
	out, cached, err := cache.get(a, a.deps.Chunks.FrameNumber(), settings.Version, every, name, func(etag string) (*rendition, error) {
		view := picture.WholeBoard(&settings, pixelsMax)
		png, err := a.drawBoard(context.WithoutCancel(r.Context()), view, settings.Palette)
		out := newRendition(png, etag, "image/png")
		out.shrink = view.Shrink
		return out, err
	})
	if errors.Is(err, slowcache.ErrNotLoaded) {
		a.answers[boardNotLoaded].Inc()
		return problem.Refusal(board.CodeLoading, 0)
	}
	if err != nil {
		return problem.Bug(err)
	}
	respond.SetShrink(w.Header(), out.shrink)
	a.serveRendition(w, r, out, cached, nil)
	return nil
}

// drawBoard returns a view of the live board as a PNG.
func (a *API) drawBoard(ctx context.Context, view picture.View, palette []board.PaletteEntry) ([]byte, error) {
	canvas := picture.NewCanvas(view)
	if !a.deps.Chunks.Loaded() || a.deps.Chunks.EachChunk(ctx, view.Rect, canvas.Add) != nil {
		return nil, slowcache.ErrNotLoaded
	}
	return canvas.PNG(palette)
}
