package transport

import (
	"fmt"
	"net/http"
	"strings"

	"github.com/placed-board/placed/transport/admin"
	"github.com/placed-board/placed/transport/fullboard"
	"github.com/placed-board/placed/transport/internal/origin"
	"github.com/placed-board/placed/transport/internal/respond"
	"github.com/placed-board/placed/transport/polling"
)

// headerAllowedOrigins lists Config.AllowedOrigins, separated by spaces. With it, the caches of docs/cache keep one
// copy of a response for all origins, and set the CORS headers themselves.
const headerAllowedOrigins = "Placed-Allowed-Origins"

// The headers are listed by name, because browsers ignore the wildcard in requests with cookies.
const (
	corsExposedHeaders = "ETag, Retry-After, WWW-Authenticate, " +
		polling.HeaderEpoch + ", " +
		fullboard.HeaderSequence + ", " +
		fullboard.HeaderWidth + ", " +
		polling.HeaderSecond + ", " +
		polling.HeaderOutage + ", " +
		respond.HeaderShrink
	corsReadHeaders  = "Cache-Control, If-None-Match, Last-Event-ID"
	corsWriteHeaders = "Authorization, Content-Type, Idempotency-Key, Placed-Room, Placed-Captcha"
)

// corsMaxAgeSeconds is how long a browser may skip the preflight. Chromium allows no more.
const corsMaxAgeSeconds = "7200"

// setCORS sets the headers that let a page of an allowed origin read the response.
// It reports whether r is a preflight that it has granted. The caller then answers 204.
// See https://fetch.spec.whatwg.org/#http-cors-protocol.
func setCORS(h http.Header, r *http.Request, allowed origin.List) (grantedPreflight bool) {
	if len(allowed) == 0 || !isPlayersAPI(r.URL.Path) {
		return false
	}
	h.Set(headerAllowedOrigins, strings.Join(allowed, " "))
	h.Set("Access-Control-Expose-Headers", corsExposedHeaders)
	sameForAllOrigins := len(allowed) == 1 && allowed.HasAny()
	if !sameForAllOrigins {
		h.Set("Vary", "Origin") // even if r has no Origin, so that no cache gives this response to a page
	}

	method := r.Method
	announcedMethod := r.Header.Get("Access-Control-Request-Method")
	preflight := r.Method == http.MethodOptions && announcedMethod != ""
	if preflight {
		method = announcedMethod
	}
	from := r.Header.Get("Origin")
	allowedHeaders := corsReadHeaders
	switch {
	case allowed.Has(from):
		h.Set("Access-Control-Allow-Origin", from)
		allowedHeaders += ", " + corsWriteHeaders
		// Cookies count only for reading and placing. Other responses can hold the visitor's token or personal link,
		// and those of a moderator would open the desk.
		if isRead(method) || r.URL.Path == placementsPath {
			h.Set("Access-Control-Allow-Credentials", "true")
		}
	case allowed.HasAny() && isRead(method):
		h.Set("Access-Control-Allow-Origin", origin.Any)
	default:
		return false
	}
	if preflight { // GET, HEAD and POST need no Access-Control-Allow-Methods
		h.Set("Access-Control-Allow-Headers", allowedHeaders)
		h.Set("Access-Control-Max-Age", corsMaxAgeSeconds)
	}
	return preflight
}

// isPlayersAPI reports whether a path belongs to the players' API. Other origins may use nothing else.
func isPlayersAPI(path string) bool {
	if strings.HasPrefix(path, admin.DeskPath) {
		return false
	}
	return strings.HasPrefix(path, "/api/v1/") || strings.HasPrefix(path, "/api/login/")
}

// newCrossOriginProtection returns a check that accepts changes only from the node's own page and the listed origins.
func newCrossOriginProtection(allowed origin.List) (*http.CrossOriginProtection, error) {
	protection := http.NewCrossOriginProtection()
	for _, listed := range allowed {
		if listed == origin.Any {
			continue // it allows only reading
		}
		if err := protection.AddTrustedOrigin(listed); err != nil {
			return nil, fmt.Errorf("transport: allowed origin: %w", err)
		}
	}
	return protection, nil
}
