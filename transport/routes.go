package transport

import (
	"context"
	"maps"
	"net/http"

	"github.com/prometheus/client_golang/prometheus/promhttp"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/auth"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/problem"
)

// routes is a mux that lists its patterns, for tests.
type routes struct {
	*http.ServeMux
	patterns []string
}

func newRoutes() *routes { return &routes{ServeMux: http.NewServeMux()} }

// Handle adds a route.
func (m *routes) Handle(pattern string, handler http.Handler) {
	m.patterns = append(m.patterns, pattern)
	m.ServeMux.Handle(pattern, handler)
}

// HandleFunc adds a route.
func (m *routes) HandleFunc(pattern string, handler func(http.ResponseWriter, *http.Request)) {
	m.Handle(pattern, http.HandlerFunc(handler))
}

// publicRoutes returns the routes of the public listener.
func (s *Server) publicRoutes() *routes {
	mux := newRoutes()
	handlers := map[string]http.HandlerFunc{
		"GET " + boardPath:                   s.getBoard,
		"GET /api/v1/board.png":              s.getBoardPNG,
		"GET /api/v1/overview.png":           s.getOverview,
		"GET /api/v1/chunks/{col}/{row}":     s.getChunk,
		"GET /api/v1/tiles/{x}/{y}":          s.getTile,
		"GET /api/v1/tiles/{x}/{y}/history":  s.getTileHistory,
		"GET /api/v1/users/{user}/history":   s.getUserHistory,
		"GET /api/v1/past/{epoch}":           s.getPast,
		"GET /api/v1/past/{epoch}/board":     s.getPastBoard,
		"GET /api/v1/past/{epoch}/board.png": s.getPastBoardPNG,
		"GET /api/v1/heat.png":               s.getHeat,
		"GET /api/v1/config":                 s.getConfig,
		"GET /api/v1/ws":                     s.serveWS,
		"GET /api/v1/me":                     s.getMe,
		"POST /api/v1/placements":            s.postPlacement,
		"POST /api/login/{name}":             s.auth.Only(auth.Open, s.postLogin),
		"GET " + livezPath:                   s.getLivez,
		"GET " + readyzPath:                  s.getReadyz,
		"GET /{$}":                           s.getIndex,

		"GET /api/v1/previews/{x}/{y}/{zoom}": s.getPreview,
	}
	maps.Copy(handlers, s.auth.Routes())
	maps.Copy(handlers, s.desk.Routes())
	for pattern, handler := range handlers {
		mux.HandleFunc(pattern, handler)
		s.metrics.requests.WithLabelValues(pattern)
	}
	if s.legacy != nil {
		handlers := maps.Clone(s.legacy.Routes())
		handlers["POST /api/login"] = s.auth.Only(auth.Open, s.postLoginForm)
		handlers["POST /post/login"] = handlers["POST /api/login"]
		for pattern, handler := range handlers {
			mux.ServeMux.HandleFunc(pattern, handler) // docs/api-2017.md describes them, not openapi.yaml
			s.metrics.requests.WithLabelValues(pattern)
		}
	}
	s.metrics.boardRequests = s.metrics.requests.WithLabelValues("GET " + boardPath)
	if s.cfg.PublicMetrics {
		mux.Handle("GET "+metricsPath, promhttp.HandlerFor(s.deps.Registry, promhttp.HandlerOpts{}))
		s.metrics.requests.WithLabelValues("GET " + metricsPath)
	}
	s.metrics.requests.WithLabelValues(routeFile)
	s.metrics.requests.WithLabelValues(routeNone)
	return mux
}

const (
	boardPath  = "/api/v1/board"
	livezPath  = "/livez"
	readyzPath = "/readyz"

	metricsPath = "/metrics"
	// routeFile is the label of requests for any file of the page.
	routeFile = "GET /{name}"
	// routeNone is the label of requests that no route takes.
	routeNone = "none"
)

// ServeHTTP finds the true address of a request, checks its limits, and calls the route.
func (s *Server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	w.Header()["X-Content-Type-Options"] = valueNosniff
	closeUnlessUpgraded(w, r)
	r, ok := s.stripBasePath(w, r)
	if !ok {
		return
	}
	r = s.clients.Resolve(r)
	if r.URL.Path != livezPath && r.URL.Path != readyzPath { // health checks are not rate-limited
		if p := s.clients.TakeRequest(w, r); p != nil {
			s.refuse(w, r, p)
			return
		}
	}
	if err := s.checkSite(r); err != nil {
		s.refuse(w, r, problem.New(problem.Origin, err.Error()))
		return
	}
	if r.URL.Path == boardPath && (r.Method == http.MethodGet || r.Method == http.MethodHead) {
		s.metrics.boardRequests.Inc() // the busiest route skips the mux
		s.getBoard(w, r)
		return
	}
	handler, pattern := s.routes.Handler(r)
	if pattern == "" && s.getFile(w, r) {
		return
	}
	if pattern == "" {
		s.metrics.requests.WithLabelValues(routeNone).Inc()
		s.failUnrouted(w, r, handler)
		return
	}
	s.metrics.requests.WithLabelValues(pattern).Inc()
	s.routes.ServeHTTP(w, r)
}

// failUnrouted answers a request without a route. It takes status and headers from the mux, which knows whether the path or the method is
// wrong.
func (s *Server) failUnrouted(w http.ResponseWriter, r *http.Request, handler http.Handler) {
	recorder := &headerRecorder{header: http.Header{}}
	handler.ServeHTTP(recorder, r)
	switch {
	case recorder.status == http.StatusMethodNotAllowed:
		allow := recorder.header.Get("Allow")
		w.Header().Set("Allow", allow)
		s.problems.Write(w, problem.New(problem.Method, "allowed: "+allow))
	case recorder.status >= 300 && recorder.status < 400:
		w.Header().Set("Location", recorder.header.Get("Location"))
		w.WriteHeader(recorder.status)
	default:
		s.problems.Write(w, problem.New(problem.NotFound, ""))
	}
}

// headerRecorder is a ResponseWriter that keeps status and header.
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

// readContext applies QueryTimeout to a query.
func (s *Server) readContext(r *http.Request) (context.Context, context.CancelFunc) {
	return context.WithTimeout(r.Context(), s.cfg.QueryTimeout)
}

func (s *Server) getLivez(w http.ResponseWriter, _ *http.Request) {
	httpjson.Write(w, http.StatusOK, map[string]bool{"live": true})
}

// getReadyz answers 200 while the node serves placements and is not draining, else 503; both say why.
func (s *Server) getReadyz(w http.ResponseWriter, _ *http.Request) {
	ready := s.withDraining(s.deps.Board.Readiness())
	status := http.StatusOK
	if !ready.Ready {
		status = http.StatusServiceUnavailable
	}
	httpjson.Write(w, status, ready)
}

// withDraining adds what only the server knows to the actors' readiness: a draining node is not ready.
func (s *Server) withDraining(ready board.Readiness) board.Readiness {
	ready.Reasons = append([]string{}, ready.Reasons...) // a copy, and never null in JSON
	if s.draining.Load() {
		ready.Ready = false
		ready.Reasons = append(ready.Reasons, "draining")
	}
	return ready
}
