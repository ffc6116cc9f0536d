package baseline

import (
	"bufio"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"net/http"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

const (
	// sinkConnectTimeout limits the TCP connect, and then the websocket handshake.
	sinkConnectTimeout = 30 * time.Second
	// sinkBackoffMax limits the wait before a reconnect, as in the page.
	sinkBackoffMax = 30 * time.Second
)

// reconnect opens a socket again as the page does: after a random wait whose limit doubles with each failure. It picks an address at random,
// like a load balancer that has not noticed the dead node.
func (s *sink) reconnect(number int) {
	for limit := time.Second; ; limit = min(2*limit, sinkBackoffMax) {
		time.Sleep(rand.N(max(limit, s.config.Backoff)))
		for _, i := range rand.Perm(len(s.config.Addresses)) {
			err := s.connect(number, s.config.Addresses[i])
			if err == nil {
				return
			}
			if !errors.Is(err, unix.ECONNREFUSED) { // a balancer tries the next node only after this error
				break
			}
		}
	}
}

// connect opens one socket, upgrades it, and adds it to the epoll set.
func (s *sink) connect(number int, address string) error {
	conn, err := s.dialer().Dial("tcp4", address)
	if err != nil {
		return err
	}
	defer conn.Close() // the sink keeps a duplicate, which Go's poller does not watch
	var rest []byte
	if s.config.Path != "" {
		if rest, err = s.handshake(conn, number); err != nil {
			return fmt.Errorf("handshake: %w", err)
		}
	}
	raw, err := conn.(*net.TCPConn).SyscallConn()
	if err != nil {
		return err
	}
	return withDescriptor(raw, func(fd int) error {
		duplicate, err := unix.Dup(fd)
		if err != nil {
			return err
		}
		return s.add(&socket{number: number, fd: duplicate}, rest)
	})
}

// dialer gives each sink process its own loopback source address, because one address has only about 28,000 ports.
func (s *sink) dialer() *net.Dialer {
	process := 1 + s.config.First/sinkSocketsMax
	return &net.Dialer{
		Timeout: sinkConnectTimeout, KeepAlive: -1, LocalAddr: &net.TCPAddr{IP: net.IPv4(127, 1, byte(process>>8), byte(process))},
		Control: func(_, _ string, raw syscall.RawConn) error {
			return withDescriptor(raw, func(fd int) error { return unix.SetsockoptInt(fd, unix.IPPROTO_IP, unix.IP_BIND_ADDRESS_NO_PORT, 1) })
		},
	}
}

func withDescriptor(raw syscall.RawConn, use func(fd int) error) error {
	var useErr error
	err := raw.Control(func(fd uintptr) { useErr = use(int(fd)) })
	return errors.Join(err, useErr)
}

// handshake upgrades the connection and sends the first message. rest is what it has read beyond the HTTP response.
func (s *sink) handshake(conn net.Conn, number int) (rest []byte, err error) {
	request := fmt.Sprintf("GET %s HTTP/1.1\r\nHost: %s\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n"+
		"Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\nSec-WebSocket-Version: 13\r\n", s.config.Path, conn.RemoteAddr())
	if s.config.Protocol != "" {
		request += "Sec-WebSocket-Protocol: " + s.config.Protocol + "\r\n"
	}
	if len(s.config.Tokens) > 0 {
		request += "Authorization: Bearer " + s.config.Tokens[number] + "\r\n"
	}
	if err := conn.SetDeadline(time.Now().Add(sinkConnectTimeout)); err != nil {
		return nil, err
	}
	if _, err := conn.Write([]byte(request + "\r\n")); err != nil {
		return nil, err
	}
	reader := bufio.NewReader(conn)
	response, err := http.ReadResponse(reader, nil)
	if err != nil {
		return nil, err
	}
	if response.StatusCode != http.StatusSwitchingProtocols {
		return nil, fmt.Errorf("the server answered %s", response.Status)
	}
	if _, err := conn.Write(s.config.Hello); err != nil {
		return nil, err
	}
	return reader.Peek(reader.Buffered())
}
