package past

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"time"

	"github.com/placed-board/placed/transport/internal/params"
	"github.com/placed-board/placed/transport/internal/pastboard"
	"github.com/placed-board/placed/transport/internal/picture"
	"github.com/placed-board/placed/transport/internal/respond"
	"github.com/placed-board/placed/transport/internal/slowcache"
	"github.com/placed-board/placed/transport/problem"
)

// Bounds of queries about the past.
const (
	StepMs       = 1000 // times must be whole seconds, for more cache hits
	pastQueueMax = 32   // past boards that may wait for the one being computed; further requests get "busy"
)

// pastSpan is the time range of all placements. It is zero for an unused board.
type pastSpan struct {
	FirstMs int64 `json:"first_ms"` // of the first placement, Unix milliseconds
	LastMs  int64 `json:"last_ms"`  // of the last one
	// Event is the number of the current event. Its page is under /archive while the board is closed.
	Event int `json:"event"`
	// PreviousEvent is the number of the last finished event, until the next one has a placement. Pages show its ending meanwhile.
	// It is 0 if that event is hidden.
	PreviousEvent int `json:"previous_event,omitempty"`
}

// GetBoard answers GET /api/v1/past/{epoch}/board with the packed board and its chunk sequences at a given time.
func (a *API) GetBoard(w http.ResponseWriter, r *http.Request) error {
	return a.servePastBoard(w, r, pastboard.Packed)
}

// GetBoardPNG answers GET /api/v1/past/{epoch}/board.png: the board at a time.
func (a *API) GetBoardPNG(w http.ResponseWriter, r *http.Request) error {
	return a.servePastBoard(w, r, pastboard.PNG)
}

// GetSpan answers GET /api/v1/past/{epoch} with the times of the first and last placements.
func (a *API) GetSpan(w http.ResponseWriter, r *http.Request) error {
	if err := a.checkEpoch(r); err != nil {
		return err
	}
	if _, err := params.Query(r); err != nil {
		return err
	}
	return a.past.Serve(w, r, slowcache.Key{What: "span"}, "application/json", func(ctx context.Context) (slowcache.Response, error) {
		first, last, used, err := a.deps.Source.Span(ctx)
		if err != nil {
			return slowcache.Response{}, err
		}
		finished, err := a.deps.Events.FinishedEvents(ctx)
		if err != nil {
			return slowcache.Response{}, err
		}
		n := len(finished)
		span := pastSpan{FirstMs: first, LastMs: last, Event: n + 1}
		if !used && n > 0 && !finished[n-1].Hidden {
			span.PreviousEvent = n
		}
		body, err := json.Marshal(span)
		return slowcache.Response{Body: body}, err
	})
}

// checkEpoch returns 404 unless the path has this board's epoch.
// The URL includes the epoch because caches keep responses, and another board may replace this one.
func (a *API) checkEpoch(r *http.Request) error {
	if epoch := params.EpochText(a.deps.Epoch()); r.PathValue("epoch") != epoch {
		return problem.New(problem.NotFound, "this is the board of epoch "+epoch)
	}
	return nil
}

// servePastBoard answers with an encoding of the board at the query's time, in the query's view.
func (a *API) servePastBoard(w http.ResponseWriter, r *http.Request, format pastboard.Format) error {
	if err := a.checkEpoch(r); err != nil {
		return err
	}
	query, err := params.Query(r, "at_ms", "rect", "shrink")
	if err != nil {
		return err
	}
	at, ok := params.Int(query["at_ms"])
	if !ok || at < 0 || at%StepMs != 0 || int64(at) > time.Now().UnixMilli() {
		return problem.New(problem.BadRequest, fmt.Sprintf("at_ms is needed: a time in the past in Unix milliseconds, a multiple of %d", StepMs))
	}
	view, err := picture.ParsePublicView(query["rect"], query["shrink"])
	if err != nil {
		return err
	}
	if err := a.checkPublicAt(r, int64(at)); err != nil { // before the cache, which keeps a settled board for ever
		return err
	}
	rule, err := a.ruleVersion(r)
	if err != nil {
		return err
	}
	if err := a.deps.Clients.TakeCost(r, slowcache.Cost); err != nil {
		return err
	}
	key := pastboard.Key{AtMs: int64(at), View: view, Format: format}
	unpack := format.Gzipped() && !respond.AcceptsGzip(r)
	if info, ok := a.pastBoards.Find(key, rule); ok && !unpack {
		if writePast(w, r, format, info, func() (io.ReadCloser, error) { return a.pastBoards.Open(key, info) }) == nil {
			return nil
		}
	}
	entry, err := a.past.Await(r, slowcache.Key{What: string(format), At: key.AtMs, View: view, Rule: rule, Unpacked: unpack}, a.drawPast(key, unpack))
	if err != nil {
		return err
	}
	info := pastboard.Info{Hash: entry.Hash, Bytes: int64(len(entry.Body)), Shrink: entry.Shrink, Settled: entry.Settled}
	return writePast(w, r, format, info, func() (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(entry.Body)), nil })
}

// drawPast returns the computation of a past board.
func (a *API) drawPast(key pastboard.Key, unpack bool) slowcache.ComputeFunc {
	return func(ctx context.Context) (slowcache.Response, error) {
		if err := slowcache.CheckMemory(a.deps.Memory); err != nil {
			return slowcache.Response{}, err
		}
		drawn, err := a.pastBoards.Draw(ctx, key)
		if errors.Is(err, pastboard.ErrChanging) {
			return slowcache.Response{}, slowcache.ErrBusy
		}
		if err == nil && unpack {
			drawn.Body, err = a.pastBoards.Unpack(drawn.Body)
		}
		return slowcache.Response{Body: drawn.Body, Settled: drawn.Settled, Shrink: drawn.Shrink, Hash: drawn.Hash, Encoded: true}, err
	}
}

// writePast answers with a past board, or with 304 if the client has it. open returns the body, gzipped if the format and the client allow that.
// If open fails, writePast has written nothing.
func writePast(w http.ResponseWriter, r *http.Request, format pastboard.Format, info pastboard.Info, open func() (io.ReadCloser, error)) error {
	gzipped := format.Gzipped() && respond.AcceptsGzip(r)
	etag := fmt.Sprintf(`"%016x"`, info.Hash)
	if gzipped {
		etag = fmt.Sprintf(`"%016x-gzip"`, info.Hash)
	}
	var body io.ReadCloser
	clientHasIt := info.Settled && respond.MatchesETag(r, etag)
	if !clientHasIt {
		var err error
		if body, err = open(); err != nil {
			return err
		}
		defer body.Close()
	}
	h := w.Header()
	h.Set("Cache-Control", respond.CacheSlow)
	respond.SetShrink(h, info.Shrink)
	if format.Gzipped() {
		respond.VaryByEncoding(h)
	}
	if info.Settled {
		h.Set("ETag", etag)
	}
	if clientHasIt {
		w.WriteHeader(http.StatusNotModified)
		return nil
	}
	if gzipped {
		h.Set("Content-Encoding", "gzip")
	}
	h.Set("Content-Type", format.MediaType())
	h.Set("Content-Length", strconv.FormatInt(info.Bytes, 10))
	w.WriteHeader(http.StatusOK)
	if r.Method != http.MethodHead {
		_, _ = io.Copy(w, body) // it fails if the client has left
	}
	return nil
}

// checkPublicAt returns 404 if a time belongs to a hidden event.
func (a *API) checkPublicAt(r *http.Request, atMs int64) error {
	ctx, cancel := context.WithTimeout(r.Context(), a.deps.Timeout)
	defer cancel()
	switch hidden, err := a.deps.Events.HiddenAt(ctx, atMs); {
	case err != nil:
		return problem.Store(err)
	case hidden:
		return problem.New(problem.NotFound, "the event of that time is not public")
	}
	return nil
}

// ruleVersion returns the part of a cache's key that changes with each new job or open area.
func (a *API) ruleVersion(r *http.Request) (int, error) {
	ctx, cancel := context.WithTimeout(r.Context(), a.deps.Timeout)
	defer cancel()
	rule, err := a.deps.Source.RuleVersion(ctx)
	if err != nil {
		return 0, problem.Store(err)
	}
	return rule, nil
}
