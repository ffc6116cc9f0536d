package transport

import (
	"context"
	"crypto/tls"
	"net"
	"net/http"
	"net/netip"
	"sync"
	"sync/atomic"

	"github.com/placed-board/placed/transport/limit"
)

// With a certificate, the operators' listener accepts both TLS and plain HTTP on one port, and detects TLS by the first byte.
// Adding a certificate therefore breaks no existing client.

// adminTLS lets the operators' clients choose TLS, if there is a certificate. Without one it warns when other machines reach ln.
func (s *Server) adminTLS(ln net.Listener) net.Listener {
	if s.certificate != nil {
		return &eitherListener{Listener: ln, config: s.tlsConfig()}
	}
	if !limit.AddressOf(ln.Addr()).IsLoopback() {
		s.log.Warn("the operators' listener is open to other machines without TLS, so the admin token can be read on its way. "+
			"Give placed a certificate (--tls-cert, --tls-key), or let --admin-listen be on localhost", "address", ln.Addr())
	}
	return ln
}

// warnOfPlainToken says once that a token came from another machine over plain HTTP although there is a certificate.
func (s *Server) warnOfPlainToken(r *http.Request, from netip.Addr) {
	c, ok := r.Context().Value(eitherConnKey{}).(*eitherConn)
	if !ok || c.secure.Load() != nil || from.IsLoopback() {
		return
	}
	s.plainToken.Do(func() {
		s.log.Warn("a token for the operators' listener came over plain HTTP, where others can read it: write https:// in its address", "address", from)
	})
}

type eitherListener struct {
	net.Listener
	config *tls.Config
}

// Accept returns the next connection as an *eitherConn.
func (l *eitherListener) Accept() (net.Conn, error) {
	nc, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return &eitherConn{Conn: nc, config: l.config}, nil
}

// eitherConn is a connection that speaks TLS if its client begins with it. Nothing may be written before the first Read.
type eitherConn struct {
	net.Conn // the raw connection
	config   *tls.Config
	begin    sync.Once
	plain    begunConn
	secure   atomic.Pointer[tls.Conn] // nil for plain HTTP
}

type eitherConnKey struct{}

// withEitherConn is the http.Server hook that lets handlers find the connection.
func withEitherConn(ctx context.Context, nc net.Conn) context.Context {
	return context.WithValue(ctx, eitherConnKey{}, nc)
}

// tlsHandshake is the first byte of every TLS connection, and of no HTTP request.
const tlsHandshake = 22

// Read implements net.Conn.
func (c *eitherConn) Read(p []byte) (int, error) {
	c.begin.Do(func() {
		first := make([]byte, 1)
		n, _ := c.Conn.Read(first) // the next Read returns the same error
		c.plain = begunConn{Conn: c.Conn, begun: first[:n]}
		if n == 1 && first[0] == tlsHandshake {
			c.secure.Store(tls.Server(&c.plain, c.config))
		}
	})
	if secure := c.secure.Load(); secure != nil {
		return secure.Read(p)
	}
	return c.plain.Read(p)
}

// Write implements net.Conn.
func (c *eitherConn) Write(p []byte) (int, error) {
	if secure := c.secure.Load(); secure != nil {
		return secure.Write(p)
	}
	return c.Conn.Write(p)
}

// Close implements net.Conn.
func (c *eitherConn) Close() error {
	if secure := c.secure.Load(); secure != nil {
		return secure.Close()
	}
	return c.Conn.Close()
}

// begunConn is a connection of which some bytes were read already; Read returns them first.
type begunConn struct {
	net.Conn
	begun []byte
}

// Read implements net.Conn.
func (c *begunConn) Read(p []byte) (int, error) {
	if len(c.begun) > 0 {
		n := copy(p, c.begun)
		c.begun = c.begun[n:]
		return n, nil
	}
	return c.Conn.Read(p)
}
