package transport

import (
	"context"
	"crypto/sha256"
	"crypto/subtle"
	"net/http"
	"net/http/pprof"
	"runtime/debug"
	"slices"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/admin/operate"
	"github.com/placed-board/placed/transport/auth"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/transport/route"
)

// newAdminMux returns all routes of the operators' listener.
func (s *Server) newAdminMux() *route.Mux {
	mux := route.NewMux(s.problems)
	mux.Add(route.Mount{Prefix: "/admin/v1", Identify: s.identifyOperator}, append(s.adminAPI.Routes(), s.staffRoutes()...)...)
	mux.Add(route.Mount{Identify: s.identifyOperator}, []route.Route{
		{Method: "POST", Path: "/admin/v1/refresh", Role: route.Operator, Handle: s.adminRefresh},
		{Method: "GET", Path: "/admin/v1/openapi.yaml", Role: route.Operator, Handle: s.adminGetOpenAPI},
		{Method: "GET", Path: "/debug/pprof/", Role: route.Operator, Handle: route.Plain(pprof.Index)},
		{Method: "GET", Path: "/debug/pprof/cmdline", Role: route.Operator, Handle: route.Plain(pprof.Cmdline)},
		{Method: "GET", Path: "/debug/pprof/profile", Role: route.Operator, Handle: route.Plain(pprof.Profile)},
		{Method: "GET", Path: "/debug/pprof/symbol", Role: route.Operator, Handle: route.Plain(pprof.Symbol)},
		{Method: "POST", Path: "/debug/pprof/symbol", Role: route.Operator, Handle: route.Plain(pprof.Symbol)},
		{Method: "GET", Path: "/debug/pprof/trace", Role: route.Operator, Handle: route.Plain(pprof.Trace)},
		{Method: "POST", Path: "/debug/free-memory", Role: route.Operator, Handle: freeMemory},
	}...)
	mux.Add(route.Mount{}, append(s.healthRoutes(), s.metricsRoute(route.Stranger))...) // adminHandler has checked a token
	return mux
}

// identifyOperator is the only source of the role route.Operator.
func (s *Server) identifyOperator(_ http.ResponseWriter, r *http.Request, _ route.Role) (route.Caller, error) {
	if !s.isAdmin(operatorToken(r)) {
		return route.Caller{}, problem.New(problem.AdminToken, "")
	}
	return route.Caller{Role: route.Operator}, nil
}

// adminHandler serves the operators' listener. Every request needs the admin token as a bearer token, even one without a route.
// /metrics also takes a token of its own.
// The map of regions also takes the admin token as a password, because a browser can ask for that.
func (s *Server) adminHandler() http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("X-Content-Type-Options", "nosniff")
		closeUnlessUpgraded(w, r)
		w.Header().Set("Cache-Control", httpjson.CacheNone)
		if err := s.checkAdmin(r); err != nil {
			s.metrics.adminCalls[adminDenied].Inc()
			if r.URL.Path == operate.RegionMapPath {
				w.Header().Set("WWW-Authenticate", `Basic realm="Any name, and the admin token as the password"`)
			}
			s.problems.Write(w, r, err)
			return
		}
		s.metrics.adminCalls[adminOK].Inc()
		handler, pattern := s.adminMux.Handler(r)
		if pattern == "" {
			s.failUnrouted(w, r, handler)
			return
		}
		s.adminMux.ServeHTTP(w, r)
	})
}

// operatorToken returns the token of a request, or "". A browser repeats a password by itself, even for a form of another site.
// So a password counts only for the map, which changes nothing.
func operatorToken(r *http.Request) string {
	if _, password, ok := r.BasicAuth(); ok && r.URL.Path == operate.RegionMapPath {
		return password
	}
	token, _ := auth.CutBearer(r.Header.Get("Authorization"))
	return token
}

// isAdmin reports whether token is the admin token. While the operators' listener is off there is none.
func (s *Server) isAdmin(token string) bool {
	return s.cfg.AdminListen != "" && equalSecret(token, s.cfg.AdminToken)
}

// equalSecret compares in constant time. Nothing equals an empty secret.
func equalSecret(given, secret string) bool {
	a, b := sha256.Sum256([]byte(given)), sha256.Sum256([]byte(secret)) // hashing keeps timing from revealing the secret's length
	return secret != "" && subtle.ConstantTimeCompare(a[:], b[:]) == 1
}

// checkAdmin checks the bearer token. It logs wrong ones and answers 401. Above limit.AdminFailuresPerMinute it answers 429 without a log line. The
// correct token always passes, so nobody can lock an operator out.
func (s *Server) checkAdmin(r *http.Request) error {
	token, addr := operatorToken(r), s.clients.Of(r).Addr
	if s.isAdmin(token) || r.URL.Path == metricsPath && equalSecret(token, s.cfg.MetricsToken) {
		s.warnOfPlainToken(r, addr)
		return nil
	}
	if wait, ok := s.clients.TakeAdminFailure(addr, time.Now()); !ok {
		return problem.Rate(wait)
	}
	s.log.Warn("a request to the operators' listener without the right token", "address", addr, "path", r.URL.Path)
	return problem.New(problem.AdminToken, "")
}

// freeMemory collects garbage and returns free memory to the system at once, to measure how much the node really uses.
func freeMemory(w http.ResponseWriter, _ *http.Request) error {
	debug.FreeOSMemory()
	w.WriteHeader(http.StatusNoContent)
	return nil
}

// status returns the board's status, completed with what only the server knows.
func (s *Server) status(ctx context.Context) board.Status {
	status := s.deps.Admin.Status(ctx)
	status.Sessions, status.Watchers = s.sessions.Count(), s.live.Watchers()
	status.Readiness = s.withDraining(status.Readiness)
	status.Upgrade = s.deps.Names.Upgrade()
	status.Warnings = append([]string{}, s.Warnings()...) // clients expect a list, never null
	if s.deps.OtherWarnings != nil {
		status.Warnings = append(status.Warnings, s.deps.OtherWarnings(status.Warnings)...)
	}
	if s.deps.Backup != nil {
		status.Backup = s.deps.Backup()
	}
	return status
}

// Warnings returns what an operator should look at on this node, a sentence each.
func (s *Server) Warnings() []string {
	warnings := slices.Concat(s.clients.Warnings(), s.certificateWarnings(), s.deps.Groups.Warnings(), s.deps.Workers.Warnings())
	for _, warning := range []string{s.PrivacyWarning(), s.auth.Captcha.Warning()} {
		if warning != "" {
			warnings = append(warnings, warning)
		}
	}
	if s.deps.Warnings != nil {
		warnings = append(warnings, s.deps.Warnings()...)
	}
	return warnings
}
