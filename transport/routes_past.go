package transport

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

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/internal/pastboard"
	"github.com/placed-board/placed/transport/internal/picture"
	"github.com/placed-board/placed/transport/problem"
)

// Bounds of queries about the past.
const (
	pastStepMs   = 1000 // times must be whole seconds, for more cache hits
	pastCost     = 20   // requests that an answer counts as, for the limit of an address
	pastQueueMax = 32   // past boards that may wait for the one being computed; further requests get "busy"
)

// cacheSlow is the Cache-Control header of past boards, heat maps and previews. Together with pastTTL, it lets a rollback reach visitors
// within ten seconds.
const cacheSlow = "public, max-age=4"

// Past answers questions about the board's past. Its methods may take minutes.
type Past interface {
	// Span returns the times of the first and the last placement in Unix milliseconds; ok is false when there are none.
	Span(ctx context.Context) (firstMs, lastMs int64, ok bool, err error)
	// FilmTimes returns up to limit ascending times that divide a period into parts with about as many public placements.
	FilmTimes(ctx context.Context, fromMs, toMs int64, limit int) ([]int64, error)
	// Heat counts users' public placements between two times, in squares of shrink by shrink tiles of an area.
	Heat(ctx context.Context, fromMs, toMs int64, area board.Rect, shrink int) (*board.Heat, error)
	pastboard.Source
	pastboard.Folder
	UnfilteredPast
}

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

// getPastBoard answers GET /api/v1/past/{epoch}/board with the packed board and its chunk sequences at a given time.
func (s *Server) getPastBoard(w http.ResponseWriter, r *http.Request) error {
	return s.servePastBoard(w, r, pastboard.Packed)
}

// getPastBoardPNG answers GET /api/v1/past/{epoch}/board.png: the board at a time.
func (s *Server) getPastBoardPNG(w http.ResponseWriter, r *http.Request) error {
	return s.servePastBoard(w, r, pastboard.PNG)
}

// getPast answers GET /api/v1/past/{epoch} with the times of the first and last placements.
func (s *Server) getPast(w http.ResponseWriter, r *http.Request) error {
	if err := s.checkEpoch(r); err != nil {
		return err
	}
	if _, err := readQuery(r); err != nil {
		return err
	}
	return s.serveSlow(w, r, &s.past, slowKey{what: "span"}, "application/json", func(ctx context.Context) (slowResponse, error) {
		first, last, used, err := s.deps.Past.Span(ctx)
		if err != nil {
			return slowResponse{}, err
		}
		finished, err := s.deps.Archive.FinishedEvents(ctx)
		if err != nil {
			return slowResponse{}, err
		}
		n := len(finished)
		span := pastSpan{FirstMs: first, LastMs: last, Event: n + 1}
		if !used && n > 0 && !finished[n-1].Hidden {
			span.PreviousEvent = n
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
func (s *Server) servePastBoard(w http.ResponseWriter, r *http.Request, format pastboard.Format) error {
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
	rule, err := s.ruleVersion(r)
	if err != nil {
		return err
	}
	if err := s.clients.TakeCost(r, pastCost); err != nil {
		return err
	}
	key := pastboard.Key{AtMs: int64(at), View: view, Format: format}
	unpack := format.Gzipped() && !acceptsGzip(r)
	if info, ok := s.pastBoards.Find(key, rule); ok && !unpack {
		if writePast(w, r, format, info, func() (io.ReadCloser, error) { return s.pastBoards.Open(key, info) }) == nil {
			return nil
		}
	}
	entry, err := s.awaitSlow(r, &s.past, slowKey{what: string(format), at: key.AtMs, view: view, rule: rule, unpacked: unpack}, s.drawPast(key, unpack))
	if err != nil {
		return err
	}
	info := pastboard.Info{Hash: entry.hash, Bytes: int64(len(entry.body)), Shrink: entry.shrink, Settled: entry.settled}
	return writePast(w, r, format, info, func() (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(entry.body)), nil })
}

// drawPast returns the computation of a past board.
func (s *Server) drawPast(key pastboard.Key, unpack bool) computeFunc {
	return func(ctx context.Context) (slowResponse, error) {
		if err := s.checkMemory(); err != nil {
			return slowResponse{}, err
		}
		drawn, err := s.pastBoards.Draw(ctx, key)
		if errors.Is(err, pastboard.ErrChanging) {
			return slowResponse{}, errSlowBusy
		}
		if err == nil && unpack {
			drawn.Body, err = s.pastBoards.Unpack(drawn.Body)
		}
		return slowResponse{body: drawn.Body, settled: drawn.Settled, shrink: drawn.Shrink, hash: drawn.Hash, encoded: true}, err
	}
}

// writePast answers with a past board, or with 304 if the client has it. open returns the body, gzipped if the format and the client allow that.
// If open fails, writePast has written nothing.
func writePast(w http.ResponseWriter, r *http.Request, format pastboard.Format, info pastboard.Info, open func() (io.ReadCloser, error)) error {
	gzipped := format.Gzipped() && acceptsGzip(r)
	etag := fmt.Sprintf(`"%016x"`, info.Hash)
	if gzipped {
		etag = fmt.Sprintf(`"%016x-gzip"`, info.Hash)
	}
	var body io.ReadCloser
	clientHasIt := info.Settled && matchesETag(r, etag)
	if !clientHasIt {
		var err error
		if body, err = open(); err != nil {
			return err
		}
		defer body.Close()
	}
	h := w.Header()
	h.Set("Cache-Control", cacheSlow)
	setShrink(h, info.Shrink)
	if format.Gzipped() {
		varyByEncoding(h)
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

// ruleVersion returns the part of a cache's key that changes with each new job or open area.
func (s *Server) ruleVersion(r *http.Request) (int, error) {
	ctx, cancel := s.readContext(r)
	defer cancel()
	rule, err := s.deps.Past.RuleVersion(ctx)
	if err != nil {
		return 0, problem.Store(err)
	}
	return rule, nil
}
