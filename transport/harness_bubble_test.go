package transport

import (
	"bufio"
	"cmp"
	"context"
	"io"
	"net"
	"net/http"
	"testing"
	"testing/synctest"

	"github.com/placed-board/placed/test/kit/testport"
)

// bubbleServer is a server in a bubble of virtual time, over pipes.
type bubbleServer struct {
	*harness
	ln *testport.PipeListener
}

// bubble runs a test against a server in virtual time (testing/synctest). Addresses are only labels on pipes.
func bubble(t *testing.T, change func(*Config), run func(t *testing.T, b *bubbleServer)) {
	t.Helper()
	bubbleWith(t, change, nil, run)
}

// bubbleWith is bubble with other dependencies.
func bubbleWith(t *testing.T, change func(*Config), with func(*Deps), run func(t *testing.T, b *bubbleServer)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		b := &bubbleServer{harness: newHarness(t, change, with), ln: testport.NewPipeListener()}
		served := make(chan error, 1)
		go func() { served <- b.Serve(b.ln) }()
		run(t, b)
		b.Close()
		if err := <-served; err != nil {
			t.Error(err)
		}
		synctest.Wait()
		if n := b.sessions.Count(); n != 0 {
			t.Errorf("%d sessions outlived the server, want 0", n)
		}
	})
}

// bubbleHTTP is bubble for tests that use harness.do, harness.admin and harness.dial. Their requests go over pipes and come from 127.0.0.1.
func bubbleHTTP(t *testing.T, change func(*Config), run func(t *testing.T, h *harness)) {
	t.Helper()
	bubbleHTTPWith(t, change, nil, run)
}

// bubbleHTTPWith is bubbleHTTP with other dependencies.
func bubbleHTTPWith(t *testing.T, change func(*Config), with func(*Deps), run func(t *testing.T, h *harness)) {
	t.Helper()
	bubbleWith(t, change, with, func(t *testing.T, b *bubbleServer) {
		const publicAddr, adminAddr = "127.0.0.1:1", "127.0.0.1:2"
		operators := &bubbleServer{ln: testport.NewPipeListener()}
		go b.Server.admin.Serve(operators.ln) // ends when bubble closes the server
		dial := func(_ context.Context, _, addr string) (net.Conn, error) {
			if addr == adminAddr {
				return operators.connect(t, "127.0.0.1"), nil
			}
			return b.connect(t, cmp.Or(b.peer, "127.0.0.1")), nil
		}
		b.url, b.adminURL = "http://"+publicAddr, "http://"+adminAddr
		b.netDial = dial
		b.client = &http.Client{
			Transport:     &http.Transport{DialContext: dial, DisableCompression: true, DisableKeepAlives: true},
			CheckRedirect: testClient.CheckRedirect,
			Timeout:       testClient.Timeout,
		}
		run(t, b.harness)
	})
}

func (b *bubbleServer) connect(t *testing.T, addr string) net.Conn {
	t.Helper()
	client := b.ln.Dial(addr)
	t.Cleanup(func() { client.Close() })
	return client
}

func (b *bubbleServer) dial(t *testing.T, header ...string) *rawConn {
	t.Helper()
	return rawSession(t, b.connect(t, "192.0.2.1"), header...)
}

// roundTrip writes a request to a connection, whose other end may read it slowly, and reads the header of the answer.
func roundTrip(t *testing.T, nc net.Conn, in *bufio.Reader, request string) *http.Response {
	t.Helper()
	go io.WriteString(nc, request)
	res, err := http.ReadResponse(in, nil)
	if err != nil {
		t.Fatal(err)
	}
	return res
}

// get asks for a path as a browser that opens it, over a connection of its own, and returns the status.
func (b *bubbleServer) get(t *testing.T, addr, path string) int {
	t.Helper()
	defer synctest.Wait() // the server frees the connection's slot after it has answered
	nc := b.connect(t, addr)
	defer nc.Close()
	res := roundTrip(t, nc, bufio.NewReader(nc), "GET "+path+" HTTP/1.1\r\nHost: x\r\nAccept: text/html\r\nConnection: close\r\n\r\n")
	io.Copy(io.Discard, res.Body)
	return res.StatusCode
}

// upgrade asks for a session and returns the status.
func (b *bubbleServer) upgrade(t *testing.T) int {
	t.Helper()
	nc := b.connect(t, "192.0.2.1")
	defer nc.Close()
	return roundTrip(t, nc, bufio.NewReader(nc), "GET /api/v1/ws HTTP/1.1\r\nHost: x\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n"+
		"Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n\r\n").StatusCode
}
