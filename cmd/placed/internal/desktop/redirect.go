package desktop

import (
	"context"
	"crypto/rand"
	"fmt"
	"net"
	"net/http"
	"sync/atomic"
	"time"
)

// redirectTimeout is how long a Redirect waits for the browser, which may be slow to start. Then its URL stops working.
const redirectTimeout = 2 * time.Minute

// Redirect is a URL on this computer that leads to a secret link, once.
//
// All users of a computer can read a browser's command line, so a secret link must not stand there.
// A private file with the link would not do, because sandboxed browsers cannot read it.
type Redirect struct {
	URL string

	link   string
	server *http.Server
	isUsed atomic.Bool
	used   chan struct{} // closed by the first request
}

// NewRedirect starts to serve a Redirect. The caller must close it.
func NewRedirect(link string) (*Redirect, error) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, fmt.Errorf("listen for the browser: %w", err)
	}
	path := "/" + rand.Text()
	r := &Redirect{URL: "http://" + listener.Addr().String() + path, link: link, used: make(chan struct{})}
	mux := http.NewServeMux()
	mux.HandleFunc(path, r.serve)
	r.server = &http.Server{Handler: mux, ReadHeaderTimeout: redirectTimeout}
	go r.server.Serve(listener)
	return r, nil
}

func (r *Redirect) serve(w http.ResponseWriter, request *http.Request) {
	if r.isUsed.Swap(true) {
		http.NotFound(w, request)
		return
	}
	w.Header().Set("Location", r.link)
	w.Header().Set("Content-Length", "0")
	w.WriteHeader(http.StatusSeeOther)
	_ = http.NewResponseController(w).Flush() // the answer must have left before Close
	close(r.used)
}

// Wait returns when the browser has got the link, when ctx ends, or after redirectTimeout.
func (r *Redirect) Wait(ctx context.Context) {
	select {
	case <-r.used:
	case <-ctx.Done():
	case <-time.After(redirectTimeout):
	}
}

// Close makes the URL stop working.
func (r *Redirect) Close() { _ = r.server.Close() }
