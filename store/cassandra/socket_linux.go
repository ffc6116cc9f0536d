package cassandra

import (
	"syscall"

	"golang.org/x/sys/unix"
)

// configureSocket ends a connection whose data the host's kernel has not acknowledged within the timeout. The driver
// then opens a new one. TCP doubles its pause after each retransmission, so the old connection could stay silent for
// as long again as the network was down.
func (d *dialer) configureSocket(_, _ string, socket syscall.RawConn) error {
	return socket.Control(func(fd uintptr) {
		// Some sandboxes lack the option. The connection also works without it.
		_ = unix.SetsockoptInt(int(fd), unix.IPPROTO_TCP, unix.TCP_USER_TIMEOUT, int(d.timeout.Milliseconds()))
	})
}
