// Package sniff accepts both TLS and plain HTTP on one port, and tells them apart by the first byte.
// The admin listener uses it, so that adding a certificate breaks no existing client.
//
// Begin with NewListener.
package sniff

import (
	"context"
	"crypto/tls"
	"net"
	"net/http"
	"sync"
	"sync/atomic"
)

// tlsHandshake is the first byte of every TLS connection, and of no HTTP request.
const tlsHandshake = 22

// NewListener returns a listener whose connections speak TLS if their client begins with a handshake.
func NewListener(ln net.Listener, config *tls.Config) net.Listener {
	return &listener{Listener: ln, config: config}
}

type listener struct {
	net.Listener
	config *tls.Config
}

// Accept implements net.Listener.
func (l *listener) Accept() (net.Conn, error) {
	raw, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return &conn{Conn: raw, config: l.config}, nil
}

type connKey struct{}

// ConnContext is the hook for http.Server.ConnContext that DeclinedTLS needs.
func ConnContext(ctx context.Context, c net.Conn) context.Context {
	return context.WithValue(ctx, connKey{}, c)
}

// DeclinedTLS reports whether a request came over plain HTTP to a listener of this package.
func DeclinedTLS(r *http.Request) bool {
	c, ok := r.Context().Value(connKey{}).(*conn)
	return ok && c.secure.Load() == nil
}

// conn chooses its protocol in the first Read. Nothing may be written before that.
type conn struct {
	net.Conn // the raw connection
	config   *tls.Config
	once     sync.Once // runs chooseProtocol
	plain    peekedConn
	secure   atomic.Pointer[tls.Conn] // nil for plain HTTP
}

func (c *conn) chooseProtocol() {
	first := make([]byte, 1)
	n, _ := c.Conn.Read(first) // the next Read returns the same error
	c.plain = peekedConn{Conn: c.Conn, peeked: first[:n]}
	if n == 1 && first[0] == tlsHandshake {
		c.secure.Store(tls.Server(&c.plain, c.config))
	}
}

// Read implements net.Conn.
func (c *conn) Read(p []byte) (int, error) {
	c.once.Do(c.chooseProtocol)
	if secure := c.secure.Load(); secure != nil {
		return secure.Read(p)
	}
	return c.plain.Read(p)
}

// Write implements net.Conn.
func (c *conn) Write(p []byte) (int, error) {
	if secure := c.secure.Load(); secure != nil {
		return secure.Write(p)
	}
	return c.Conn.Write(p)
}

// Close implements net.Conn.
func (c *conn) Close() error {
	if secure := c.secure.Load(); secure != nil {
		return secure.Close()
	}
	return c.Conn.Close()
}

// peekedConn is a connection whose first bytes were already read. Read returns them again.
type peekedConn struct {
	net.Conn
	peeked []byte
}

// Read implements net.Conn.
func (c *peekedConn) Read(p []byte) (int, error) {
	if len(c.peeked) > 0 {
		n := copy(p, c.peeked)
		c.peeked = c.peeked[n:]
		return n, nil
	}
	return c.Conn.Read(p)
}
