package transport

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"sync"
	"sync/atomic"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/reload"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/transport/admin"
	"github.com/placed-board/placed/transport/atlas"
	"github.com/placed-board/placed/transport/attachment"
	"github.com/placed-board/placed/transport/auth"
	"github.com/placed-board/placed/transport/directory"
	"github.com/placed-board/placed/transport/groups"
	"github.com/placed-board/placed/transport/histories"
	"github.com/placed-board/placed/transport/internal/origin"
	"github.com/placed-board/placed/transport/limit"
	"github.com/placed-board/placed/transport/live"
	"github.com/placed-board/placed/transport/liveboard"
	"github.com/placed-board/placed/transport/page"
	"github.com/placed-board/placed/transport/past"
	"github.com/placed-board/placed/transport/placing"
	"github.com/placed-board/placed/transport/preview"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/transport/rankings"
	"github.com/placed-board/placed/transport/route"
	"github.com/placed-board/placed/transport/signin"
	"github.com/placed-board/placed/transport/stream"
	"github.com/placed-board/placed/transport/ws"
)

// Server serves the public and the operators' listener of a node. Call New, then Run. Call Drain or Close from another goroutine.
type Server struct {
	cfg     Config
	deps    Deps
	log     *slog.Logger
	metrics *metrics

	problems  *problem.Writer
	clients   *limit.Clients
	auth      *auth.Authenticator
	sessions  *ws.Server
	streams   *stream.Server
	live      *live.Server
	adminAPI  *admin.API
	groupsAPI *groups.API

	liveboard *liveboard.API
	past      *past.API
	histories *histories.API
	page      *page.API
	preview   *preview.API
	atlas     *atlas.API
	rankings  *rankings.API
	directory *directory.API
	placing   *placing.API
	signin    *signin.API

	certificate *reload.Value[*tls.Certificate] // nil for plain HTTP

	publicMux   *route.Mux
	adminMux    *route.Mux // of the operators' listener
	crossOrigin *http.CrossOriginProtection
	gate        limit.Gate
	attachments *attachment.Store

	legacy LegacyAPI // of 2017; nil for none

	public            *http.Server
	admin             *http.Server
	stopAdmin         context.CancelFunc // ends streams on the admin listener
	draining          atomic.Bool
	plainTokenWarning sync.Once // the warning about operators without TLS

	mu       sync.Mutex // guards the fields below
	publicLn net.Listener
	secondLn net.Listener // nil without Config.SecondListen
	adminLn  net.Listener
	closed   bool
}

// New checks the configuration and builds a server that does not listen yet.
func New(cfg Config, deps Deps) (*Server, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	if deps.Sessions == nil || deps.Placer == nil || deps.Board == nil || deps.Admin == nil || deps.History == nil || deps.Past == nil || deps.Archive == nil ||
		deps.Events == nil || deps.ClusterInfo == nil || deps.Names == nil || deps.Networks == nil || deps.Groups == nil || deps.Maintenance == nil ||
		deps.Moderation == nil || deps.Workers == nil || deps.Log == nil || deps.Metrics == nil {
		return nil, errors.New("transport: a dependency is missing")
	}
	s := &Server{cfg: cfg, deps: deps, log: deps.Log}
	err := s.assemble()
	if err != nil {
		return nil, err
	}
	if err := s.openCertificate(); err != nil {
		return nil, err
	}
	s.crossOrigin = http.NewCrossOriginProtection()
	for _, o := range cfg.AllowedOrigins {
		if o == origin.Any {
			continue
		}
		if err := s.crossOrigin.AddTrustedOrigin(o); err != nil {
			return nil, fmt.Errorf("transport: allowed origin: %w", err)
		}
	}
	s.publicMux, s.adminMux = s.newPublicMux(), s.newAdminMux()
	deps.Names.WatchRevoked(func(users []board.UserID) {
		s.rankings.NamesChanged()
		s.sessions.SignOut(users)
	})
	deps.Names.WatchChanged(func(users []board.UserID) {
		s.rankings.NamesChanged()
		s.sessions.Reconnect(users) // the page learns its name and role whenever it connects
	})

	s.public = s.newHTTPServer(s.clients.BoundOpenRequests(s.servePublic))
	s.public.WriteTimeout = responseTimeout
	s.public.HTTP2 = &http.HTTP2Config{
		MaxConcurrentStreams: requestsPerConnectionMax, WriteByteTimeout: responseTimeout, MaxReadFrameSize: http2FrameBytes,
		MaxReceiveBufferPerStream: http2StreamBufferBytes, MaxReceiveBufferPerConnection: http2ConnectionBufferBytes,
	}
	s.public.ConnContext = limit.ConnContext

	adminCtx, stop := context.WithCancel(context.Background())
	s.stopAdmin = stop
	s.admin = s.newHTTPServer(s.adminHandler())
	s.admin.BaseContext = func(net.Listener) context.Context { return adminCtx }
	s.admin.ConnContext = withSniffConn
	return s, nil
}

// newHTTPServer returns an http.Server with the settings that both listeners share.
func (s *Server) newHTTPServer(handler http.Handler) *http.Server {
	return &http.Server{
		Handler:           handler,
		ReadHeaderTimeout: headerTimeout,
		ReadTimeout:       s.cfg.RequestTimeout,
		IdleTimeout:       idleTimeout,
		MaxHeaderBytes:    headerBytesMax,
		ErrorLog:          slog.NewLogLogger(s.log.Handler(), slog.LevelDebug),

		DisableGeneralOptionsHandler: true, // otherwise net/http answers "OPTIONS *" itself, bypassing closeUnlessUpgraded
	}
}

// ErrAdminListen says that the operators' address cannot be listened on.
var ErrAdminListen = errors.New("transport: listen for operators")

// Listen binds both addresses, so that Addr and AdminAddr are known. Run calls it if needed. An empty AdminListen binds
// no admin listener.
func (s *Server) Listen() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed {
		return http.ErrServerClosed
	}
	if s.publicLn != nil {
		return nil
	}
	ln, err := s.listenOn(s.cfg.Listen)
	if err != nil {
		return fmt.Errorf("transport: listen: %w", err)
	}
	if s.cfg.AdminListen != "" {
		adminLn, err := s.listenOn(s.cfg.AdminListen)
		if err != nil {
			ln.Close()
			return fmt.Errorf("%w: %w", ErrAdminListen, err)
		}
		s.adminLn = adminLn
	}
	if s.cfg.SecondListen != "" {
		if s.secondLn, err = s.listenOn(s.cfg.SecondListen); err != nil {
			s.log.Warn("cannot listen on the second public address: use the first one", "first", s.cfg.Listen, "err", err)
		}
	}
	s.publicLn = ln
	return nil
}

// listenOn opens one listener.
func (s *Server) listenOn(address string) (net.Listener, error) {
	if s.deps.Listen != nil {
		return s.deps.Listen(address)
	}
	// The kernel's keep-alive probes are off: sessions have pings, requests have timeouts.
	lc := net.ListenConfig{KeepAlive: -1}
	return lc.Listen(context.Background(), "tcp", address)
}

// Addr returns the public listener's address, nil before Listen.
func (s *Server) Addr() net.Addr {
	s.mu.Lock()
	defer s.mu.Unlock()
	return addrOf(s.publicLn)
}

// AdminAddr returns the admin listener's address, nil before Listen and without one.
func (s *Server) AdminAddr() net.Addr {
	s.mu.Lock()
	defer s.mu.Unlock()
	return addrOf(s.adminLn)
}

func addrOf(ln net.Listener) net.Addr {
	if ln == nil {
		return nil
	}
	return ln.Addr()
}

// Run serves until ctx ends, a listener fails, or Drain or Close is called. Cancelling ctx closes all connections immediately. For a graceful
// shutdown, call Drain first. It returns nil unless a listener failed.
func (s *Server) Run(ctx context.Context) error {
	if err := s.Listen(); err != nil {
		return err
	}
	s.mu.Lock()
	ln, secondLn, adminLn := s.publicLn, s.secondLn, s.adminLn
	s.mu.Unlock()
	ended := make(chan error, 3)
	serving := 1
	if adminLn != nil {
		serving++
		adminLn = s.adminTLS(adminLn) // logs its warning before the node answers any request
		go func() { ended <- s.ServeAdmin(adminLn) }()
	}
	if secondLn != nil {
		serving++
		go func() { ended <- s.acceptPublic(secondLn) }()
	}
	go func() { ended <- s.Serve(ln) }()
	stopWorkers := s.deps.Workers.StartAll(s.sessions.GroupsWorker(), s.strangersWorker(), s.past.Worker(s.overloaded))
	defer stopWorkers()
	var failed error
	for done := ctx.Done(); serving > 0; {
		select {
		case <-done:
			s.Close()
			done = nil // keep waiting for the listeners
		case err := <-ended:
			serving--
			if err != nil {
				failed = errors.Join(failed, fmt.Errorf("transport: serve: %w", err))
				s.Close()
			}
		}
	}
	return failed
}

// Serve serves the public routes on ln until Drain or Close. It uses TLS if there is a certificate.
func (s *Server) Serve(ln net.Listener) error {
	s.mu.Lock()
	s.publicLn = ln
	s.mu.Unlock()
	return s.acceptPublic(ln)
}

func (s *Server) acceptPublic(ln net.Listener) error {
	return ignoreClosed(s.public.Serve(s.publicTLS(s.clients.Listener(ln))))
}

// ServeAdmin serves the operators' routes on ln until Drain or Close. It adds no TLS.
func (s *Server) ServeAdmin(ln net.Listener) error { return ignoreClosed(s.admin.Serve(ln)) }

func ignoreClosed(err error) error {
	if errors.Is(err, http.ErrServerClosed) {
		return nil
	}
	return err
}

// Drain shuts down gracefully within ctx. First /readyz fails. After DrainNotice, the public listener closes and event streams end.
// Sessions are asked to move, and after DrainMove the rest are closed with wire.CloseRestart. Running requests finish, then the operators'
// listener closes. The error is that of ctx if something had to be cut off.
func (s *Server) Drain(ctx context.Context) error {
	if s.draining.Swap(true) {
		return errors.New("transport: already draining")
	}
	s.log.Info("draining", "sessions", s.sessions.Count())
	worker.Sleep(ctx, s.cfg.DrainNotice)
	s.streams.Close()
	shut := make(chan error, 1)
	go func() { shut <- s.public.Shutdown(ctx) }()

	s.sessions.Drain(ctx)
	err := <-shut
	s.stopAdmin()
	err = errors.Join(err, s.admin.Shutdown(ctx))
	s.log.Info("drained", "sessions_left", s.sessions.Count())
	return errors.Join(err, s.Close())
}

// Close closes all listeners, requests and sessions immediately. It may be called more than once.
func (s *Server) Close() error {
	s.draining.Store(true)
	s.stopAdmin()
	err := errors.Join(s.public.Close(), s.admin.Close())
	s.mu.Lock()
	s.closed = true
	for _, ln := range []net.Listener{s.publicLn, s.secondLn, s.adminLn} {
		if ln != nil {
			ln.Close() // in case it was never served
		}
	}
	s.mu.Unlock()
	s.streams.Close()
	s.sessions.Close()
	return err
}

// refusesPlacements reports whether the node refuses placements because it is stopping and no other node can take them.
func (s *Server) refusesPlacements() bool {
	return s.draining.Load() && !s.deps.ClusterInfo.OthersServe()
}

// Auth returns the server's authenticator.
func (s *Server) Auth() *auth.Authenticator { return s.auth }
