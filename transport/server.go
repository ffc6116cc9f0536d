package transport

import (
	"context"
	"errors"
	"log/slog"
	"net"
	"net/http"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/about"
	"github.com/placed-board/placed/transport/admin"
	"github.com/placed-board/placed/transport/admin/mappage"
	"github.com/placed-board/placed/transport/atlas"
	"github.com/placed-board/placed/transport/auth"
	"github.com/placed-board/placed/transport/blocklist"
	"github.com/placed-board/placed/transport/directory"
	"github.com/placed-board/placed/transport/eventstream"
	"github.com/placed-board/placed/transport/fullboard"
	"github.com/placed-board/placed/transport/groups"
	"github.com/placed-board/placed/transport/internal/certificate"
	"github.com/placed-board/placed/transport/internal/pageurl"
	"github.com/placed-board/placed/transport/internal/sniff"
	"github.com/placed-board/placed/transport/limit"
	"github.com/placed-board/placed/transport/page"
	"github.com/placed-board/placed/transport/pastboard"
	"github.com/placed-board/placed/transport/placementlog"
	"github.com/placed-board/placed/transport/placing"
	"github.com/placed-board/placed/transport/polling"
	"github.com/placed-board/placed/transport/preview"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/transport/rankings"
	"github.com/placed-board/placed/transport/route"
	"github.com/placed-board/placed/transport/signin"
	"github.com/placed-board/placed/transport/ws"
)

// Server serves the public listener and the admin listener of a node.
// Call New, then Run. Call Drain or Close from another goroutine.
type Server struct {
	cfg     Config
	deps    Deps
	log     *slog.Logger
	metrics *metrics

	// The listeners and their HTTP servers.
	listeners   *listeners
	certificate *certificate.Source
	urls        *pageurl.Builder
	public      *http.Server
	admin       *http.Server
	stopAdmin   context.CancelFunc // cancels the requests on the admin listener, which ends its streams
	health      *health

	// What a request passes on the way to its handler.
	clients     *limit.Clients
	crossOrigin *http.CrossOriginProtection
	admission   *admission
	meter       *limit.Meter
	auth        *auth.Authenticator
	blocklist   *blocklist.Filter
	access      *access
	adminToken  *adminToken
	catchUp     *catchUp
	publicMux   *route.Mux
	adminMux    *route.Mux
	problems    *problem.Writer

	// Long-lived connections.
	sessions *ws.Server
	streams  *eventstream.Server

	// The handlers. routes.go says which routes they serve.
	about       *about.API
	adminAPI    *admin.API
	mapPage     *mappage.API
	atlas       *atlas.API
	directory   *directory.API
	events      *eventStream
	groupsAPI   *groups.API
	histories   *placementlog.API
	clients2017 *clients2017
	live        *polling.Server
	fullboard   *fullboard.API
	page        *page.API
	past        *pastboard.API
	placing     *placing.API
	preview     *preview.API
	rankings    *rankings.API
	signin      *signin.API
}

// New checks the configuration and builds a server that does not listen yet.
func New(cfg Config, deps Deps) (*Server, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	if !deps.complete() {
		return nil, errors.New("transport: a dependency is missing")
	}
	s := &Server{cfg: cfg, deps: deps, log: deps.Log}
	if err := s.assemble(); err != nil {
		return nil, err
	}
	s.publicMux = s.newPublicMux()
	s.adminMux = s.newAdminMux()

	deps.Names.WatchRevoked(func(users []board.UserID) {
		s.rankings.NamesChanged()
		s.sessions.SignOut(users)
	})
	deps.Names.WatchChanged(func(users []board.UserID) {
		s.rankings.NamesChanged()
		s.sessions.Reconnect(users) // the page learns its name and role whenever it connects
	})

	s.public = newPublicServer(&cfg, s.log, s.clients.BoundOpenRequests(s.servePublic))

	adminCtx, stopAdmin := context.WithCancel(context.Background())
	s.stopAdmin = stopAdmin
	s.admin = newHTTPServer(&cfg, s.log, http.HandlerFunc(s.serveOperator))
	s.admin.BaseContext = func(net.Listener) context.Context { return adminCtx }
	s.admin.ConnContext = sniff.ConnContext
	return s, nil
}

// Auth returns the server's authenticator.
func (s *Server) Auth() *auth.Authenticator { return s.auth }

// pollAbovePercent is the share of Config.SessionsMax above which new pages poll. The rest is left to programs.
const pollAbovePercent = 90

// pagesPoll reports whether pages should poll the live feed instead of opening a websocket.
func (s *Server) pagesPoll() bool {
	if s.deps.Board.Settings().Polling {
		return true
	}
	sessions, sessionsMax := int64(s.sessions.Count()), int64(s.cfg.SessionsMax)
	return sessions*100 > sessionsMax*pollAbovePercent
}
