package problem

import (
	"context"
	"encoding/json"
	"errors"
	"log/slog"
	"net/http"
	"strconv"
	"strings"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/counters"
)

// Writer sends problems and counts them by code.
type Writer struct {
	log      *slog.Logger
	refusals map[string]prometheus.Counter
}

// NewWriter returns a Writer and adds its metrics to set.
func NewWriter(log *slog.Logger, set *counters.Set) *Writer {
	return &Writer{
		log:      log,
		refusals: set.Vec("placed_http_refusals_total", "Problems answered over HTTP, by code.", "code", Codes()...),
	}
}

// Count counts a problem that is not sent by Write. It panics if the code is not one of Codes.
func (pw *Writer) Count(code string) { pw.refusals[code].Inc() }

// Write sends a problem and counts it. Problems are never cached.
func (pw *Writer) Write(w http.ResponseWriter, p *Problem) {
	pw.Count(p.Code)
	h := w.Header()
	for _, name := range []string{"ETag", "Vary", "Content-Disposition", "Content-Encoding", "Content-Length", "Last-Modified"} {
		h.Del(name)
	}
	h.Set("Cache-Control", "private, no-store")
	h.Set("Content-Type", "application/problem+json")
	if p.RetryAfterMs > 0 {
		h.Set("Retry-After", strconv.FormatInt((p.RetryAfterMs+999)/1000, 10))
	}
	switch p.Status {
	case http.StatusUnauthorized:
		h.Set("WWW-Authenticate", "Bearer")
	case http.StatusUpgradeRequired:
		NameUpgrade(h)
	}
	w.WriteHeader(p.Status)
	body, _ := json.Marshal(p) // strings and numbers only
	w.Write(append(body, '\n'))
}

// WriteError answers a failed change: it was refused, its outcome is unknown, or the store does not answer.
func (pw *Writer) WriteError(w http.ResponseWriter, r *http.Request, err error) {
	switch {
	case errors.Is(err, board.ErrRefused):
		pw.Write(w, New(Refused, DetailOf(err, board.ErrRefused)))
	case errors.Is(err, board.ErrUnknown):
		pw.Write(w, New(Outcome, DetailOf(err, board.ErrUnknown)))
	default:
		pw.WriteStoreError(w, r, err)
	}
}

// DetailOf returns the text that follows the sentinel error kind in err.
func DetailOf(err, kind error) string {
	_, detail, _ := strings.Cut(err.Error(), kind.Error()+": ")
	return detail
}

// WriteStoreError answers 503 for a request that failed in the store.
func (pw *Writer) WriteStoreError(w http.ResponseWriter, r *http.Request, err error) {
	if r.Context().Err() == nil && !errors.Is(err, context.DeadlineExceeded) {
		pw.log.Warn("a store request failed", "path", r.URL.Path, "err", err)
	}
	p := Refusal(board.CodeStore, 0)
	p.Title = "The board's store does not answer at the moment."
	pw.Write(w, p)
}

// WriteInternal logs a bug and answers 500.
func (pw *Writer) WriteInternal(w http.ResponseWriter, r *http.Request, err error) {
	pw.log.Error("a request failed", "path", r.URL.Path, "err", err)
	pw.Write(w, New(Internal, ""))
}

// NameUpgrade adds the headers that name the required protocol and version (RFC 9110, 15.5.22; RFC 6455, 4.4).
func NameUpgrade(h http.Header) {
	h.Set("Upgrade", "websocket")
	h.Add("Connection", "Upgrade") // Add keeps "close" first, where net/http looks for it
	h.Set("Sec-WebSocket-Version", "13")
}
