package transport

import (
	"net/http"
	"strings"

	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/internal/respond"
)

// privateWriter keeps the responses of a private board out of shared caches, whatever their handlers have allowed.
type privateWriter struct {
	http.ResponseWriter
	// isPage says that a browser will show the response. Its Back button would show a stored copy without asking.
	isPage bool
	marked bool
}

// markPrivate replaces Cache-Control just before the header is sent. Only the first call has an effect.
func (w *privateWriter) markPrivate() {
	if w.marked {
		return
	}
	w.marked = true
	cacheControl := respond.CacheRevalidate // the browser asks before each use, so signing out takes effect at once
	if w.isPage || strings.Contains(w.Header().Get("Cache-Control"), "no-store") {
		cacheControl = httpjson.CacheNone
	}
	w.Header().Set("Cache-Control", cacheControl)
}

func (w *privateWriter) WriteHeader(status int) {
	w.markPrivate()
	w.ResponseWriter.WriteHeader(status)
}

func (w *privateWriter) Write(p []byte) (int, error) {
	w.markPrivate()
	return w.ResponseWriter.Write(p)
}

// Unwrap is for http.ResponseController.
func (w *privateWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }
