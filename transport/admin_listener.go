package transport

import (
	"context"
	"crypto/sha256"
	"crypto/subtle"
	"net/http"
	"net/http/pprof"
	"runtime/debug"
	"time"

	"github.com/prometheus/client_golang/prometheus/promhttp"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/auth"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/problem"
)

// adminRoutes returns the routes of the operators' listener.
func (s *Server) adminRoutes() *routes {
	mux := newRoutes()
	for pattern, handler := range s.adminAPI.Routes() {
		mux.HandleFunc(pattern, handler)
	}
	for pattern, handler := range map[string]http.HandlerFunc{
		"POST /admin/v1/refresh":   s.adminRefresh,
		"GET /debug/pprof/":        pprof.Index,
		"GET /debug/pprof/cmdline": pprof.Cmdline,
		"GET /debug/pprof/profile": pprof.Profile,
		"GET /debug/pprof/symbol":  pprof.Symbol,
		"POST /debug/pprof/symbol": pprof.Symbol,
		"GET /debug/pprof/trace":   pprof.Trace,
		"POST /debug/free-memory":  freeMemory,
		"GET " + livezPath:         s.getLivez,
		"GET " + readyzPath:        s.getReadyz,
	} {
		mux.HandleFunc(pattern, handler)
	}
	mux.Handle("GET "+metricsPath, promhttp.HandlerFor(s.deps.Registry, promhttp.HandlerOpts{}))
	return mux
}

// adminHandler serves the operators' listener. Every route needs the admin token as a bearer token; /metrics also takes its own.
func (s *Server) adminHandler() http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("X-Content-Type-Options", "nosniff")
		closeUnlessUpgraded(w, r)
		w.Header().Set("Cache-Control", httpjson.CacheNone)
		if p := s.checkAdmin(r); p != nil {
			s.metrics.adminCalls[adminDenied].Inc()
			s.problems.Write(w, p)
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
func (s *Server) checkAdmin(r *http.Request) *problem.Problem {
	token, _ := auth.CutBearer(r.Header.Get("Authorization"))
	addr := s.clients.Of(r).Addr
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
func freeMemory(w http.ResponseWriter, _ *http.Request) {
	debug.FreeOSMemory()
	w.WriteHeader(http.StatusNoContent)
}

// status returns the board's status, completed with what only the server knows.
func (s *Server) status(ctx context.Context) board.Status {
	status := s.deps.Admin.Status(ctx)
	status.Sessions = s.sessions.Count()
	status.Readiness = s.withDraining(status.Readiness)
	status.Warnings = s.clients.Warnings()
	return status
}
