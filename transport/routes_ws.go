package transport

import (
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/placed-board/placed/people/networks"
	"github.com/placed-board/placed/transport/auth"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/transport/ws"
)

// serveWS answers GET /api/v1/ws.
func (s *Server) serveWS(w http.ResponseWriter, r *http.Request) error {
	if err := s.sessions.CheckUpgrade(r); err != nil {
		return err
	}
	who, err := s.auth.Identify(r)
	if err == nil {
		err = s.checkOrigin(r, who)
	}
	if err == nil {
		err = s.sessions.Serve(w, r, s.sessionUser(who, s.auth.Origin(r)))
	}
	if err != nil {
		s.auth.DropBadCookie(w, r, who, err)
	}
	return err
}

// sessionUser returns what a session needs to know about an identity.
func (s *Server) sessionUser(who auth.Identity, from networks.Origin) ws.User {
	if who.User == "" {
		return ws.User{}
	}
	user := ws.User{ID: who.User, Name: who.Name, SignedOut: func(now time.Time) bool { return s.auth.SignedOut(who, now) }}
	user.Placing = func() ws.OnTurn { return s.auth.RecordNetwork(who, from) }
	if s.auth.NewcomerWaitMs(who, time.Now()) > 0 {
		user.WaitMs = func(now time.Time) int64 { return s.auth.NewcomerWaitMs(who, now) }
	}
	if s.cfg.Auth == auth.Proxy {
		user.MaxAge = s.cfg.AuthRecheck
	}
	return user
}

// checkOrigin keeps other sites from opening a session with a user's cookie.
// It accepts this host with either scheme (TLS may end at a proxy) and AllowedOrigins.
// It rejects all other origins, including "null" and a repeated header. With anyOrigin, they may watch without credentials.
// Browsers always send Origin here, so a request without it is accepted unless it authenticates by cookie.
func (s *Server) checkOrigin(r *http.Request, who auth.Identity) error {
	origins := r.Header.Values("Origin")
	switch {
	case len(origins) == 0 && who.By == auth.ByCookie:
		return problem.New(problem.Origin, "a cookie needs an Origin header; programs use a bearer token")
	case len(origins) == 0:
		return nil
	case len(origins) == 1 && (s.listsOrigin(origins[0]) || sameHost(origins[0], r.Host)):
		return nil
	case s.allowsAnyOrigin() && who.User == "" && r.Header["Cookie"] == nil && r.Header["Authorization"] == nil:
		return nil // a viewer. Even a cookie or password that we do not know may be what a proxy in front asks for
	}
	return problem.New(problem.Origin, "")
}

// parseOrigin parses an HTTP or HTTPS origin. It rejects anything besides scheme, host and port.
func parseOrigin(origin string) (*url.URL, bool) {
	u, err := url.Parse(origin)
	if err != nil || (u.Scheme != "http" && u.Scheme != "https") {
		return nil, false
	}
	return u, u.Scheme+"://"+u.Host == origin
}

// sameHost reports whether the origin is a page of host, which is a Host header.
func sameHost(origin, host string) bool {
	u, ok := parseOrigin(origin)
	if !ok {
		return false
	}
	port := ":80"
	if u.Scheme == "https" {
		port = ":443"
	}
	return host != "" && strings.EqualFold(strings.TrimSuffix(u.Host, port), strings.TrimSuffix(host, port))
}

// closeUnlessUpgraded sets "Connection: close" on the answer to an upgrade request. Only refusals carry it, because gorilla writes its own 101.
// Some proxies, such as Varnish, tunnel everything after an upgrade request.
// On an open connection, a client could then forge headers such as X-Forwarded-User.
func closeUnlessUpgraded(w http.ResponseWriter, r *http.Request) {
	if len(r.Header["Upgrade"]) > 0 { // proxies differ, so any Upgrade header counts
		w.Header().Set("Connection", "close")
	}
}
