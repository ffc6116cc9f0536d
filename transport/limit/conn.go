package limit

import (
	"cmp"
	"context"
	"net"
	"net/http"
	"net/netip"
	"sync/atomic"
	"time"

	"github.com/placed-board/placed/transport/problem"
)

// Listener wraps ln, so that its connections count against the limit of their address.
func (l *Clients) Listener(ln net.Listener) net.Listener { return &listener{Listener: ln, clients: l} }

// listener counts connections by address. A connection above the limit gets an answer that says so.
// Above twice the limit, it is closed at once.
type listener struct {
	net.Listener
	clients *Clients
}

// Accept returns the next connection as a *Conn.
func (ln *listener) Accept() (net.Conn, error) {
	l := ln.clients
	for {
		nc, err := ln.Listener.Accept()
		if err != nil {
			l.refusalLog.acceptFailed(err)
			return nil, err
		}
		c := &Conn{Conn: nc, clients: l, Addr: AddressOf(nc.RemoteAddr())}
		c.Unlimited = l.exempt(c.Addr)
		if c.Unlimited || contains(l.cfg.TrustedProxies, c.Addr) {
			return c, nil // a proxy's clients are counted separately: see forwarded.go
		}
		entry, used := l.connect(c.Addr, time.Now())
		c.entry.Store(entry)
		c.overLimit = used != withinLimit
		if used != overTwiceLimit {
			return c, nil
		}
		l.problems.Count(problem.Connections)
		c.Close()
	}
}

// AddressOf returns the IP address of a TCP endpoint, or the zero Addr.
func AddressOf(a net.Addr) netip.Addr {
	if tcp, ok := a.(*net.TCPAddr); ok {
		return tcp.AddrPort().Addr().Unmap()
	}
	return netip.Addr{}
}

// Conn is one accepted connection, with what is known of its address. Its embedded Conn is a *net.TCPConn unless a test
// or a wrapper listens.
type Conn struct {
	net.Conn
	clients   *Clients
	entry     atomic.Pointer[client] // nil when it is not counted
	Addr      netip.Addr
	closed    atomic.Bool
	watcher   atomic.Bool // it is counted among the connections of direct watchers
	Unlimited bool
	overLimit bool // above ConnectionsPerAddress when it came

	// For a request from a proxy, Resolve creates a stand-in Conn with the client's address and these fields.
	trusted   bool   // the proxy is in Config.TrustedProxies
	HTTPS     bool   // the client reached the proxy over TLS
	proxy     *Conn  // the proxy's connection; nil for all others
	forwarded string // how X-Forwarded-For was used, such as forwardedClaimed
}

// Close closes the connection and stops counting it. It may be called more than once.
func (c *Conn) Close() error {
	c.closed.Store(true)
	c.release()
	c.releaseWatcher()
	return c.Conn.Close()
}

func (c *Conn) release() {
	if entry := c.entry.Swap(nil); entry != nil {
		c.clients.addresses.release(entry, time.Now())
	}
}

// CloseWrite shuts down the sending side. If the connection cannot do that, it closes.
func (c *Conn) CloseWrite() error {
	if half, ok := c.Conn.(interface{ CloseWrite() error }); ok {
		return half.CloseWrite()
	}
	return c.Close()
}

type connKey struct{}

// ConnContext is the http.Server hook that lets handlers find the connection.
func ConnContext(ctx context.Context, nc net.Conn) context.Context {
	for {
		switch c := nc.(type) {
		case *Conn:
			return context.WithValue(ctx, connKey{}, c)
		case interface{ NetConn() net.Conn }: // *tls.Conn
			nc = c.NetConn()
		default:
			return ctx
		}
	}
}

// Of returns the connection of a request, or a stand-in with the client's address behind a proxy.
func (l *Clients) Of(r *http.Request) *Conn {
	if c, ok := r.Context().Value(connKey{}).(*Conn); ok {
		return c
	}
	c := &Conn{clients: l}
	if ap, err := netip.ParseAddrPort(r.RemoteAddr); err == nil {
		c.Addr = ap.Addr().Unmap()
	}
	c.Unlimited = l.exempt(c.Addr)
	return c
}

// Proxied reports whether the request came through a trusted proxy.
func (c *Conn) Proxied() bool { return c.trusted }

// Peer returns the address at the other end of the socket. Behind a proxy, it is the proxy's.
func (c *Conn) Peer() netip.Addr { return cmp.Or(c.proxy, c).Addr }
