package transport

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"

	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/transport/internal/sniff"
	"github.com/placed-board/placed/transport/limit"
)

// Listen binds the configured addresses, so that Addr and AdminAddr are known. Run calls it if needed.
func (s *Server) Listen() error { return s.listeners.open() }

// Addr returns the public listener's address, or nil before Listen.
func (s *Server) Addr() net.Addr { return addrOf(s.listeners.current().public) }

// AdminAddr returns the admin listener's address. It returns nil before Listen, and if there is no such listener.
func (s *Server) AdminAddr() net.Addr { return addrOf(s.listeners.current().admin) }

func addrOf(ln net.Listener) net.Addr {
	if ln == nil {
		return nil
	}
	return ln.Addr()
}

// Run serves until ctx ends, a listener fails, or Drain or Close is called. It returns nil unless a listener failed.
// Cancelling ctx closes all connections immediately. For a graceful shutdown, call Drain first.
func (s *Server) Run(ctx context.Context) error {
	if err := s.Listen(); err != nil {
		return err
	}
	open := s.listeners.current()
	ended := make(chan error)
	serving := 0
	start := func(serve func(net.Listener) error, ln net.Listener) {
		serving++
		go func() { ended <- serve(ln) }()
	}
	if open.admin != nil { // first, so that adminTLS logs its warning before the node answers any request
		start(s.ServeAdmin, s.adminTLS(open.admin))
	}
	if open.second != nil {
		start(s.acceptPublic, open.second)
	}
	start(s.acceptPublic, open.public)

	stopWorkers := s.deps.Workers.StartAll(
		s.sessions.GroupsWorker(),
		strangersWorker(s.access, s.sessions),
		dutiesWorker(s.deps.Board.Duties, s.sessions),
		s.past.Worker(s.admission.overloaded),
	)
	defer stopWorkers()

	var failed error
	done := ctx.Done()
	for serving > 0 {
		select {
		case <-done:
			s.Close()
			done = nil // from now on, wait only for the listeners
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
	s.listeners.setPublic(ln)
	return s.acceptPublic(ln)
}

func (s *Server) acceptPublic(ln net.Listener) error {
	limited := s.clients.Listener(ln)
	return ignoreClosed(s.public.Serve(s.certificate.PublicListener(limited)))
}

// ServeAdmin serves the operators' routes on ln until Drain or Close. It adds no TLS.
func (s *Server) ServeAdmin(ln net.Listener) error { return ignoreClosed(s.admin.Serve(ln)) }

// adminTLS lets operators choose between TLS and plain HTTP, if there is a certificate.
// Without one, it logs a warning if other machines can reach ln.
func (s *Server) adminTLS(ln net.Listener) net.Listener {
	if s.certificate.Enabled() {
		return sniff.NewListener(ln, s.certificate.TLSConfig())
	}
	if !limit.AddressOf(ln.Addr()).IsLoopback() {
		const warning = "the operators' listener is open to other machines without TLS, " +
			"so the admin token can be intercepted. " +
			"Give placed a certificate (--tls-cert, --tls-key), or let --admin-listen be on localhost"
		s.log.Warn(warning, "address", ln.Addr())
	}
	return ln
}

// ServePlain serves handler on ln without TLS, until ctx ends. The certificate authority needs such a listener.
// Its connections count against the limit of their address, and carry one request each.
func (s *Server) ServePlain(ctx context.Context, ln net.Listener, handler http.Handler) {
	plain := newHTTPServer(&s.cfg, s.log, handler)
	plain.WriteTimeout = responseTimeout
	plain.SetKeepAlivesEnabled(false)
	stop := context.AfterFunc(ctx, func() { plain.Close() })
	defer stop()
	if err := ignoreClosed(plain.Serve(s.clients.Listener(ln))); err != nil {
		s.log.Error("the listener for plain HTTP has failed, so the certificate cannot be renewed: restart placed",
			"err", err)
	}
}

func ignoreClosed(err error) error {
	if errors.Is(err, http.ErrServerClosed) {
		return nil
	}
	return err
}

// ShedSessions gradually asks clients to reconnect, until the node has count websockets fewer. It does not block.
func (s *Server) ShedSessions(count int) { s.sessions.ShedSessions(count) }

// Drain shuts the server down gracefully, in these steps:
//
//  1. /readyz fails, so that load balancers notice.
//  2. After Config.DrainNotice, the public listener closes and event streams end.
//  3. Sessions are asked to move. After Config.DrainMove, the rest are closed with wire.CloseRestart.
//  4. Running requests finish, then the admin listener closes.
//
// If ctx ends first, Drain cuts off what is left and returns the error of ctx.
func (s *Server) Drain(ctx context.Context) error {
	alreadyDraining := s.health.draining.Swap(true)
	if alreadyDraining {
		return errors.New("transport: already draining")
	}
	s.log.Info("draining", "sessions", s.sessions.Count())
	worker.Sleep(ctx, s.cfg.DrainNotice)

	s.streams.Close()
	publicDone := make(chan error, 1)
	go func() { publicDone <- s.public.Shutdown(ctx) }()
	s.sessions.Drain(ctx)
	publicErr := <-publicDone

	s.stopAdmin()
	adminErr := s.admin.Shutdown(ctx)
	s.log.Info("drained", "sessions_left", s.sessions.Count())
	return errors.Join(publicErr, adminErr, s.Close())
}

// Close closes all listeners, requests and sessions immediately. It may be called more than once.
func (s *Server) Close() error {
	s.health.draining.Store(true)
	s.stopAdmin()
	err := errors.Join(s.public.Close(), s.admin.Close())
	s.listeners.close() // in case they were never served
	s.streams.Close()
	s.sessions.Close()
	return err
}
