package pastboard

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"time"

	"github.com/placed-board/placed/transport/internal/params"
	"github.com/placed-board/placed/transport/internal/pastcache"
	"github.com/placed-board/placed/transport/internal/picture"
	"github.com/placed-board/placed/transport/internal/respond"
	"github.com/placed-board/placed/transport/internal/slowcache"
	"github.com/placed-board/placed/transport/problem"
)

// StepMs is the time between two public past boards: at_ms must be a multiple of it. That gives caches more hits.
const StepMs = 1000

// GetBoard answers GET /api/v1/past/{epoch}/board?at_ms=&rect=&shrink= with the packed board at a time.
func (a *API) GetBoard(w http.ResponseWriter, r *http.Request) error {
	return a.serveBoard(w, r, pastcache.Packed)
}

// GetBoardPNG answers GET /api/v1/past/{epoch}/board.png?at_ms=&rect=&shrink= with a picture of the board at a time.
func (a *API) GetBoardPNG(w http.ResponseWriter, r *http.Request) error {
	return a.serveBoard(w, r, pastcache.PNG)
}

// serveBoard answers with a public past board: from its file if that is current, or else newly drawn.
func (a *API) serveBoard(w http.ResponseWriter, r *http.Request, format pastcache.Format) error {
	if err := a.checkEpoch(r); err != nil {
		return err
	}
	key, err := readBoardKey(r, format)
	if err != nil {
		return err
	}
	if err := a.checkPublicAt(r, key.AtMs); err != nil { // before the caches, which keep a settled board for ever
		return err
	}
	rule, err := a.ruleVersion(r)
	if err != nil {
		return err
	}

	gunzip := format.Gzipped() && !respond.AcceptsGzip(r)
	info, isStored := a.stored.Find(key, rule)
	if isStored && !gunzip {
		openFile := func() (io.ReadCloser, error) { return a.stored.Open(key, info) }
		if err := writeBoard(w, r, format, info, openFile); err == nil {
			return nil
		}
		// The file cannot be opened. Drawing the board replaces it.
	}
	return a.drawAndServe(w, r, boardKey{board: key, rule: rule, gunzip: gunzip})
}

// readBoardKey returns the board that the request's query asks for.
func readBoardKey(r *http.Request, format pastcache.Format) (pastcache.Key, error) {
	query, err := params.Query(r, "at_ms", "rect", "shrink")
	if err != nil {
		return pastcache.Key{}, err
	}
	number, ok := params.Int(query["at_ms"])
	atMs := int64(number)
	if !ok || atMs < 0 || atMs%StepMs != 0 || atMs > time.Now().UnixMilli() {
		detail := fmt.Sprintf("at_ms is needed: a time in the past in Unix milliseconds, a multiple of %d", StepMs)
		return pastcache.Key{}, problem.New(problem.BadRequest, detail)
	}
	view, err := picture.ParsePublicView(query["rect"], query["shrink"])
	if err != nil {
		return pastcache.Key{}, err
	}
	return pastcache.Key{AtMs: atMs, View: view, Format: format}, nil
}

// checkPublicAt returns 404 if a time belongs to a hidden event.
func (a *API) checkPublicAt(r *http.Request, atMs int64) error {
	ctx, cancel := context.WithTimeout(r.Context(), a.deps.Timeout)
	defer cancel()
	hidden, err := a.deps.Events.HiddenAt(ctx, atMs)
	if err != nil {
		return problem.Store(err)
	}
	if hidden {
		return problem.New(problem.NotFound, "the event of that time is not public")
	}
	return nil
}

// drawAndServe waits in the queue until a board is drawn, and answers with it.
func (a *API) drawAndServe(w http.ResponseWriter, r *http.Request, key boardKey) error {
	drawn, err := a.boards.Await(r, key, func(ctx context.Context) (slowcache.Response, error) {
		return a.draw(ctx, key)
	})
	if err != nil {
		return err
	}
	info := pastcache.Info{
		Hash:    drawn.Hash,
		Bytes:   int64(len(drawn.Body)),
		Shrink:  drawn.Shrink,
		Settled: drawn.Settled,
	}
	openBody := func() (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(drawn.Body)), nil }
	return writeBoard(w, r, key.board.Format, info, openBody)
}

// draw computes the response for a board.
func (a *API) draw(ctx context.Context, key boardKey) (slowcache.Response, error) {
	if err := slowcache.CheckMemory(a.deps.Memory); err != nil {
		return slowcache.Response{}, err
	}
	drawn, err := a.stored.Draw(ctx, key.board)
	if errors.Is(err, pastcache.ErrChanging) {
		return slowcache.Response{}, slowcache.ErrBusy
	}
	if err != nil {
		return slowcache.Response{}, err
	}
	response := slowcache.Response{
		Body:     drawn.Body,
		Settled:  drawn.Settled,
		Shrink:   drawn.Shrink,
		Hash:     drawn.Hash,
		SkipGzip: true,
	}
	if key.gunzip {
		response.Body, err = a.stored.Unpack(drawn.Body)
	}
	return response, err
}

// openFunc opens the body of a past board. It is gzip if both the format and the client allow that.
type openFunc func() (io.ReadCloser, error)

// writeBoard answers with a past board, or with 304 if the client has it. If open fails, it writes nothing.
func writeBoard(
	w http.ResponseWriter, r *http.Request, format pastcache.Format, info pastcache.Info, open openFunc,
) error {
	gzipped := format.Gzipped() && respond.AcceptsGzip(r)
	etag := fmt.Sprintf(`"%016x"`, info.Hash)
	if gzipped {
		etag = fmt.Sprintf(`"%016x-gzip"`, info.Hash)
	}
	h := w.Header()
	if info.Settled && respond.MatchesETag(r, etag) {
		setCacheHeaders(h, format, info, etag)
		w.WriteHeader(http.StatusNotModified)
		return nil
	}

	body, err := open()
	if err != nil {
		return err
	}
	defer body.Close()
	setCacheHeaders(h, format, info, etag)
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

// setCacheHeaders sets the headers that a past board has with status 200 and with 304.
func setCacheHeaders(h http.Header, format pastcache.Format, info pastcache.Info, etag string) {
	h.Set("Cache-Control", respond.CacheSlow)
	respond.SetShrink(h, info.Shrink)
	if format.Gzipped() {
		respond.VaryByEncoding(h)
	}
	if info.Settled {
		h.Set("ETag", etag)
	}
}
