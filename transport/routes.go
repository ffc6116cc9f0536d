package transport

import (
	"net/http"
	"slices"
	"strings"

	"github.com/prometheus/client_golang/prometheus/promhttp"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/auth"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/live"
	"github.com/placed-board/placed/transport/page"
	"github.com/placed-board/placed/transport/past"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/transport/route"
)

// boardRoutes returns the public routes that this package handles itself.
func (s *Server) boardRoutes() []route.Route {
	return []route.Route{
		{Method: "GET", Path: boardPath, Role: route.Anyone, Handle: s.liveboard.GetBoard},
		{Method: "GET", Path: "/api/v1/board.png", Role: route.Anyone, Handle: s.liveboard.GetBoardPNG},
		{Method: "GET", Path: overviewPath, Role: route.Anyone, Handle: s.liveboard.GetOverview},
		{Method: "GET", Path: chunksPrefix + "{col}/{row}", Role: route.Anyone, Handle: s.liveboard.GetChunk},
		{Method: "GET", Path: "/api/v1/tiles/{x}/{y}", Role: route.Anyone, Handle: s.liveboard.GetTile},
		{Method: "GET", Path: "/api/v1/tiles/{x}/{y}/history", Role: route.Anyone, Handle: s.histories.GetTileHistory},
		{Method: "GET", Path: "/api/v1/users/{user}/history", Role: route.Anyone, Handle: s.histories.GetUserHistory},
		{Method: "GET", Path: "/api/v1/past/{epoch}", Role: route.Anyone, Handle: s.past.GetSpan},
		{Method: "GET", Path: "/api/v1/past/{epoch}/board", Role: route.Anyone, Handle: s.past.GetBoard},
		{Method: "GET", Path: "/api/v1/past/{epoch}/board.png", Role: route.Anyone, Handle: s.past.GetBoardPNG},
		{Method: "GET", Path: "/api/v1/past/{epoch}/film", Role: route.Anyone, Handle: s.past.GetFilmTimes},
		{Method: "GET", Path: "/api/v1/heat.png", Role: route.Anyone, Handle: s.past.GetHeat},
		{Method: "GET", Path: "/api/v1/rankings", Role: route.Anyone, Handle: s.rankings.GetRankings},
		{Method: "GET", Path: ownRanksPath, Role: route.SignedIn, Handle: s.rankings.GetOwnRanks},
		{Method: "GET", Path: "/archive/{$}", Role: route.Anyone, Handle: s.atlas.GetEventList},
		{Method: "GET", Path: "/archive/{event}/{$}", Role: route.Anyone, Handle: s.atlas.GetFile},
		{Method: "GET", Path: "/archive/{event}/{file}", Role: route.Anyone, Handle: s.atlas.GetFile},
		{Method: "GET", Path: configPath, Role: route.Anyone, Handle: s.getConfig},
		{Method: "GET", Path: "/api/v1/sign-in", Role: route.Stranger, Handle: s.signin.GetSignIn},
		{Method: "GET", Path: websocketPath, Role: route.Anyone, Handle: s.placing.GetWebsocket},
		{Method: "GET", Path: "/api/v1/events", Role: route.Anyone, Handle: s.getEvents},
		{Method: "GET", Path: mePath, Role: route.Stranger, Handle: s.signin.GetMe},
		{Method: "POST", Path: placementsPath, Role: route.SignedIn, Handle: s.placing.PostPlacement}, // the user's actor enforces bans
		{Method: "POST", Path: "/api/login/{name}", Role: route.Stranger, Handle: s.auth.Only(auth.Open, s.signin.PostLogin)},
		{Method: "GET", Path: "/{$}", Role: route.Stranger, Handle: s.page.GetIndex},
		{Method: "GET", Path: "/api/v1/previews/{x}/{y}/{zoom}", Role: route.Anyone, Handle: s.preview.GetPreview},
		{Method: "GET", Path: "/api/v1/preview.png", Role: route.Anyone, Handle: s.preview.GetBoardPreview},
		{Method: "GET", Path: "/api/v1/directory", Role: route.Anyone, Handle: s.directory.GetDirectory},
		{Method: "GET", Path: "/api/v1/groups/{group}/previews/{picture}", Role: route.Anyone, Handle: s.preview.GetGroupPreview},
		{Method: "GET", Path: "/api/v1/attachments/{kind}/{id}", Role: route.Anyone, Handle: s.page.GetAttachment},
		{Method: "GET", Path: "/api/v1/manifest.webmanifest", Role: route.Anyone, Handle: s.page.GetManifest},
		{Method: "GET", Path: "/api/v1/openapi.yaml", Role: route.Anyone, Handle: s.getOpenAPI},
	}
}

// staffRoutes returns the routes of this package for the desk and for operators. Their past includes what was rolled back.
func (s *Server) staffRoutes() []route.Route {
	return []route.Route{
		{Method: "GET", Path: "/tiles/{x}/{y}/history", Role: route.Moderator, Handle: s.histories.GetTileHistory},
		{Method: "GET", Path: "/users/{user}/history", Role: route.Moderator, Handle: s.histories.GetUserHistory},
		{Method: "GET", Path: "/past/board", Role: route.Moderator, Timeout: past.UnfilteredTimeout, Handle: s.past.GetUnfilteredBoard},
		{Method: "GET", Path: "/past/board.png", Role: route.Moderator, Timeout: past.UnfilteredTimeout, Handle: s.past.GetUnfilteredBoardPNG},
		{Method: "GET", Path: "/finished-events/{event}/{file}", Role: route.Moderator, Handle: s.atlas.GetFileForStaff},
		{Method: "GET", Path: "/attachments/{kind}/{id}", Role: route.Operator, Handle: s.page.GetAttachment},
	}
}

// healthRoutes returns the routes for load balancers, which both listeners serve.
func (s *Server) healthRoutes() []route.Route {
	return []route.Route{
		{Method: "GET", Path: livezPath, Role: route.Stranger, Handle: s.getLivez},
		{Method: "GET", Path: readyzPath, Role: route.Stranger, Handle: s.getReadyz},
	}
}

// metricsRoute returns the route for Prometheus.
func (s *Server) metricsRoute(role route.Role) route.Route {
	handler := promhttp.HandlerFor(s.deps.Metrics, promhttp.HandlerOpts{})
	return route.Route{Method: "GET", Path: metricsPath, Role: role, Handle: route.Plain(handler.ServeHTTP)}
}

// newPublicMux returns all routes of the public listener.
func (s *Server) newPublicMux() *route.Mux {
	mux := route.NewMux(s.problems)
	players := route.Mount{Identify: s.identifyPlayer, Refuse: s.refusePlayer}
	mux.Add(players, slices.Concat(s.boardRoutes(), s.healthRoutes(), s.live.Routes(), s.auth.Routes(), s.adminAPI.PlayerRoutes(),
		s.groupsAPI.Routes(), s.routes2017())...)
	s.adminAPI.AddDesk(mux, s.staffRoutes()...)
	if s.cfg.PublicMetrics {
		mux.Add(players, s.metricsRoute(route.Anyone))
	}
	for _, r := range mux.Routes { // every series of the metric exists from the start
		s.metrics.requests.WithLabelValues(r.Pattern())
	}
	s.metrics.requests.WithLabelValues(routeNone)
	s.metrics.boardRequests = s.metrics.requests.WithLabelValues("GET " + boardPath)
	return mux
}

const (
	boardPath  = "/api/v1/board"
	livezPath  = "/livez"
	readyzPath = "/readyz"

	configPath     = "/api/v1/config"
	overviewPath   = "/api/v1/overview.png"
	mePath         = "/api/v1/me"
	metricsPath    = "/metrics"
	chunksPrefix   = "/api/v1/chunks/"
	placementsPath = "/api/v1/placements"
	websocketPath  = "/api/v1/ws"
	ownRanksPath   = "/api/v1/rankings/me"
	// routeFile is the label of requests for any file of the page.
	routeFile = "GET /{name}"
	// routeNone is the label of requests that no route takes.
	routeNone = "none"
)

// valueCacheNone is the Cache-Control of responses whose handler sets none. CDNs would choose a lifetime themselves.
var valueCacheNone = []string{httpjson.CacheNone}

// ServeHTTP finds the true address of a request, checks its limits, and calls the route.
func (s *Server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	w.Header()["X-Content-Type-Options"] = valueNosniff
	w.Header()["Cache-Control"] = valueCacheNone
	closeUnlessUpgraded(w, r)
	if page.RepairLink(w, r) {
		return
	}
	r, ok := s.stripBasePath(w, r)
	if !ok {
		return
	}
	r = s.clients.Resolve(r)
	preflight := s.setCORS(w.Header(), r) // first, so that pages can read refusals too
	if err := s.takeRequest(w, r); err != nil {
		s.refuse(w, r, err)
		return
	}
	if preflight {
		w.WriteHeader(http.StatusNoContent)
		return
	}
	if err := s.checkSite(r); err != nil {
		s.refuse(w, r, problem.New(problem.Origin, err.Error()))
		return
	}
	private := s.private()
	if !private && r.URL.Path == boardPath && (r.Method == http.MethodGet || r.Method == http.MethodHead) {
		s.metrics.boardRequests.Inc() // the busiest route skips the mux
		if err := s.liveboard.GetBoard(w, r); err != nil {
			s.problems.Write(w, r, err)
		}
		return
	}
	handler, pattern := s.publicMux.Handler(r)
	if pattern == "" && s.page.GetFile(w, r) {
		return
	}
	if pattern == "" || lacksSlash(r, pattern) {
		s.metrics.requests.WithLabelValues(routeNone).Inc()
		s.failUnrouted(w, r, handler)
		return
	}
	s.metrics.requests.WithLabelValues(pattern).Inc()
	leave, err := s.enterGate(r)
	if err != nil {
		s.refuseAsBusy(w, r, err)
		return
	}
	defer leave()
	if private {
		writer := &privateWriter{ResponseWriter: w}
		defer writer.markPrivate() // for a handler that writes nothing
		w = writer
	}
	s.publicMux.ServeHTTP(w, r)
}

// lacksSlash reports whether a request matches a pattern only with one more slash. The mux would redirect it, but without the base path.
func lacksSlash(r *http.Request, pattern string) bool {
	return strings.HasSuffix(pattern, "/{$}") && !strings.HasSuffix(r.URL.Path, "/")
}

// takeRequest counts a request against the limits for its path. Health checks have none.
func (s *Server) takeRequest(w http.ResponseWriter, r *http.Request) error {
	path := r.URL.Path
	isSecond := strings.HasPrefix(path, live.Prefix)
	switch {
	case path == livezPath || path == readyzPath:
		return nil
	case isSecond && r.Method == http.MethodGet && s.live.Has(path): // nothing else may use up a cache's allowance
		return s.clients.TakeSecond(w, r, s.sessions.Count())
	case isSecond || strings.HasPrefix(path, chunksPrefix):
		return s.clients.TakeRead(w, r)
	}
	return s.clients.TakeRequest(w, r)
}

// checkSite rejects cross-site requests from browsers (CSRF).
func (s *Server) checkSite(r *http.Request) error {
	err := s.crossOrigin.Check(r)
	if err != nil && s.isBot2017(r) {
		return nil
	}
	return err
}

// refuse sends a problem found before routing. Paths of the 2017 API get it in that API's format.
func (s *Server) refuse(w http.ResponseWriter, r *http.Request, err error) {
	if s.legacy == nil || !strings.HasPrefix(r.URL.Path, prefix2017) || problem.Navigates(r) {
		s.problems.Write(w, r, err)
		return
	}
	s.failLegacy(w, err)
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
		s.problems.Write(w, r, problem.New(problem.Method, "allowed: "+allow))
	case recorder.status >= 300 && recorder.status < 400:
		w.Header().Set("Location", s.cfg.BasePath+recorder.header.Get("Location"))
		w.WriteHeader(recorder.status)
	default:
		s.problems.Write(w, r, problem.New(problem.NotFound, ""))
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

func (s *Server) getLivez(w http.ResponseWriter, _ *http.Request) error {
	return httpjson.Write(w, http.StatusOK, map[string]bool{"live": true})
}

// getReadyz answers 200 while the node serves placements and is not draining, else 503; both say why.
func (s *Server) getReadyz(w http.ResponseWriter, _ *http.Request) error {
	ready := s.withDraining(s.deps.Board.Readiness())
	status := http.StatusOK
	if !ready.Ready {
		status = http.StatusServiceUnavailable
	}
	return httpjson.Write(w, status, ready)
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

// closeUnlessUpgraded sets "Connection: close" on the answer to an upgrade request. Only refusals carry it, because gorilla writes its own 101.
// Some proxies, such as Varnish, tunnel everything after an upgrade request.
// On an open connection, a client could then forge headers such as X-Forwarded-User.
func closeUnlessUpgraded(w http.ResponseWriter, r *http.Request) {
	if len(r.Header["Upgrade"]) > 0 { // proxies differ, so any Upgrade header counts
		w.Header().Set("Connection", "close")
	}
}

var valueNosniff = []string{"nosniff"}
