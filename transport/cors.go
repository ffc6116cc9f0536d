package transport

import (
	"net/http"
	"strings"

	"github.com/placed-board/placed/transport/admin"
	"github.com/placed-board/placed/transport/internal/origin"
	"github.com/placed-board/placed/transport/internal/respond"
	"github.com/placed-board/placed/transport/live"
	"github.com/placed-board/placed/transport/liveboard"
)

// headerAllowedOrigins lists Config.AllowedOrigins, separated by spaces. With it, the caches of docs/cache keep one copy of an answer for
// all origins, and set the CORS headers themselves.
const headerAllowedOrigins = "Placed-Allowed-Origins"

// The headers are listed by name, because browsers ignore the wildcard in requests with cookies.
const (
	corsExposed      = "ETag, Retry-After, WWW-Authenticate, " + live.HeaderEpoch + ", " + liveboard.HeaderSequence + ", " + liveboard.HeaderWidth + ", " + live.HeaderSecond + ", " + respond.HeaderShrink
	corsReadHeaders  = "Cache-Control, If-None-Match, Last-Event-ID"
	corsWriteHeaders = "Authorization, Content-Type, Idempotency-Key, Placed-Room, Placed-Captcha"
	// corsMaxAgeSeconds is how long a browser may skip the preflight. Chromium allows no more.
	corsMaxAgeSeconds = "7200"
)

// setCORS sets the headers that let a page of another origin read the answer (https://fetch.spec.whatwg.org/#http-cors-protocol).
// It reports whether r is a preflight that it has granted. The caller then answers 204.
func (s *Server) setCORS(h http.Header, r *http.Request) (granted bool) {
	allowed := s.cfg.AllowedOrigins
	if len(allowed) == 0 || !isForOtherOrigins(r.URL.Path) {
		return false
	}
	h.Set(headerAllowedOrigins, strings.Join(allowed, " "))
	h.Set("Access-Control-Expose-Headers", corsExposed)
	if len(allowed) > 1 || allowed[0] != origin.Any {
		h.Set("Vary", "Origin") // also without an Origin, so that no cache gives this answer to a page
	}

	from, method := r.Header.Get("Origin"), r.Method
	asked := r.Header.Get("Access-Control-Request-Method")
	preflight := method == http.MethodOptions && asked != ""
	if preflight {
		method = asked
	}
	reads := method == http.MethodGet || method == http.MethodHead
	headers := corsReadHeaders
	switch {
	case origin.List(s.cfg.AllowedOrigins).Has(from):
		h.Set("Access-Control-Allow-Origin", from)
		headers += ", " + corsWriteHeaders
		// Other answers to a cookie can hold the visitor's token or personal link. A moderator's would open the desk.
		if reads || r.URL.Path == placementsPath {
			h.Set("Access-Control-Allow-Credentials", "true")
		}
	case reads && origin.List(s.cfg.AllowedOrigins).HasAny():
		h.Set("Access-Control-Allow-Origin", origin.Any)
	default:
		return false
	}
	if preflight { // GET, HEAD and POST need no Access-Control-Allow-Methods
		h.Set("Access-Control-Allow-Headers", headers)
		h.Set("Access-Control-Max-Age", corsMaxAgeSeconds)
	}
	return preflight
}

// isForOtherOrigins reports whether a path belongs to the players' API.
func isForOtherOrigins(path string) bool {
	return strings.HasPrefix(path, "/api/login/") || strings.HasPrefix(path, "/api/v1/") && !strings.HasPrefix(path, admin.DeskPath)
}
