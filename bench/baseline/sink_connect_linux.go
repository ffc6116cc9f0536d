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
	sinkBackoffMax = 25 * time.Second
)

// reconnect opens a socket again as the page does: after a random wait whose limit doubles with each failure. It picks an address at random,
// like a load balancer that has not noticed the dead node.
func (s *sink) reconnect(number int) {
	for limit := s.config.Backoff; ; limit = min(2*limit, sinkBackoffMax) {
		time.Sleep(rand.N(limit))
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
		reader := bufio.NewReader(conn)
		if err := s.requestUpgrade(conn, number, sinkConnectTimeout); err != nil {
			return fmt.Errorf("handshake: %w", err)
		}
		if err := awaitUpgrade(reader); err != nil {
			return fmt.Errorf("handshake: %w", err)
		}
		if _, err := conn.Write(s.config.Hello); err != nil {
			return fmt.Errorf("handshake: %w", err)
		}
		rest, _ = reader.Peek(reader.Buffered())
	}
	return s.adopt(conn, &socket{number: number}, rest)
}

// adopt gives the socket a duplicate of the connection's descriptor, and adds it to the epoll set.
// rest is what has been read from the connection, but not handled.
func (s *sink) adopt(conn net.Conn, socket *socket, rest []byte) error {
	raw, err := conn.(*net.TCPConn).SyscallConn()
	if err != nil {
		return err
	}
	return withDescriptor(raw, func(fd int) error {
		duplicate, err := unix.Dup(fd)
		if err != nil {
			return err
		}
		socket.fd = duplicate
		return s.add(socket, rest)
	})
}

// dialer gives each sink process its own loopback source address, because one address has only about 28,000 ports.
// The first process gets 127.0.0.1, so small tests need no other address.
func (s *sink) dialer() *net.Dialer {
	process := 1 + s.config.First/sinkSocketsMax
	return &net.Dialer{
		Timeout: sinkConnectTimeout, KeepAlive: -1,
		LocalAddr: &net.TCPAddr{IP: net.IPv4(127, 0, byte(process>>8), byte(process))},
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

// requestUpgrade begins the websocket's handshake. The timeout stays on the connection as its deadline.
func (s *sink) requestUpgrade(conn net.Conn, number int, timeout time.Duration) error {
	request := fmt.Sprintf("GET %s HTTP/1.1\r\nHost: %s\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n"+
		"Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\nSec-WebSocket-Version: 13\r\n", s.config.Path, conn.RemoteAddr())
	if s.config.Protocol != "" {
		request += "Sec-WebSocket-Protocol: " + s.config.Protocol + "\r\n"
	}
	if s.config.Pages { // a busy node tells only browsers to wait longer
		request += "Origin: http://" + conn.RemoteAddr().String() + "\r\n"
	}
	if len(s.config.Tokens) > 0 {
		request += "Authorization: Bearer " + s.config.Tokens[number] + "\r\n"
	}
	if err := conn.SetDeadline(time.Now().Add(timeout)); err != nil {
		return err
	}
	_, err := conn.Write([]byte(request + "\r\n"))
	return err
}

// awaitUpgrade ends the websocket's handshake.
func awaitUpgrade(reader *bufio.Reader) error {
	response, err := http.ReadResponse(reader, nil)
	if err != nil {
		return err
	}
	if response.StatusCode != http.StatusSwitchingProtocols {
		return fmt.Errorf("the server answered %s", response.Status)
	}
	return nil
}
