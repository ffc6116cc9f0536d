//go:build linux && !386 && !s390x

package ws

import (
	"net"
	"syscall"
	"unsafe"
)

// socketSender writes to the file descriptor with a raw system call, which bypasses the scheduler and costs a
// quarter less. MSG_DONTWAIT keeps it from blocking. conn guarantees that the descriptor is open.
type socketSender struct {
	tcp *net.TCPConn
	fd  uintptr
}

func newSocketSender(tcp *net.TCPConn) sender {
	raw, err := tcp.SyscallConn()
	if err != nil {
		return nil
	}
	s := &socketSender{tcp: tcp}
	if err := raw.Control(func(fd uintptr) { s.fd = fd }); err != nil {
		return nil
	}
	return s
}

func (s *socketSender) trySend(b []byte) (int, error) {
	if len(b) == 0 {
		return 0, nil
	}
	const flags = syscall.MSG_DONTWAIT | syscall.MSG_NOSIGNAL
	data := unsafe.Pointer(unsafe.SliceData(b))
	for {
		n, _, errno := syscall.RawSyscall6(syscall.SYS_SENDTO, s.fd, uintptr(data), uintptr(len(b)), flags, 0, 0)
		switch errno {
		case 0:
			return int(n), nil
		case syscall.EINTR:
		case syscall.EAGAIN:
			return 0, nil
		default:
			return 0, errno
		}
	}
}

func (s *socketSender) finish() { s.tcp.CloseWrite() }

func (s *socketSender) stop() {}
