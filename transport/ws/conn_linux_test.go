package ws

import (
	"crypto/tls"
	"net"
	"syscall"
	"testing"

	"github.com/placed-board/placed/transport/limit"
)

// TestSendBufferIsLimitedUnderTLS: without the limit, the kernel may keep megabytes for each slow reader.
func TestSendBufferIsLimitedUnderTLS(t *testing.T) {
	_, tcp := connPair(t)
	c := newConn(t, tls.Server(&limit.Conn{Conn: tcp}, nil))
	if _, queued := c.out.(*queueSender); !queued {
		t.Errorf("a %T would bypass TLS", c.out)
	}
	if got, want := sendBufferBytes(t, tcp), 2*c.cfg.SendBufferBytes; got != want { // Linux doubles it
		t.Errorf("the send buffer has %d bytes, want %d", got, want)
	}
}

func sendBufferBytes(t *testing.T, tcp *net.TCPConn) int {
	t.Helper()
	file, err := tcp.File()
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	size, err := syscall.GetsockoptInt(int(file.Fd()), syscall.SOL_SOCKET, syscall.SO_SNDBUF)
	if err != nil {
		t.Fatal(err)
	}
	return size
}
