package place2017

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/player"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/transport/auth"
)

// coloursMax is how many colours a board of 2017 has: a tile is four bits.
const coloursMax = 16

// settings returns the board's settings. If the palette is too large for this API, it sends an error and returns false.
func (api *API) settings(w http.ResponseWriter) (*board.Settings, bool) {
	s := api.deps.Board.Settings().Settings
	if len(s.Palette) > coloursMax {
		message := fmt.Sprintf("This board has %d colours; the API of 2017 has %d.", len(s.Palette), coloursMax)
		api.fail(w, reasonColours, http.StatusConflict, 0, message)
		return nil, false
	}
	return &s, true
}

// signedIn returns the user of a request, or sends an error and returns false.
// If needModhash is set, a request without a bearer token needs the modhash.
func (api *API) signedIn(w http.ResponseWriter, r *http.Request, needModhash bool) (*auth.Player, bool) {
	visitor := api.deps.Host.Visitor(r)
	if visitor.User == "" {
		api.failForm(w, errUser)
		return nil, false
	}
	if needModhash && visitor.By != auth.ByBearer { // other sites cannot make a browser send a bearer token
		modhash := r.Header.Get("X-Modhash")
		if modhash == "" {
			modhash = r.Form.Get("uh")
		}
		if !api.validModhash(visitor.User, modhash) {
			api.fail(w, reasonModhash, http.StatusForbidden, 0, forbidden)
			return nil, false
		}
	}
	return visitor, true
}

// postDraw answers POST /api/place/draw.json: x, y, color.
func (api *API) postDraw(w http.ResponseWriter, r *http.Request) {
	settings, ok := api.settings(w)
	if !ok || !api.readForm(w, r) {
		return
	}
	visitor, ok := api.signedIn(w, r, true)
	if !ok {
		return
	}
	at, errs := point(r, settings)
	if _, ok := number(r, "color"); !ok {
		errs = append(errs, errBadColor)
	}
	if len(errs) > 0 {
		api.failForm(w, errs...)
		return
	}
	if api.deps.Host.Draining() {
		api.failCode(w, board.CodeDraining, 0)
		return
	}
	colour := clamped(r, "color", 0, len(settings.Palette)-1, 0)
	ctx, cancel := context.WithTimeout(r.Context(), api.cfg.PlaceTimeout)
	defer cancel()
	request := board.PlaceRequest{User: visitor.User, Nonce: rand.Uint64(), At: at, Colour: board.Colour(colour)}
	outcome := api.place(ctx, request, visitor.BeginPlacement())
	switch outcome.Verdict {
	case board.VerdictAccepted, board.VerdictCharged:
		wait := outcome.WaitMs
		if s := api.deps.Board.Settings(); !s.SavesTurns() {
			wait = max(wait, s.CooldownMs) // the API of 2017 answered with the whole cooldown
		}
		writeJSON(w, http.StatusOK, map[string]float64{"wait_seconds": plainSeconds(wait)})
	case board.VerdictRefused:
		api.failCode(w, outcome.Code, outcome.WaitMs)
	case board.VerdictUnknown:
		const message = "Nobody knows yet what became of your placement."
		api.fail(w, reasonUnknown, http.StatusServiceUnavailable, retryAfter, message)
	}
}

// placementPollEvery is how often a pending placement is polled until it is on the board.
const placementPollEvery = 100 * time.Millisecond

// place submits a placement and waits until the bitmap shows it, as 2017 clients expect.
// If ctx ends while it is pending, the verdict is "charged". That is a success too: the tile will reach the board.
func (api *API) place(ctx context.Context, request board.PlaceRequest, sender player.Sender) board.PlaceOutcome {
	outcome := api.submit(ctx, request, sender)
	if outcome.Verdict == board.VerdictAccepted {
		api.awaitBitmap(ctx, outcome.Chunk, outcome.Sequence)
	}
	return outcome
}

// submit submits a placement, and polls while it is pending.
func (api *API) submit(ctx context.Context, request board.PlaceRequest, sender player.Sender) board.PlaceOutcome {
	outcome := api.deps.Placer.Place(ctx, request, sender)
	for outcome.Verdict == board.VerdictCharged {
		if !worker.Sleep(ctx, placementPollEvery) {
			return outcome
		}
		request.Turn = outcome.Turn
		if later := api.deps.Placer.Place(ctx, request, sender); later.Verdict == board.VerdictAccepted {
			return later
		}
	}
	return outcome
}

// getTime answers GET /api/place/time.json.
func (api *API) getTime(w http.ResponseWriter, r *http.Request) {
	if _, ok := api.settings(w); !ok {
		return
	}
	visitor, ok := api.signedIn(w, r, false)
	if !ok {
		return
	}
	ctx, cancel := api.readContext(r)
	defer cancel()
	status, err := api.deps.Placer.PlayerStatus(ctx, visitor.User, visitor.Facts())
	if err != nil {
		api.failCode(w, board.CodeStore, 0)
		return
	}
	writeJSON(w, http.StatusOK, map[string]seconds{"wait_seconds": secondsOf(status.WaitMs)})
}

// pixel is the answer to GET /api/place/pixel.json for a tile that somebody has placed.
type pixel struct {
	UserName  string       `json:"user_name"`
	Colour    board.Colour `json:"color"`
	X         int          `json:"x"`
	Y         int          `json:"y"`
	Timestamp seconds      `json:"timestamp"` // Unix
}

// getPixel answers GET /api/place/pixel.json?x=&y=.
func (api *API) getPixel(w http.ResponseWriter, r *http.Request) {
	settings, ok := api.settings(w)
	if !ok || !api.readForm(w, r) {
		return
	}
	at, errs := point(r, settings)
	if len(errs) > 0 {
		api.failForm(w, errs...)
		return
	}
	ctx, cancel := api.readContext(r)
	defer cancel()
	details, err := api.deps.Board.Tile(ctx, at)
	if err != nil {
		api.failCode(w, board.CodeStore, 0)
		return
	}
	tile, ok := details.ByPlayer()
	if !ok {
		writeJSON(w, http.StatusOK, bodyOf(nil))
		return
	}
	name, err := api.nameOf(r, tile.User)
	if err != nil {
		api.failCode(w, board.CodeStore, 0)
		return
	}
	answer := pixel{UserName: name, Colour: tile.Colour, X: at.X, Y: at.Y, Timestamp: secondsOf(tile.AtMs)}
	writeJSON(w, http.StatusOK, answer)
}

// rectSideMax is the largest side of a rectangle.
const rectSideMax = 20

// jobPollEvery is how often a running clear job is polled.
const jobPollEvery = 20 * time.Millisecond

// postDrawRect answers POST /api/place/drawrect.json: x, y, width, height. It needs the admin token.
func (api *API) postDrawRect(w http.ResponseWriter, r *http.Request) {
	settings, ok := api.settings(w)
	if !ok || !api.readForm(w, r) {
		return
	}
	by, ok, wait := api.deps.Host.Operator(r)
	switch {
	case ok:
	case wait > 0:
		api.fail(w, reasonGuesses, http.StatusTooManyRequests, wait, forbidden)
		return
	default:
		if api.deps.Host.Visitor(r).User == "" {
			api.failForm(w, errUser)
			return
		}
		api.fail(w, reasonOperator, http.StatusForbidden, 0, forbidden)
		return
	}
	at, errs := point(r, settings)
	if len(errs) > 0 {
		api.failForm(w, errs...)
		return
	}
	rect := board.Rect{
		X: at.X, Y: at.Y,
		Width:  min(clamped(r, "width", 1, rectSideMax, 1), settings.Width-at.X),
		Height: min(clamped(r, "height", 1, rectSideMax, 1), settings.Height-at.Y),
	}
	ctx, cancel := context.WithTimeout(r.Context(), api.cfg.PlaceTimeout)
	defer cancel()
	done, err := api.clear(ctx, rect, by)
	switch {
	case errors.Is(err, board.ErrUnknown):
		const message = "Nobody knows yet whether the rectangle will be cleared."
		api.fail(w, reasonJob, http.StatusServiceUnavailable, retryAfter, message)
	case err != nil:
		api.fail(w, reasonJob, http.StatusServiceUnavailable, retryAfter, "The rectangle was not cleared: "+err.Error())
	case !done:
		writeJSON(w, http.StatusAccepted, bodyOf(nil)) // the job is durable and will finish
	default:
		writeJSON(w, http.StatusOK, bodyOf(nil))
	}
}

// clear clears a rectangle, waits for the job, and has the hub broadcast it as one message.
// If ctx ends first, done is false: the job continues, and its tiles are broadcast as they arrive.
// An error means that the job did not start, or that its outcome is unknown.
func (api *API) clear(ctx context.Context, rect board.Rect, by string) (done bool, err error) {
	api.hub.beginClear(rect)
	defer func() { api.hub.endClear(rect, done) }()
	job, err := api.deps.Clearer.Clear(ctx, rect, by, "drawrect of the API of 2017")
	if err != nil {
		return false, err
	}
	ticker := time.NewTicker(jobPollEvery)
	defer ticker.Stop()
	for !job.Done {
		select {
		case <-ctx.Done():
			return false, nil
		case <-ticker.C:
		}
		jobs, _ := api.deps.Clearer.Jobs(ctx) // errors are retried until ctx ends
		for _, j := range jobs {
			if j.ID == job.ID {
				job = j
			}
		}
	}
	for row := rect.Y / board.ChunkSize; row <= (rect.Y+rect.Height-1)/board.ChunkSize; row++ {
		for col := rect.X / board.ChunkSize; col <= (rect.X+rect.Width-1)/board.ChunkSize; col++ {
			chunk := board.NewChunkID(col, row)
			if sequence, _, _, ok := api.deps.Board.ChunkImage(chunk); ok {
				api.awaitBitmap(ctx, chunk, sequence)
			}
		}
	}
	return true, nil
}
