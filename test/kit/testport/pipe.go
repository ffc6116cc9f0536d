package testport

import (
	"context"
	"net"
	"net/netip"
)

// PipeListener is a listener in memory. Virtual time would stand still while a goroutine waits for a real socket.
type PipeListener struct {
	conns  chan net.Conn
	closed context.Context
	close  context.CancelFunc
}

// NewPipeListener returns an open listener.
func NewPipeListener() *PipeListener {
	closed, cancel := context.WithCancel(context.Background())
	return &PipeListener{make(chan net.Conn), closed, cancel}
}

// Dial returns a connection that appears to come from an IP address. If the listener is closed, so is the connection.
func (l *PipeListener) Dial(from string) net.Conn {
	near, far := net.Pipe()
	select {
	case l.conns <- addressedConn{far, netip.MustParseAddr(from)}:
	case <-l.closed.Done():
		_ = far.Close()
	}
	return near
}

// Accept implements net.Listener.
func (l *PipeListener) Accept() (net.Conn, error) {
	select {
	case conn := <-l.conns:
		return conn, nil
	case <-l.closed.Done():
		return nil, net.ErrClosed
	}
}

// Close implements net.Listener.
func (l *PipeListener) Close() error {
	l.close()
	return nil
}

// Addr implements net.Listener.
func (l *PipeListener) Addr() net.Addr { return &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1), Port: 1} }

// addressedConn is a pipe whose other end has an address.
type addressedConn struct {
	net.Conn
	addr netip.Addr
}

func (c addressedConn) RemoteAddr() net.Addr {
	return net.TCPAddrFromAddrPort(netip.AddrPortFrom(c.addr, 4711))
}

// CloseWrite does nothing: a pipe has no halves.
func (addressedConn) CloseWrite() error { return nil }
