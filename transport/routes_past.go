package transport

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"image"
	"image/color"
	"math/bits"
	"net/http"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/internal/picture"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/wire"
)

// Bounds of queries about the past.
const (
	pastStepMs     = 1000 // times must be whole seconds, for more cache hits
	pastCost       = 20   // requests that an answer counts as, for the limit of an address
	pastQueueMax   = 32   // past boards that may wait for the one being computed; further requests get "busy"
	heatMinutesMax = 24 * 60
	heatLevels     = 16 // shades of a heat map
)

// cacheSlow is the Cache-Control header of past boards, heat maps and previews. Together with pastTTL, it lets a rollback reach visitors
// within ten seconds.
const cacheSlow = "public, max-age=4"

// Past answers questions about the board's past. Its methods may take minutes.
type Past interface {
	// Span returns the times of the first and the last placement in Unix milliseconds; ok is false when there are none.
	Span(ctx context.Context) (firstMs, lastMs int64, ok bool, err error)
	// SettingsAt returns the settings that were active at a time in Unix milliseconds.
	SettingsAt(ctx context.Context, atMs int64) (board.Settings, error)
	// BoardAt visits the painted chunks of the public board at a time, in an area and maybe around it. settled reports that they are final.
	BoardAt(ctx context.Context, atMs int64, area board.Rect, visit func(board.PastChunk)) (settled bool, err error)
	// FilmTimes returns up to limit ascending times that divide a period into parts with about as many public placements.
	FilmTimes(ctx context.Context, fromMs, toMs int64, limit int) ([]int64, error)
	// Heat counts users' public placements between two times, in squares of shrink by shrink tiles of an area.
	Heat(ctx context.Context, fromMs, toMs int64, area board.Rect, shrink int) (*board.Heat, error)
	// RuleVersion returns a number that changes whenever a job may have changed what is public. It is quick.
	RuleVersion(ctx context.Context) (int, error)
	UnfilteredPast
}

// pastSpan is the time range of all placements. It is zero for an unused board.
type pastSpan struct {
	FirstMs int64 `json:"first_ms"` // of the first placement, Unix milliseconds
	LastMs  int64 `json:"last_ms"`  // of the last one
	// PreviousEvent is the number of the last finished event, until the next one has a placement. Pages show its ending meanwhile.
	// It is 0 if that event is hidden.
	PreviousEvent int `json:"previous_event,omitempty"`
}

// pastFormat is an encoding of a past board.
type pastFormat struct {
	name, mediaType string
	shrink          int // for a request that sets none
	encode          func(c *picture.Canvas, settings *board.Settings, epoch uint64) ([]byte, error)
}

var (
	// Programs take the coordinates in a body for those of the board, so it is scaled down only on request.
	pastBody = pastFormat{"board", wire.BoardType, 1, packPast}
	pastPNG  = pastFormat{"board.png", "image/png", 0, func(c *picture.Canvas, s *board.Settings, _ uint64) ([]byte, error) { return c.PNG(s.Palette) }}
)

// packPast encodes the scaled-down board as a wire.BoardBody. Its Tick and Incarnation are zero, because no frames follow a past board.
func packPast(c *picture.Canvas, settings *board.Settings, epoch uint64) ([]byte, error) {
	size := picture.View{Rect: settings.Bounds(), Shrink: c.Shrink}.Pixels()
	body := wire.BoardBody{Epoch: epoch, Width: size.Dx(), Height: size.Dy(), ColourWidth: settings.ColourWidth()}
	body.Chunks = make([]wire.BodyChunk, 0, len(c.Chunks()))
	for id, chunk := range c.Chunks() {
		body.Chunks = append(body.Chunks, wire.BodyChunk{Chunk: id, Sequence: chunk.Sequence, Image: chunk.Tiles.AppendImage(nil, body.ColourWidth)})
	}
	return wire.AppendBoard(make([]byte, 0, wire.BoardBytes(len(body.Chunks), body.ColourWidth)), &body), nil
}

// pastReader is Past.BoardAt or Past.UnfilteredBoardAt.
type pastReader func(ctx context.Context, atMs int64, area board.Rect, visit func(board.PastChunk)) (settled bool, err error)

// encodePast returns a view of the board at a time, with the size and the palette of that time.
func (s *Server) encodePast(ctx context.Context, read pastReader, atMs int64, view picture.View, format pastFormat) (out slowResponse, _ error) {
	if err := s.checkSpareCapacity(); err != nil {
		return out, err
	}
	settings, err := s.deps.Past.SettingsAt(ctx, atMs)
	if err != nil {
		return out, err
	}
	view.Shrink = cmp.Or(view.Shrink, format.shrink)
	if view, err = view.Within(settings.Bounds()); err != nil {
		return out, err
	}
	canvas := picture.NewCanvas(view)
	settled, err := read(ctx, atMs, view.Rect, canvas.Add)
	if err != nil {
		return out, err
	}
	body, err := format.encode(canvas, &settings, s.deps.Board.Epoch())
	return slowResponse{body, settled, view.Shrink}, err
}

// getPastBoard answers GET /api/v1/past/{epoch}/board with the packed board and its chunk sequences at a given time.
func (s *Server) getPastBoard(w http.ResponseWriter, r *http.Request) error {
	return s.servePastBoard(w, r, pastBody)
}

// getPastBoardPNG answers GET /api/v1/past/{epoch}/board.png: the board at a time.
func (s *Server) getPastBoardPNG(w http.ResponseWriter, r *http.Request) error {
	return s.servePastBoard(w, r, pastPNG)
}

// getPast answers GET /api/v1/past/{epoch} with the times of the first and last placements.
func (s *Server) getPast(w http.ResponseWriter, r *http.Request) error {
	if err := s.checkEpoch(r); err != nil {
		return err
	}
	if _, err := readQuery(r); err != nil {
		return err
	}
	return s.serveSlow(w, r, &s.past, slowKey{what: "span"}, "", "application/json", func(ctx context.Context) (slowResponse, error) {
		first, last, used, err := s.deps.Past.Span(ctx)
		if err != nil {
			return slowResponse{}, err
		}
		span := pastSpan{FirstMs: first, LastMs: last}
		if !used {
			finished, err := s.deps.Archive.FinishedEvents(ctx)
			if err != nil {
				return slowResponse{}, err
			}
			if n := len(finished); n > 0 && !finished[n-1].Hidden {
				span.PreviousEvent = n
			}
		}
		body, err := json.Marshal(span)
		return slowResponse{body: body}, err
	})
}

// checkEpoch returns 404 unless the path has this board's epoch.
// The URL includes the epoch because caches keep responses, and another board may replace this one.
func (s *Server) checkEpoch(r *http.Request) error {
	if epoch := epochText(s.deps.Board.Epoch()); r.PathValue("epoch") != epoch {
		return problem.New(problem.NotFound, "this is the board of epoch "+epoch)
	}
	return nil
}

// servePastBoard answers with an encoding of the board at the query's time, in the query's view.
func (s *Server) servePastBoard(w http.ResponseWriter, r *http.Request, format pastFormat) error {
	if err := s.checkEpoch(r); err != nil {
		return err
	}
	query, err := readQuery(r, "at_ms", "rect", "shrink")
	if err != nil {
		return err
	}
	at, ok := parseCanonicalInt(query["at_ms"])
	if !ok || at < 0 || at%pastStepMs != 0 || int64(at) > time.Now().UnixMilli() {
		return problem.New(problem.BadRequest, fmt.Sprintf("at_ms is needed: a time in the past in Unix milliseconds, a multiple of %d", pastStepMs))
	}
	view, err := picture.ParsePublicView(query["rect"], query["shrink"])
	if err != nil {
		return err
	}
	if err := s.checkPublicAt(r, int64(at)); err != nil { // before the cache, which keeps a settled board for ever
		return err
	}
	key, err := s.pastKey(r, format.name, at, view)
	if err != nil {
		return err
	}
	etag := fmt.Sprintf("%s-%s-%d-%d", r.PathValue("epoch"), format.name, at, key.rule) // it need not differ between views, as their URLs do
	return s.serveSlow(w, r, &s.past, key, etag, format.mediaType, func(ctx context.Context) (slowResponse, error) {
		return s.encodePast(ctx, s.deps.Past.BoardAt, int64(at), view, format)
	})
}

// checkPublicAt returns 404 if a time belongs to a hidden event.
func (s *Server) checkPublicAt(r *http.Request, atMs int64) error {
	ctx, cancel := s.readContext(r)
	defer cancel()
	switch hidden, err := s.deps.Archive.HiddenAt(ctx, atMs); {
	case err != nil:
		return problem.Store(err)
	case hidden:
		return problem.New(problem.NotFound, "the event of that time is not public")
	}
	return nil
}

// pastKey returns the cache key of a response that depends on rollbacks. The key changes with each new job.
func (s *Server) pastKey(r *http.Request, what string, at int, view picture.View) (slowKey, error) {
	ctx, cancel := s.readContext(r)
	defer cancel()
	rule, err := s.deps.Past.RuleVersion(ctx)
	if err != nil {
		return slowKey{}, problem.Store(err)
	}
	return slowKey{what: what, at: int64(at), view: view, rule: rule}, nil
}

// getHeat answers GET /api/v1/heat.png with a heat map of recent placements.
// Busier pixels are brighter, and untouched ones are transparent.
func (s *Server) getHeat(w http.ResponseWriter, r *http.Request) error {
	query, err := readQuery(r, "minutes", "rect", "shrink")
	if err != nil {
		return err
	}
	minutes, ok := 60, true
	if text, given := query["minutes"]; given {
		minutes, ok = parseCanonicalInt(text)
	}
	if !ok || minutes < 1 || minutes > heatMinutesMax {
		return problem.New(problem.BadRequest, fmt.Sprintf("minutes is a whole number from 1 to %d", heatMinutesMax))
	}
	view, err := picture.ParsePublicView(query["rect"], query["shrink"])
	if err != nil {
		return err
	}
	settings := s.deps.Board.Settings()
	if view, err = view.Within(settings.Bounds()); err != nil {
		return err
	}
	key, err := s.pastKey(r, "heat", minutes, view)
	if err != nil {
		return err
	}
	toMs := time.Now().UnixMilli()
	return s.serveSlow(w, r, &s.heat, key, "", "image/png", func(ctx context.Context) (slowResponse, error) {
		if err := s.checkSpareCapacity(); err != nil {
			return slowResponse{}, err
		}
		heat, err := s.deps.Past.Heat(ctx, toMs-int64(minutes)*60_000, toMs, view.Rect, view.Shrink)
		if err != nil {
			return slowResponse{}, err
		}
		png, err := drawHeat(heat)
		return slowResponse{body: png, shrink: view.Shrink}, err
	})
}

// drawHeat draws counts on a log2 scale: transparent, then dark red through yellow to white.
func drawHeat(h *board.Heat) ([]byte, error) {
	palette := color.Palette{color.NRGBA{}}
	for level := 1; level < heatLevels; level++ {
		ramp := func(from int) uint8 { return uint8(max(0, min(255, (level-from)*255/5))) }
		palette = append(palette, color.NRGBA{R: max(ramp(0), 64), G: ramp(4), B: ramp(9), A: 0xff})
	}
	img := image.NewPaletted(image.Rect(0, 0, h.Width, h.Height), palette)
	for i, n := range h.Counts {
		img.Pix[i] = uint8(min(bits.Len32(n), heatLevels-1))
	}
	return picture.Encode(img)
}

// serveSlow serves a cached response or computes it. etag has no quotes, and is used only for settled responses.
func (s *Server) serveSlow(w http.ResponseWriter, r *http.Request, cache *slowCache, key slowKey, etag, mediaType string, compute computeFunc) error {
	if err := s.clients.TakeCost(r, pastCost); err != nil {
		return err
	}
	ctx, cancel := s.readContext(r)
	defer cancel()
	entry, err := cache.get(ctx, key, compute)
	timedOut := err != nil && ctx.Err() != nil && r.Context().Err() == nil
	switch {
	case errors.Is(err, errSlowBusy), timedOut:
		return problem.Refusal(board.CodeBusy, pastRetryMs)
	case errors.Is(err, errNotLoaded):
		return problem.Refusal(board.CodeLoading, 0)
	case err != nil:
		return problem.From(err)
	}
	if !entry.settled {
		etag = ""
	}
	setShrink(w.Header(), entry.shrink)
	w.Header().Set("Cache-Control", cacheSlow)
	writeNegotiated(w, r, mediaType, etag, entry.body, entry.gzip)
	return nil
}
