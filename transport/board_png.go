package transport

import (
	"context"
	"errors"
	"net/http"
	"strconv"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/internal/picture"
	"github.com/placed-board/placed/transport/problem"
)

// Bounds of the overview.
const (
	overviewPixelsMax = 1_600_000       // of the picture
	overviewEvery     = 5 * time.Second // minimum time between renderings; longer if they are slow
)

// pictureQueueMax is how many pictures of areas may wait while one is drawn. Further ones get "busy".
const pictureQueueMax = 8

// headerShrink has the side of a pixel in tiles, if the response is scaled down.
const headerShrink = "Placed-Shrink"

// getBoardPNG answers GET /api/v1/board.png?rect=&shrink=. It ignores other parameters, which old programs add to bypass caches.
func (s *Server) getBoardPNG(w http.ResponseWriter, r *http.Request) error {
	query := r.URL.Query()
	if len(query["rect"]) > 1 || len(query["shrink"]) > 1 {
		return problem.New(problem.BadRequest, "send rect and shrink at most once each")
	}
	view, err := picture.ParsePublicView(query.Get("rect"), query.Get("shrink"))
	if err != nil {
		return err
	}
	settings := s.deps.Board.Settings().Settings
	if view, err = view.Within(settings.Bounds()); err != nil {
		return err
	}
	if view == wholeBoard(&settings, picture.PixelsMax) {
		return s.serveWholeBoard(w, r, &s.board.png, "png", s.cfg.RenderEvery, picture.PixelsMax)
	}
	return s.serveSlow(w, r, &s.pictures, slowKey{view: view}, "image/png", func(ctx context.Context) (slowResponse, error) {
		png, err := s.drawBoard(ctx, view, settings.Palette)
		return slowResponse{body: png, shrink: view.Shrink}, err
	})
}

// getOverview answers GET /api/v1/overview.png: a small picture of the whole board, for pages that follow only the chunks in view.
func (s *Server) getOverview(w http.ResponseWriter, r *http.Request) error {
	return s.serveWholeBoard(w, r, &s.board.overview, "overview", overviewEvery, overviewPixelsMax)
}

// wholeBoard returns the most detailed view of the whole board that has at most the given number of pixels.
func wholeBoard(settings *board.Settings, pixelsMax int) picture.View {
	return picture.View{Rect: settings.Bounds(), Shrink: picture.ShrinkFor(settings.Bounds(), pixelsMax)}
}

// serveWholeBoard answers with a picture that many clients ask for. While it is drawn again, they get the previous one.
func (s *Server) serveWholeBoard(w http.ResponseWriter, r *http.Request, cache *renderCache, name string, every time.Duration, pixelsMax int) error {
	settings := s.deps.Board.Settings().Settings
	out, cached, err := cache.get(s, s.deps.Board.FrameNumber(), settings.Version, every, name, func(etag string) (*rendition, error) {
		view := wholeBoard(&settings, pixelsMax)
		png, err := s.drawBoard(context.WithoutCancel(r.Context()), view, settings.Palette)
		out := newRendition(png, etag, "image/png")
		out.shrink = view.Shrink
		return out, err
	})
	if errors.Is(err, errNotLoaded) {
		s.metrics.boardAnswers[boardNotLoaded].Inc()
		return problem.Refusal(board.CodeLoading, 0)
	}
	if err != nil {
		return problem.Bug(err)
	}
	setShrink(w.Header(), out.shrink)
	s.serveRendition(w, r, out, cached, nil)
	return nil
}

// drawBoard returns a view of the live board as a PNG.
func (s *Server) drawBoard(ctx context.Context, view picture.View, palette []board.PaletteEntry) ([]byte, error) {
	canvas := picture.NewCanvas(view)
	if !s.deps.Board.Loaded() || s.deps.Board.EachChunk(ctx, view.Rect, canvas.Add) != nil {
		return nil, errNotLoaded
	}
	return canvas.PNG(palette)
}

func setShrink(h http.Header, shrink int) {
	if shrink > 1 {
		h.Set(headerShrink, strconv.Itoa(shrink))
	}
}
