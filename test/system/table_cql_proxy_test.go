//go:build integration && unix

package system

import (
	"bufio"
	"encoding/binary"
	"io"
	"net"
	"sync/atomic"
	"testing"
	"time"
)

// cqlProxy delays single answers of Cassandra. Unlike in testproxy, a late answer does not hold up those behind it.
type cqlProxy struct {
	address  string
	delay    func() time.Duration // of one answer
	delaying atomic.Bool          // whether delay applies
}

// startCQLProxy listens on a free port of host until the test ends. It passes the connections on to target.
func startCQLProxy(t *testing.T, host, target string, delay func() time.Duration) *cqlProxy {
	listener, err := net.Listen("tcp4", net.JoinHostPort(host, "0"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = listener.Close() })
	p := &cqlProxy{address: listener.Addr().String(), delay: delay}
	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			go p.serve(conn, target)
		}
	}()
	return p
}

// serve forwards one connection until either side closes it.
func (p *cqlProxy) serve(conn net.Conn, target string) {
	defer conn.Close()
	server, err := net.Dial("tcp4", target)
	if err != nil {
		return
	}
	go func() {
		defer server.Close()
		_, _ = io.Copy(server, conn)
	}()
	answers := bufio.NewReader(server)
	for {
		frame, err := readCQLFrame(answers)
		if err != nil {
			return
		}
		send := func() { _, _ = conn.Write(frame) } // concurrent writes to a TCP connection do not mix
		if p.delaying.Load() {
			time.AfterFunc(p.delay(), send)
		} else {
			send()
		}
	}
}

// readCQLFrame reads one frame of version 4 of Cassandra's protocol, with its header.
func readCQLFrame(r *bufio.Reader) ([]byte, error) {
	const headerBytes, lengthAt = 9, 5
	header, err := r.Peek(headerBytes)
	if err != nil {
		return nil, err
	}
	frame := make([]byte, headerBytes+binary.BigEndian.Uint32(header[lengthAt:]))
	_, err = io.ReadFull(r, frame)
	return frame, err
}
