package transport

import (
	"net/http"
	"slices"
	"strings"

	"github.com/placed-board/placed/transport/page"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/transport/route"
)

// This file answers the requests that never reach a handler.

// refuse sends a problem that the middleware has found. Programs that use the 2017 API get it in that API's format.
func (s *Server) refuse(w http.ResponseWriter, r *http.Request, err error) {
	if s.clients2017.enabled() && strings.HasPrefix(r.URL.Path, prefix2017) && !problem.Navigates(r) {
		s.clients2017.writeError(w, err)
		return
	}
	s.problems.Write(w, r, err)
}

// refuseCaller answers somebody who may not call a route.
// A browser that opens a page of a private board goes to the index, where its user can sign in.
func (s *Server) refuseCaller(w http.ResponseWriter, r *http.Request, err error) {
	isRequested := func(candidate route.Route) bool { return candidate.Pattern() == r.Pattern }
	switch {
	case page.OpensPage(r) && problem.From(err).Status == http.StatusUnauthorized:
		s.page.RedirectToSignIn(w, r)
	case !problem.Navigates(r) && slices.ContainsFunc(s.routes2017(), isRequested):
		s.clients2017.writeError(w, err)
	default:
		s.problems.Write(w, r, err)
	}
}

// refuseAsBusy answers a request that got no slot at the gate.
func (s *Server) refuseAsBusy(w http.ResponseWriter, r *http.Request, err error) {
	// A browser does not tell its page why a websocket was refused, so the page would try again at once.
	// It gets a websocket that closes with the reason instead.
	isWebsocketOfPage := r.URL.Path == websocketPath && r.Header.Get("Origin") != ""
	if isWebsocketOfPage && s.sessions.CloseAsBusy(w, r) {
		return
	}
	s.refuse(w, r, err)
}

// refuseUnrouted answers a request without a route. fallback is the mux's own handler for it.
// Its response tells whether the path or the method is wrong.
func (s *Server) refuseUnrouted(w http.ResponseWriter, r *http.Request, fallback http.Handler) {
	recorder := &headerRecorder{header: http.Header{}}
	fallback.ServeHTTP(recorder, r)
	isRedirect := recorder.status >= 300 && recorder.status < 400
	switch {
	case recorder.status == http.StatusMethodNotAllowed:
		allow := recorder.header.Get("Allow")
		w.Header().Set("Allow", allow)
		s.problems.Write(w, r, problem.New(problem.Method, "allowed: "+allow))
	case isRedirect:
		w.Header().Set("Location", s.cfg.BasePath+recorder.header.Get("Location"))
		w.WriteHeader(recorder.status)
	default:
		s.problems.Write(w, r, problem.New(problem.NotFound, ""))
	}
}

// homeLink returns where an error page links to: the board's page. It returns "" on the admin listener.
func (s *Server) homeLink(r *http.Request) string {
	if r.Context().Value(http.ServerContextKey) == s.admin {
		return ""
	}
	return s.cfg.BasePath + "/"
}

// headerRecorder is a ResponseWriter that keeps the status and the header, and discards the body.
type headerRecorder struct {
	header http.Header
	status int
}

func (h *headerRecorder) Header() http.Header { return h.header }

func (h *headerRecorder) WriteHeader(status int) {
	if h.status == 0 {
		h.status = status
	}
}

func (h *headerRecorder) Write(p []byte) (int, error) {
	h.WriteHeader(http.StatusOK)
	return len(p), nil
}
