package node

import (
	"net"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/placed-board/placed/transport"
)

// This file keeps the server's sockets open during a restart, if the kernel has chosen their ports. The kernel would
// give a closed port to the next program that asks for any port, and the restart would fail.
// Other ports close as usual, so that a load balancer is refused at once and tries another node.

// openListener opens a listener for the server. If the kernel chooses the port, the State keeps the socket.
func (n *Node) openListener(address string) (net.Listener, error) {
	if n.deps.Listen != nil {
		return n.deps.Listen(address)
	}
	if !strings.HasSuffix(address, ":0") {
		return n.reopenListener(address)
	}
	socket, err := transport.ListenTCP(address)
	if err != nil {
		return nil, err
	}
	n.state.sockets = append(n.state.sockets, socket.(*net.TCPListener))
	return n.reopenListener(socket.Addr().String())
}

// reopenListener listens on the socket that the State keeps for an address, or else on a new one.
func (n *Node) reopenListener(address string) (net.Listener, error) {
	for _, socket := range n.state.sockets {
		if socket.Addr().String() == address {
			return &keptListener{socket: socket, isLastUse: n.stopsForGood}, nil
		}
	}
	return transport.ListenTCP(address)
}

// stopsForGood reports whether the node stops, and has not asked for a restart.
func (n *Node) stopsForGood() bool { return n.running.Err() != nil && !n.restarts() }

// closeSockets closes the sockets that the State keeps.
func (s *State) closeSockets() {
	for _, socket := range s.sockets {
		socket.Close()
	}
	s.sockets = nil
}

// keptListener is one server's use of a socket that the State keeps.
// After Close, new connections wait in the socket's backlog for the next server.
type keptListener struct {
	socket    *net.TCPListener
	isLastUse func() bool // if it reports true, Close closes the socket too

	closed    atomic.Bool
	closeOnce sync.Once
	accepting sync.Mutex // held during Accept
}

// Accept implements net.Listener.
func (l *keptListener) Accept() (net.Conn, error) {
	l.accepting.Lock()
	defer l.accepting.Unlock()
	if l.closed.Load() {
		return nil, net.ErrClosed
	}
	conn, err := l.socket.Accept()
	if err != nil && l.closed.Load() {
		return nil, net.ErrClosed
	}
	return conn, err
}

// Close implements net.Listener.
func (l *keptListener) Close() error {
	l.closeOnce.Do(func() {
		l.closed.Store(true)
		if l.isLastUse() {
			l.socket.Close()
			return
		}
		l.socket.SetDeadline(time.Now()) // interrupts Accept
		l.accepting.Lock()
		defer l.accepting.Unlock()
		l.socket.SetDeadline(time.Time{})
	})
	return nil
}

// Addr implements net.Listener.
func (l *keptListener) Addr() net.Addr { return l.socket.Addr() }
