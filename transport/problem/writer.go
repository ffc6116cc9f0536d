package problem

import (
	"context"
	"encoding/json"
	"errors"
	"log/slog"
	"net/http"
	"strconv"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/placed-board/placed/internal/counters"
)

// Writer sends problems and counts them by code.
type Writer struct {
	// Home returns the address to which the page of a problem links, or "" for no link.
	// It may be nil. Set it before the first Write.
	Home func(*http.Request) string
	// CheckStore returns an error during an outage of the store. The node logs that once, and not for each request.
	// It may be nil. Set it before the first Write.
	CheckStore func() error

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

// Write answers with the problem for an error, counts it, and logs its cause.
// Caches may keep only a problem that is marked by ForAll.
// A browser that navigates gets a page, and everybody else gets JSON.
func (pw *Writer) Write(w http.ResponseWriter, r *http.Request, err error) {
	p := From(err)
	if Navigates(r) {
		pw.writePage(w, r, *p)
		return
	}
	pw.WriteHeader(w, r, p, "application/problem+json")
	body, _ := json.Marshal(p) // strings and numbers only
	w.Write(append(body, '\n'))
}

// WriteHeader is like Write, but leaves the body to the caller.
func (pw *Writer) WriteHeader(w http.ResponseWriter, r *http.Request, p *Problem, contentType string) {
	switch {
	case p.Code == Internal:
		pw.log.Error("a request failed", "path", r.URL.Path, "err", p.cause)
	case p.cause != nil && pw.CheckStore != nil && pw.CheckStore() != nil: // part of an outage
	case p.cause != nil && r.Context().Err() == nil && !errors.Is(p.cause, context.DeadlineExceeded):
		pw.log.Warn("a request failed in the store or on the disk", "path", r.URL.Path, "err", p.cause)
	}
	pw.Count(p.Code)
	h := w.Header()
	bodyHeaders := []string{"ETag", "Content-Disposition", "Content-Encoding", "Content-Length", "Last-Modified"}
	for _, name := range bodyHeaders { // the handler may have set them for the body that it meant to send
		h.Del(name)
	}
	if p.forAll {
		h.Set("Cache-Control", "public, max-age=1")
	} else {
		h.Set("Cache-Control", "private, no-store")
		h.Del("Vary")
	}
	h.Set("Content-Type", contentType)
	if p.RetryAfterMs > 0 {
		h.Set("Retry-After", strconv.FormatInt((p.RetryAfterMs+999)/1000, 10))
	}
	switch p.Status {
	case http.StatusUnauthorized:
		h.Add("WWW-Authenticate", "Bearer")
	case http.StatusUpgradeRequired:
		NameUpgrade(h, r)
	}
	w.WriteHeader(p.Status)
}

// NameUpgrade adds the headers that name the required protocol and version (RFC 9110, 15.5.22; RFC 6455, 4.4).
// HTTP/2 forbids them (RFC 9113, 8.2.2).
func NameUpgrade(h http.Header, r *http.Request) {
	if r.ProtoMajor != 1 {
		return
	}
	h.Set("Upgrade", "websocket")
	h.Add("Connection", "Upgrade") // Add keeps "close" first, where net/http looks for it
	h.Set("Sec-WebSocket-Version", "13")
}
