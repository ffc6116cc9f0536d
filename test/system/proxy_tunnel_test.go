//go:build integration && unix

package system

import (
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"strings"
	"testing"
	"time"
)

// TestUpgradeOpensNoTunnel requests an upgrade through each configuration in docs/, then spoofs the user header on the same
// connection. The node trusts these proxies, so a tunnel through one would allow impersonation. One Varnish variant forwards anything
// that resembles an upgrade, which tests the node's own defence.
func TestUpgradeOpensNoTunnel(t *testing.T) {
	t.Parallel()
	n := startNode(t, "--cooldown=0s", "--width=200", "--height=200", "--trusted-proxies=127.0.0.1", "--auth=proxy")
	plain := func(c *cache) func() (net.Conn, error) {
		return func() (net.Conn, error) { return net.Dial("tcp", hostOf(c.url)) }
	}
	p := startProxy(t, n, false)
	const sessions = `req.method == "GET" && req.url ~ "^/(api/v1/ws|place)(\?|$)" &&`
	for name, dial := range map[string]func() (net.Conn, error){
		"cache/nginx.conf":                plain(startNginxCache(t, n, patientNginx)),
		"cache/varnish.vcl":               plain(startVarnish(t, n, patientVarnish)),
		"cache/varnish.vcl without paths": plain(startVarnish(t, n, map[string]string{sessions: ""})),
		"proxy/nginx.conf":                func() (net.Conn, error) { return tls.Dial("tcp", p.address, p.trust) },
	} {
		for _, first := range []string{"GET /api/v1/me", "GET /api/v1/board", "GET /nothing", "GET /place", "GET /place?m=x", "POST /api/v1/ws", "GET /api/v1/ws", "OPTIONS *"} {
			for _, connection := range []string{"Upgrade", "keep-alive"} {
				for _, pipelined := range []bool{false, true} {
					request := fmt.Sprintf("%s HTTP/1.1\r\nHost: x\r\nContent-Length: 0\r\nUpgrade: websocket\r\nConnection: %s\r\n\r\n", first, connection)
					if responses := spoofUser(t, dial, request, pipelined); strings.Contains(responses, `"eve"`) {
						t.Errorf("%s: the spoofed user was accepted after %q (pipelined: %v):\n%s", name, request, pipelined, responses)
					}
				}
			}
		}
	}
}

// spoofUser sends a request, then one with a spoofed user header, either pipelined or after the first response. It returns all
// responses.
func spoofUser(t *testing.T, dial func() (net.Conn, error), request string, pipelined bool) string {
	t.Helper()
	const eve = "GET /api/v1/me HTTP/1.1\r\nHost: x\r\nX-Forwarded-User: eve\r\nConnection: close\r\n\r\n"
	nc, err := dial()
	if err != nil {
		t.Fatal(err)
	}
	defer nc.Close()
	_ = nc.SetDeadline(time.Now().Add(proxyTimeout))
	if pipelined {
		request += eve
	}
	_, _ = io.WriteString(nc, request)
	first := make([]byte, 64*1024)
	size, _ := nc.Read(first)
	if !pipelined {
		_, _ = io.WriteString(nc, eve) // fails where the connection is closed already
	}
	rest, err := io.ReadAll(nc)
	if timeout, ok := err.(net.Error); ok && timeout.Timeout() {
		t.Errorf("the connection stayed open after %q", request)
	}
	return string(first[:size]) + string(rest)
}
