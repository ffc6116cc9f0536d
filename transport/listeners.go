package transport

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"sync"
	"time"

	"github.com/placed-board/placed/transport/limit"
)

// Fixed limits of HTTP connections. A connection that exceeds one is closed.
const (
	headerTimeout   = 5 * time.Second  // to read a request's header
	responseTimeout = 60 * time.Second // to write a whole response
	idleTimeout     = 75 * time.Second // between requests
	headerBytesMax  = 32 * 1024        // cookies of a sign-in service may take half of it
)

// Bounds of one HTTP/2 connection. A client that reaches one has to wait.
const (
	requestsPerConnectionMax = 100      // open at once, event streams included
	http2FrameBytes          = 64 << 10 // of one received frame
	// Bytes that were received and not yet read. One request gets only half, so an unread body blocks no other.
	http2StreamBufferBytes     = 256 << 10
	http2ConnectionBufferBytes = 2 * http2StreamBufferBytes
)

// newHTTPServer returns an http.Server with the settings that all listeners share.
func newHTTPServer(cfg *Config, log *slog.Logger, handler http.Handler) *http.Server {
	return &http.Server{
		Handler:           handler,
		ReadHeaderTimeout: headerTimeout,
		ReadTimeout:       cfg.RequestTimeout,
		IdleTimeout:       idleTimeout,
		MaxHeaderBytes:    headerBytesMax,
		ErrorLog:          slog.NewLogLogger(log.Handler(), slog.LevelDebug),

		// Otherwise net/http answers "OPTIONS *" itself, and closeUnlessUpgraded never sees that request.
		DisableGeneralOptionsHandler: true,
	}
}

// newPublicServer returns the http.Server of the public listener.
func newPublicServer(cfg *Config, log *slog.Logger, handler http.Handler) *http.Server {
	server := newHTTPServer(cfg, log, handler)
	server.WriteTimeout = responseTimeout
	server.ConnContext = limit.ConnContext
	server.HTTP2 = &http.HTTP2Config{
		MaxConcurrentStreams:          requestsPerConnectionMax,
		WriteByteTimeout:              responseTimeout,
		MaxReadFrameSize:              http2FrameBytes,
		MaxReceiveBufferPerStream:     http2StreamBufferBytes,
		MaxReceiveBufferPerConnection: http2ConnectionBufferBytes,
	}
	return server
}

// ErrAdminListen says that the server cannot listen on Config.AdminListen.
var ErrAdminListen = errors.New("transport: listen for operators")

// sockets are the open listeners of a server. One that is not open is nil.
type sockets struct {
	public net.Listener
	second net.Listener // for Config.SecondListen
	admin  net.Listener
}

// listeners opens and closes the sockets of a server. It is safe for concurrent use.
type listeners struct {
	cfg    *Config
	log    *slog.Logger
	listen func(address string) (net.Listener, error)

	mu      sync.Mutex // guards the fields below
	sockets sockets
	closed  bool
}

// ListenTCP is the default of Deps.Listen. It returns a *net.TCPListener.
func ListenTCP(address string) (net.Listener, error) {
	// The kernel's keep-alive probes are off: sessions have pings, and requests have timeouts.
	config := net.ListenConfig{KeepAlive: -1}
	return config.Listen(context.Background(), "tcp", address)
}

// open binds the configured addresses, unless it has done so already.
func (l *listeners) open() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.closed {
		return http.ErrServerClosed
	}
	if l.sockets.public != nil {
		return nil
	}
	public, err := l.listen(l.cfg.Listen)
	if err != nil {
		return fmt.Errorf("transport: listen: %w", err)
	}
	opened := sockets{public: public}
	if l.cfg.AdminListen != "" {
		opened.admin, err = l.listen(l.cfg.AdminListen)
		if err != nil {
			public.Close()
			return fmt.Errorf("%w: %w", ErrAdminListen, err)
		}
	}
	if l.cfg.SecondListen != "" {
		opened.second, err = l.listen(l.cfg.SecondListen)
		if err != nil {
			l.log.Warn("cannot listen on the second public address: use the first one",
				"first", l.cfg.Listen, "err", err)
		}
	}
	l.sockets = opened
	return nil
}

// current returns the open sockets.
func (l *listeners) current() sockets {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.sockets
}

// setPublic makes ln the public listener.
func (l *listeners) setPublic(ln net.Listener) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.sockets.public = ln
}

// close closes all sockets. After that, open fails.
func (l *listeners) close() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.closed = true
	for _, ln := range []net.Listener{l.sockets.public, l.sockets.second, l.sockets.admin} {
		if ln != nil {
			ln.Close()
		}
	}
}
