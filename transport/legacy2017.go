package transport

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/admin"
	"github.com/placed-board/placed/transport/auth"
	"github.com/placed-board/placed/transport/internal/origin"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/transport/route"
	"github.com/placed-board/placed/wire"
)

// LegacyAPI is the HTTP and websocket API of r/place in 2017 (transport/place2017).
type LegacyAPI interface {
	Routes() []route.Route
	// WriteFailure answers with an error in the form of 2017. A wait of 0 means none.
	WriteFailure(w http.ResponseWriter, status int, wait time.Duration, message string)
	// SignIn returns the answer to a sign-in in the form of 2017: the user and the cookie's value, or the reason of a refusal.
	SignIn(user board.UserID, cookie, refused string) any
	// Refresh tells every page of 2017 to reload.
	Refresh()
}

// prefix2017 begins the paths of the 2017 API.
const prefix2017 = "/api/place/"

// drawPath2017 is where programs of 2017 place a tile.
const drawPath2017 = prefix2017 + "draw.json"

// routes2017 returns the routes of the 2017 API, if the server has it. docs/api-2017.md describes them.
func (s *Server) routes2017() []route.Route {
	if s.legacy == nil {
		return nil
	}
	return append(s.legacy.Routes(),
		route.Route{Method: "POST", Path: "/api/login", Role: route.Stranger, Handle: s.auth.Only(auth.Open, s.signin.PostLoginForm)},
		route.Route{Method: "POST", Path: "/post/login", Role: route.Stranger, Handle: s.auth.Only(auth.Open, s.signin.PostLoginForm)},
	)
}

// isBot2017 reports whether a cross-origin request may be from a 2017 bot, some of which send a foreign Origin.
// The route then relies on the bearer token or modhash against CSRF.
// A modhash is not enough if Sec-Fetch-Site reveals a browser, or with proxy sign-in, where browsers attach credentials automatically.
func (s *Server) isBot2017(r *http.Request) bool {
	if s.legacy == nil || r.URL.Path != drawPath2017 && r.URL.Path != prefix2017+"drawrect.json" {
		return false
	}
	if _, bearer := auth.CutBearer(r.Header.Get("Authorization")); bearer {
		return true // a page would need a CORS preflight, which these paths never grant
	}
	return r.Header.Get("Sec-Fetch-Site") == "" && s.cfg.Auth != auth.Proxy
}

// openLegacy builds the 2017 API, if there is one.
func (s *Server) openLegacy() error {
	if s.deps.LegacyAPI == nil {
		return nil
	}
	var err error
	if s.legacy, err = s.deps.LegacyAPI(&LegacyHost{s}); err != nil {
		return fmt.Errorf("transport: 2017 API: %w", err)
	}
	return nil
}

// LegacyHost is the server as the 2017 API sees it.
type LegacyHost struct{ s *Server }

// failLegacy answers and counts a problem in the form of 2017.
func (s *Server) failLegacy(w http.ResponseWriter, err error) {
	p := problem.From(err)
	s.problems.Count(p.Code)
	s.legacy.WriteFailure(w, p.Status, time.Duration(p.RetryAfterMs)*time.Millisecond, p.Title)
}

// Visitor returns the user of a request, or "" for an invalid token. It also reports whether the request has a bearer token, which pages of
// other sites cannot make a browser send.
func (h *LegacyHost) Visitor(r *http.Request) (user board.UserID, bearer bool) {
	who, err := h.s.auth.Identifier.Identify(r)
	if err != nil {
		return "", false
	}
	return who.User, who.By == auth.ByBearer
}

// NamesOf returns the names of users. After an error, IDs stand in for those that it could not read.
func (h *LegacyHost) NamesOf(ctx context.Context, users []board.UserID) (map[board.UserID]board.Name, error) {
	return h.s.deps.Names.NamesOf(ctx, users)
}

// Upgrade turns a request into a websocket that only listens, or answers why not. See ws.Server.Serve2017.
func (h *LegacyHost) Upgrade(w http.ResponseWriter, r *http.Request, join func(conn wire.Conn, handshake wire.Prepared), leave func(conn wire.Conn)) {
	if err := h.s.sessions.Serve2017(w, r, h.s.listenerSignedOut(r), join, leave); err != nil {
		h.s.failLegacy(w, err)
	}
}

// NewcomerWaitMs returns how long the user of a request still waits before the first tile.
func (h *LegacyHost) NewcomerWaitMs(r *http.Request) int64 {
	if h.s.deps.Board.Settings().NewcomerWaitMs == 0 {
		return 0 // saves checking the token again
	}
	who, _ := h.s.auth.Identifier.Identify(r)
	return h.s.auth.Newcomers.WaitMs(who, time.Now())
}

// Placing records the network of a user who is about to place a tile.
func (h *LegacyHost) Placing(r *http.Request, user board.UserID) {
	if !h.s.deps.Networks.NeedsRecord(user) {
		return // saves checking the token again
	}
	who, err := h.s.auth.Identifier.Identify(r)
	if err != nil {
		return
	}
	if onTurn := h.s.auth.Origins.RecordPlacement(who, h.s.auth.Origins.Of(r)); onTurn != nil {
		onTurn(0, 0) // bots place often, so the node soon knows them
	}
}

// Auth names how people sign in.
func (h *LegacyHost) Auth() string { return string(h.s.cfg.Auth) }

// Operator reports whether a request has the admin token, and returns the operator's claimed name.
// Without an operators' listener, no token is valid. wait is positive after too many wrong tokens.
// A valid user token does not count as wrong.
func (h *LegacyHost) Operator(r *http.Request) (by string, ok bool, wait time.Duration) {
	token, bearer := auth.CutBearer(r.Header.Get("Authorization"))
	if !bearer {
		return "", false, 0
	}
	if h.s.isAdmin(token) {
		h.s.metrics.adminCalls[adminOK].Inc()
		return admin.OperatorName(r), true, 0
	}
	if user, _ := h.Visitor(r); user != "" {
		return "", false, 0
	}
	h.s.metrics.adminCalls[adminDenied].Inc()
	if wait, ok := h.s.clients.TakeAdminFailure(h.s.clients.Of(r).Addr, time.Now()); !ok {
		return "", false, wait
	}
	why := "a request to the 2017 API came with a wrong admin token"
	if h.s.cfg.AdminListen == "" {
		why = "a request to the 2017 API came with a token, but no admin token is valid without an operators' listener (--admin-listen)"
	}
	h.s.log.Warn(why, "address", h.s.clients.Of(r).Addr, "path", r.URL.Path)
	return "", false, 0
}

// Secure reports whether the client uses TLS, to this node or to a proxy.
func (h *LegacyHost) Secure(r *http.Request) bool { return h.s.secure(r) }

// AllowedOrigin reports whether an origin may read responses (CORS).
func (h *LegacyHost) AllowedOrigin(r *http.Request, from string) bool {
	return origin.List(h.s.cfg.AllowedOrigins).Has(from) || origin.SameHost(from, r.Host)
}

// BasePath returns the prefix of all public paths, such as "/board", or "".
func (h *LegacyHost) BasePath() string { return h.s.cfg.BasePath }

// Draining reports whether the node refuses placements because it is stopping.
// It is false while other nodes can take them, but Upgrade still refuses new sessions.
func (h *LegacyHost) Draining() bool { return h.s.refusesPlacements() }

// adminRefresh answers POST /admin/v1/refresh, which tells all 2017 clients to reload.
func (s *Server) adminRefresh(w http.ResponseWriter, _ *http.Request) error {
	if s.legacy != nil {
		s.legacy.Refresh()
	}
	w.WriteHeader(http.StatusNoContent)
	return nil
}

// ServePage serves the page with inline scripts in its head.
// scripts returns pairs of element ID (or "") and source for the visitor, who may just have received an identity.
func (h *LegacyHost) ServePage(w http.ResponseWriter, r *http.Request, scripts func(user board.UserID) [][2]string) {
	user, _ := h.Visitor(r)
	user = cmp.Or(h.s.auth.Anonymous.Welcome(w, r), user)
	h.s.page.ServeWithScripts(w, r, scripts(user))
}
