package cassandra

import (
	"syscall"

	"golang.org/x/sys/unix"
)

// configureSocket makes the kernel close a connection if the host does not acknowledge data within the timeout.
// The driver then opens a new connection. Otherwise the old connection could stay silent long after the network has
// recovered, because TCP doubles its pause after each retransmission.
func (d *dialer) configureSocket(_, _ string, socket syscall.RawConn) error {
	return socket.Control(func(fd uintptr) {
		// Some sandboxes lack the option. The connection also works without it.
		_ = unix.SetsockoptInt(int(fd), unix.IPPROTO_TCP, unix.TCP_USER_TIMEOUT, int(d.timeout.Milliseconds()))
	})
}
