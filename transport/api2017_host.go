package transport

import (
	"context"
	"net/http"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/admin"
	"github.com/placed-board/placed/transport/auth"
	"github.com/placed-board/placed/transport/internal/naming"
	"github.com/placed-board/placed/transport/internal/origin"
	"github.com/placed-board/placed/transport/internal/pageurl"
	"github.com/placed-board/placed/transport/page"
	"github.com/placed-board/placed/transport/ws"
	"github.com/placed-board/placed/wire"
)

// Host2017 gives the 2017 API what it needs from the server. It implements place2017.Host.
type Host2017 struct {
	auth       *auth.Authenticator
	access     *access
	adminToken *adminToken
	names      naming.Directory
	sessions   *ws.Server
	page       *page.API
	urls       *pageurl.Builder
	origins    origin.List
	health     *health
	writeError func(http.ResponseWriter, error) // in the format of 2017
}

// Visitor returns the person behind a request. Their user ID is "" without a valid token.
func (h *Host2017) Visitor(r *http.Request) *auth.Player {
	who, err := h.auth.Identifier.Identify(r)
	if err != nil {
		who = auth.Identity{}
	}
	return h.auth.Player(r, who)
}

// NamesOf returns the names of users. After an error, IDs stand in for those that it could not read.
func (h *Host2017) NamesOf(ctx context.Context, users []board.UserID) (map[board.UserID]board.Name, error) {
	return h.names.NamesOf(ctx, users)
}

// Upgrade turns a request into a websocket that only listens, or answers why it cannot. See ws.Server.Serve2017.
func (h *Host2017) Upgrade(
	w http.ResponseWriter,
	r *http.Request,
	join func(conn wire.Conn, handshake wire.Prepared),
	leave func(conn wire.Conn),
) {
	if err := h.sessions.Serve2017(w, r, h.access.signedOutCheck(r), join, leave); err != nil {
		h.writeError(w, err)
	}
}

// Auth names how people sign in.
func (h *Host2017) Auth() string { return string(h.auth.Mode()) }

// Operator reports whether a request has the admin token, and returns the name that the operator has given.
// wait is positive after too many wrong tokens. A user's valid token does not count as wrong.
func (h *Host2017) Operator(r *http.Request) (by string, ok bool, wait time.Duration) {
	token, bearer := auth.CutBearer(r.Header.Get("Authorization"))
	if !bearer {
		return "", false, 0
	}
	if h.adminToken.matches(token) {
		h.adminToken.recordRight()
		return admin.OperatorName(r), true, 0
	}
	if h.Visitor(r).User != "" {
		return "", false, 0
	}
	message := "a request to the 2017 API came with a wrong admin token"
	if !h.adminToken.exists() {
		message = "a request to the 2017 API came with a token, " +
			"but no admin token is valid without an operators' listener (--admin-listen)"
	}
	wait, _ = h.adminToken.recordWrong(r, message)
	return "", false, wait
}

// Secure reports whether the client uses TLS, to this node or to a proxy.
func (h *Host2017) Secure(r *http.Request) bool { return h.urls.Secure(r) }

// AllowedOrigin reports whether an origin may read responses (CORS).
func (h *Host2017) AllowedOrigin(r *http.Request, from string) bool {
	return h.origins.Trusts(from, r.Host)
}

// BasePath returns the prefix of all public paths, such as "/board", or "".
func (h *Host2017) BasePath() string { return h.urls.BasePath }

// Draining reports whether the node refuses placements because it is stopping.
// It is false while other nodes can take them, but Upgrade still refuses new sessions.
func (h *Host2017) Draining() bool { return h.health.refusesPlacements() }

// ServePage serves the page with inline scripts in its head. A new visitor gets an identity first.
// scripts returns the scripts for a user, as pairs of an element ID (or "") and a source.
func (h *Host2017) ServePage(w http.ResponseWriter, r *http.Request, scripts func(*auth.Player) [][2]string) {
	visitor := h.Visitor(r)
	newcomer := h.auth.Anonymous.Welcome(w, r)
	if newcomer.User != "" {
		visitor = h.auth.Player(r, newcomer)
	}
	h.page.ServeWithScripts(w, r, scripts(visitor))
}
