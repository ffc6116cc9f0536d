//go:build integration && campaign && linux

package system

import (
	"context"
	"crypto/tls"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/gorilla/websocket"

	"github.com/placed-board/placed/test/kit/testcache"
	"github.com/placed-board/placed/test/kit/testcert"
)

// TestProxyFilesUnchanged runs each proxy's file with its own ports, paths and users. The quick tests change those.
// A page and a websocket must pass, and a client must not be able to claim a name.
func TestProxyFilesUnchanged(t *testing.T) {
	nginx := func(file string) []string {
		args, err := testcache.NginxSite(t.TempDir(), file, nginxConnections, nil)
		if err != nil {
			t.Fatal(err)
		}
		return append([]string{"nginx"}, args...)
	}
	docs, err := filepath.Abs("../../docs")
	if err != nil {
		t.Fatal(err)
	}
	// Caddy issues the certificate itself, in place of a public authority.
	caddyfile := filepath.Join(t.TempDir(), "Caddyfile")
	writeFile(t, caddyfile, "{\n\tlocal_certs\n\tskip_install_trust\n}\nimport "+docs+"/proxy/Caddyfile\n")

	for file, proxy := range map[string]struct {
		scheme  string
		command []string
	}{
		"proxy/haproxy.cfg": {"https", []string{"haproxy", "-W", "-db", "-f", haproxyFile}},
		"proxy/nginx.conf":  {"https", nginx(docs + "/proxy/nginx.conf")},
		"proxy/Caddyfile":   {"https", []string{"caddy", "run", "--config", caddyfile}},
		"cache/nginx.conf":  {"http", nginx(docs + "/cache/nginx.conf")},
		"cache/varnish.vcl": {"http", []string{"varnishd", "-F", "-n", "/var/cache/varnish", "-f", docs + "/cache/varnish.vcl"}},
	} {
		t.Run(file, func(t *testing.T) {
			w := newNetwork(t, 1)
			n := w.host(0, newNode(t, "--listen", ":8080", "--auth", "proxy", "--trusted-proxies", "127.0.0.1"))
			n.start()

			// The namespace has its own mounts, so these folders replace the machine's only for the proxy.
			const mounts = `mount --bind "$0" /etc/ssl && mount -t tmpfs -o mode=755,exec tmpfs /var/cache && exec "$@"`
			args := append([]string{"-c", mounts, writeProxyCertificates(t), findProgram(t, proxy.command[0])}, proxy.command[1:]...)
			env := []string{"BALANCER_ADDRESS=127.0.0.1", "BALANCER_NODE1=127.0.0.1:8080", "HOME=/var/cache"}
			process := w.run(t, 0, env, "sh", args...)

			dial := func(ctx context.Context, network, address string) (net.Conn, error) {
				return new(net.Dialer).DialContext(ctx, network, strings.Replace(address, "board.example.org", w.address(0), 1))
			}
			anyCertificate := &tls.Config{InsecureSkipVerify: true}
			transport := &http.Transport{DialContext: dial, TLSClientConfig: anyCertificate, DisableKeepAlives: true}
			visitor := &http.Client{Timeout: proxyTimeout, Transport: transport}
			url := proxy.scheme + "://board.example.org"
			awaitProxy(t, process, visitor, url+"/api/v1/board")

			const eve = "X-Forwarded-User: eve"
			if a := mustRequest(t, visitor, "GET", url+"/api/v1/me", "", eve); !strings.Contains(string(a.body), `"user":""`) {
				t.Errorf("/api/v1/me: %d %s", a.status, a.body)
			}
			dialer := websocket.Dialer{NetDialContext: dial, TLSClientConfig: anyCertificate}
			if hello, status, err := dialHello(t, dialer, "ws"+strings.TrimPrefix(url, "http"), eve); err != nil || hello.User != "" {
				t.Errorf("a websocket: %+v %d %v", hello, status, err)
			}
		})
	}
}

// writeProxyCertificates returns a folder that has what the proxies expect in /etc/ssl.
func writeProxyCertificates(t *testing.T) string {
	ssl := t.TempDir()
	if err := os.Mkdir(filepath.Join(ssl, "placed"), 0o700); err != nil {
		t.Fatal(err)
	}
	pair := testcert.New(t, ssl, 1)
	chain, key := string(pair.CertPEM), string(pair.KeyPEM)
	for name, text := range map[string]string{"fullchain.pem": chain, "privkey.pem": key, "board.pem": chain + key} {
		writeFile(t, filepath.Join(ssl, "placed", name), text)
	}
	return ssl
}
