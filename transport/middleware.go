package transport

import (
	"net/http"
	"path"
	"strings"

	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/page"
	"github.com/placed-board/placed/transport/polling"
	"github.com/placed-board/placed/transport/problem"
)

// Header values that all responses share, which saves an allocation. Nobody may change them.
var (
	valueNosniff   = []string{"nosniff"}
	valueCacheNone = []string{httpjson.CacheNone}
)

// setDefaultHeaders sets the headers that every response of both listeners begins with.
func setDefaultHeaders(w http.ResponseWriter, r *http.Request) {
	w.Header()["X-Content-Type-Options"] = valueNosniff
	w.Header()["Cache-Control"] = valueCacheNone // if the handler sets none, a CDN would choose a lifetime itself
	closeUnlessUpgraded(w, r)
}

// closeUnlessUpgraded sets "Connection: close" on the response to an upgrade request.
// Only refusals carry it, because the websocket library writes its own response to an upgrade.
//
// Some proxies, such as Varnish, pass on everything that follows an upgrade request unchecked.
// If the connection stayed open, a client could then forge headers such as X-Forwarded-User.
func closeUnlessUpgraded(w http.ResponseWriter, r *http.Request) {
	if len(r.Header["Upgrade"]) > 0 { // proxies differ, so any Upgrade header counts
		w.Header().Set("Connection", "close")
	}
}

// serveOperator serves the admin listener. Every request needs a token, even one without a route.
func (s *Server) serveOperator(w http.ResponseWriter, r *http.Request) {
	setDefaultHeaders(w, r)
	if err := s.adminToken.check(w, r); err != nil {
		s.problems.Write(w, r, err)
		return
	}
	if r.Method == http.MethodGet && s.deps.StoreDown != nil && s.deps.StoreDown() {
		w.Header().Set("Placed-Store", "down") // for placed ctl, which says so before any report
	}
	handler, pattern := s.adminMux.Handler(r)
	if pattern == "" {
		s.refuseUnrouted(w, r, handler)
		return
	}
	s.adminMux.ServeHTTP(w, r)
}

// servePublic serves the public listener. The certificate authority comes first: its path is outside the base path.
func (s *Server) servePublic(w http.ResponseWriter, r *http.Request) {
	if s.deps.Certificates != nil && s.deps.Certificates.AnswerChallenge(w, r) {
		return
	}
	s.ServeHTTP(w, r)
}

// ServeHTTP finds the client's true address, checks its limits and its origin, and then calls the route.
func (s *Server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	setDefaultHeaders(w, r)
	if page.RepairLink(w, r) {
		return
	}
	r, ok := s.stripBasePath(w, r)
	if !ok {
		return
	}
	r = s.clients.Resolve(r)
	preflight := setCORS(w.Header(), r, s.cfg.AllowedOrigins) // before the limits, so that pages can read refusals
	if err := s.checkRate(w, r); err != nil {
		s.refuse(w, r, err)
		return
	}
	if preflight {
		w.WriteHeader(http.StatusNoContent)
		return
	}
	if err := s.checkSite(r); err != nil {
		s.refuse(w, r, err)
		return
	}
	if err := s.checkDuty(r); err != nil {
		s.refuseAsOutdated(w, r, err)
		return
	}
	s.dispatch(w, r)
}

// dispatch calls the handler of a request: that of its route, or else the one for the page's files.
func (s *Server) dispatch(w http.ResponseWriter, r *http.Request) {
	private := s.access.private()
	if !private && r.URL.Path == boardPath && isRead(r.Method) { // the busiest route skips the mux
		s.metrics.boardRequests.Inc()
		if err := s.fullboard.GetBoard(s.clients.CountDownloads(w, r), r); err != nil {
			s.problems.Write(w, r, err)
		}
		return
	}

	handler, pattern := s.publicMux.Handler(r)
	if pattern == "" && s.page.GetFile(w, r) {
		return
	}
	if pattern == "" || lacksFinalSlash(r, pattern) {
		s.metrics.unroutedRequests.Inc()
		s.refuseUnrouted(w, r, handler)
		return
	}
	s.metrics.requests.WithLabelValues(pattern).Inc()

	leave, err := s.admission.enter(r)
	if err != nil {
		s.refuseAsBusy(w, r, err)
		return
	}
	defer leave()
	if r.Method == http.MethodGet { // only reads have large responses
		w = s.clients.CountDownloads(w, r)
	}
	if private {
		writer := &privateWriter{ResponseWriter: w, isPage: problem.Navigates(r)}
		defer writer.markPrivate() // for a handler that writes nothing
		w = writer
	}
	s.publicMux.ServeHTTP(w, r)
}

func isRead(method string) bool { return method == http.MethodGet || method == http.MethodHead }

// lacksFinalSlash reports whether a request matches a pattern only with one more slash.
// The mux would redirect it, but without the base path.
func lacksFinalSlash(r *http.Request, pattern string) bool {
	return strings.HasSuffix(pattern, "/{$}") && !strings.HasSuffix(r.URL.Path, "/")
}

// checkRate counts a request against the rate limit for its path. Health checks have none.
func (s *Server) checkRate(w http.ResponseWriter, r *http.Request) error {
	path := r.URL.Path
	isLiveFeed := strings.HasPrefix(path, polling.Prefix)
	switch {
	case path == livezPath || path == readyzPath:
		return nil
	case isLiveFeed && r.Method == http.MethodGet && s.live.Has(path):
		// Each path of the live feed names one second of changes. This limit counts only requests for seconds
		// that exist. Otherwise, bad requests through a cache could use it up.
		return s.clients.TakeSecond(w, r, s.sessions.Count())
	case isLiveFeed || strings.HasPrefix(path, chunksPrefix):
		return s.clients.TakeRead(w, r)
	}
	return s.clients.TakeRequest(w, r)
}

// checkSite refuses changes that a browser sends for the page of another site (CSRF).
func (s *Server) checkSite(r *http.Request) error {
	err := s.crossOrigin.Check(r)
	if err == nil || s.clients2017.mayBeBot(r) {
		return nil
	}
	return problem.New(problem.Origin, err.Error())
}

// stripBasePath returns a request without Config.BasePath. If ok is false, it has answered the request.
// Health checks also work without the base path.
func (s *Server) stripBasePath(w http.ResponseWriter, r *http.Request) (inner *http.Request, ok bool) {
	base := s.cfg.BasePath
	if base == "" || r.URL.Path == livezPath || r.URL.Path == readyzPath {
		return r, true
	}
	if redirectToCleanPath(w, r, base) {
		return nil, false
	}
	rest, hasBase := strings.CutPrefix(r.URL.Path, base)
	rawRest, rawHasBase := strings.CutPrefix(r.URL.RawPath, base)
	baseIsEscaped := r.URL.RawPath != "" && !rawHasBase
	if !hasBase || !strings.HasPrefix(rest, "/") || baseIsEscaped {
		s.problems.Write(w, r, problem.New(problem.NotFound, "everything here is below "+base+"/"))
		return nil, false
	}
	innerURL := *r.URL
	innerURL.Path = rest
	innerURL.RawPath = rawRest
	request := *r
	request.URL = &innerURL
	return &request, true
}

// redirectToCleanPath redirects a path below base that has parts such as "//", and reports whether it has done so.
// The mux would redirect it too, but without the base path.
func redirectToCleanPath(w http.ResponseWriter, r *http.Request, base string) bool {
	asked := r.URL.EscapedPath()
	clean := path.Clean(asked)
	if r.URL.Path == base || strings.HasSuffix(asked, "/") { // the page's relative URLs need the final slash
		clean = strings.TrimSuffix(clean, "/") + "/"
	}
	if clean == asked || !strings.HasPrefix(r.URL.Path, base) {
		return false
	}
	w.Header().Set("Location", strings.TrimSuffix(clean+"?"+r.URL.RawQuery, "?"))
	w.WriteHeader(http.StatusPermanentRedirect)
	return true
}
