//go:build integration && unix

package system

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"io"
	"net"
	"net/http"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/gorilla/websocket"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/test/kit/testcache"
	"github.com/placed-board/placed/test/kit/testcert"
	"github.com/placed-board/placed/test/kit/testport"
	"github.com/placed-board/placed/wire"
)

const proxyTimeout = 30 * time.Second

// proxy is an nginx that runs docs/proxy/nginx.conf in front of a node.
type proxy struct {
	t       *testing.T
	address string
	trust   *tls.Config
	http    *http.Client
}

// startProxy runs nginx with its own certificate. signsIn enables the lines that authenticate users.
func startProxy(t *testing.T, n *node, signsIn bool) *proxy {
	t.Helper()
	p := &proxy{t: t, address: testport.System.Free(t)}
	dir := t.TempDir()
	pair := testcert.Written(t, dir)
	p.trust = pair.Trust()
	p.http = &http.Client{Timeout: proxyTimeout, Transport: &http.Transport{TLSClientConfig: p.trust}}
	t.Cleanup(p.http.CloseIdleConnections)
	users := filepath.Join(dir, "users")
	writeFile(t, users, "ada:{PLAIN}lovelace\nbob:{PLAIN}builder\n")
	replace := map[string]string{
		testcache.NodeInNginx: hostOf(n.url), "listen 443 ssl;": "listen " + p.address + " ssl;",
		"/etc/ssl/placed/fullchain.pem": pair.CertFile, "/etc/ssl/placed/privkey.pem": pair.KeyFile, "/etc/nginx/placed.users": users,
	}
	if signsIn {
		replace["#auth: "] = ""
	}
	args, err := testcache.NginxSite(dir, "../../docs/proxy/nginx.conf", nginxConnections, replace)
	if err != nil {
		t.Fatal(err)
	}
	nginx := startProgram(t, "nginx", args...)
	awaitProxy(t, nginx, p.http, p.url()+"/readyz")
	return p
}

func (p *proxy) url() string { return "https://" + p.address }

// dial opens a session through nginx with header lines, and returns its hello.
func (p *proxy) dial(lines ...string) (*wire.Hello, int, error) {
	p.t.Helper()
	return dialHello(p.t, websocket.Dialer{TLSClientConfig: p.trust}, "wss://"+p.address, lines...)
}

// dialHello opens a session at a base address with header lines, and returns its hello.
func dialHello(t *testing.T, d websocket.Dialer, url string, lines ...string) (*wire.Hello, int, error) {
	t.Helper()
	d.Subprotocols, d.HandshakeTimeout = []string{"placed.v1"}, proxyTimeout
	ws, res, err := d.Dial(url+"/api/v1/ws", headerOf(lines))
	if err != nil {
		status := 0
		if res != nil {
			status = res.StatusCode
		}
		return nil, status, err
	}
	defer ws.Close()
	_ = ws.SetReadDeadline(time.Now().Add(proxyTimeout))
	_, b, err := ws.ReadMessage()
	if err != nil {
		t.Fatal(err)
	}
	m, err := wire.DecodeServer(b)
	hello, ok := m.(*wire.Hello)
	if err != nil || !ok {
		t.Fatalf("got %T, %v, want a hello", m, err)
	}
	return hello, http.StatusSwitchingProtocols, nil
}

// TestNginxWithTLS tests an nginx that terminates TLS with the Go client, a browser's cookie and origin, and spoofed addresses.
func TestNginxWithTLS(t *testing.T) {
	t.Parallel()
	n := startNode(t, "--cooldown=0s", "--width=200", "--height=200", "--trusted-proxies=127.0.0.1")
	p := startProxy(t, n, false)
	ctx, cancel := context.WithTimeout(t.Context(), proxyTimeout)
	defer cancel()
	dial := func(name string) *client.Session {
		t.Helper()
		s, err := client.Dial(ctx, p.url(), client.Options{Name: name, Whole: true, Mirror: true, TLS: p.trust})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = s.Close() })
		return s
	}
	ann, bob := dial("ann"), dial("bob")
	at := board.Point{X: 7, Y: 9}
	if outcome, err := ann.Place(ctx, at, 5); err != nil || outcome.Verdict == board.VerdictRefused {
		t.Fatalf("place: %+v, %v", outcome, err)
	}
	awaitTile(t, bob, at, 5)
	checkStreamThrough(t, n, p.url(), p.http)

	// nginx appends the address of a stranger, so the node sees the spoofed one and ignores it.
	stranger := &http.Client{Timeout: proxyTimeout, Transport: &http.Transport{
		TLSClientConfig: p.trust, DialContext: (&net.Dialer{LocalAddr: &net.TCPAddr{IP: net.IPv4(127, 0, 0, 2)}}).DialContext,
	}}
	t.Cleanup(stranger.CloseIdleConnections)
	page := mustRequest(t, stranger, "GET", p.url()+"/", "", "Sec-Fetch-Dest: document", "X-Forwarded-For: 192.0.2.1")
	cookie := page.header.Get("Set-Cookie")
	if page.status != http.StatusOK || !strings.Contains(cookie, "; Secure") {
		t.Errorf("the page's cookie is not for TLS only: %d %q", page.status, cookie)
	}
	cookie, _, _ = strings.Cut(cookie, ";")
	if hello, _, err := p.dial("Origin: "+p.url(), "Cookie: "+cookie); err != nil || !strings.HasPrefix(string(hello.User), "anon-") {
		t.Errorf("a session of the page: %+v %v", hello, err)
	}
	if _, status, err := p.dial("Origin: https://evil.example", "Cookie: "+cookie); err == nil || status != http.StatusForbidden {
		t.Errorf("a session of another page: %d %v", status, err)
	}
	m := n.metrics()
	if used, claimed := m[`placed_forwarded_requests_total{result="used"}`], m[`placed_forwarded_requests_total{result="claimed"}`]; used < 5 || claimed != 1 {
		t.Errorf("got %v requests with the real address and %v with an ignored one, want at least 5 and 1", used, claimed)
	}
}

// TestNginxSignsIn has nginx check passwords and set the user header. A client's own header must be ignored, with or without nginx in
// between. Beforehand, somebody takes the name ada while sign-in is still open.
func TestNginxSignsIn(t *testing.T) {
	t.Parallel()
	n := startNode(t, "--cooldown=0s", "--width=200", "--height=200", "--auth=open")
	var taken struct {
		JSON struct{ Data struct{ Modhash string } }
	}
	if a := mustRequest(t, http.DefaultClient, "POST", n.url+"/api/login/ada", ""); json.Unmarshal(a.body, &taken) != nil || taken.JSON.Data.Modhash == "" {
		t.Fatalf("no modhash: %d %s", a.status, a.body)
	}
	n.stop()
	n.flags = []string{"--trusted-proxies=127.0.0.1", "--auth=proxy"}
	n.start()
	p := startProxy(t, n, true)
	const ada = "Authorization: Basic YWRhOmxvdmVsYWNl" // ada:lovelace
	const eve = "X-Forwarded-User: eve"
	if a := mustRequest(t, p.http, "GET", p.url()+"/api/v1/me", "", eve); a.status != http.StatusUnauthorized {
		t.Errorf("without a password: %d %s", a.status, a.body)
	}
	var me struct{ User string }
	a := mustRequest(t, p.http, "GET", p.url()+"/api/v1/me", "", ada, eve)
	if err := json.Unmarshal(a.body, &me); err != nil || me.User != "ada" {
		t.Errorf("got %d %s, want user ada", a.status, a.body)
	}
	a = mustRequest(t, p.http, "POST", p.url()+"/api/v1/placements", `{"x":1,"y":2,"colour":5}`, ada, eve, "Idempotency-Key: a", "Content-Type: application/json")
	if a.status != http.StatusOK && a.status != http.StatusAccepted {
		t.Errorf("a placement: %d %s", a.status, a.body)
	}
	// A browser also sends ada's password with cross-site requests.
	for _, site := range []string{"Origin: https://evil.example", "Referer: https://evil.example/"} {
		a = mustRequest(t, p.http, "POST", p.url()+"/api/place/draw.json", "x=1&y=3&color=5&uh="+taken.JSON.Data.Modhash, ada, site, "Content-Type: application/x-www-form-urlencoded")
		if a.status != http.StatusForbidden {
			t.Errorf("another site places for ada: %d %s", a.status, a.body)
		}
	}
	if hello, _, err := p.dial(ada, eve, "Origin: "+p.url()); err != nil || hello.User != "ada" {
		t.Errorf("a session: %+v %v", hello, err)
	}
	if _, status, err := p.dial(ada, "Origin: https://evil.example"); err == nil || status != http.StatusForbidden {
		t.Errorf("a session of another page: %d %v", status, err)
	}
	eventually(t, proxyTimeout, "the tile to be ada's", func() bool {
		a := mustRequest(t, p.http, "GET", p.url()+"/api/v1/tiles/1/2", "", ada)
		return strings.Contains(string(a.body), `"user":"ada"`)
	})

	// Bypass the proxy, from an untrusted address.
	bypass := &http.Client{Timeout: proxyTimeout, Transport: &http.Transport{
		DialContext: (&net.Dialer{LocalAddr: &net.TCPAddr{IP: net.IPv4(127, 0, 0, 2)}}).DialContext,
	}}
	t.Cleanup(bypass.CloseIdleConnections)
	for _, more := range []string{"X-Forwarded-For: 127.0.0.1", "Accept: */*"} {
		if a := mustRequest(t, bypass, "GET", n.url+"/api/v1/me", "", eve, more); a.status != http.StatusForbidden || !strings.Contains(string(a.body), `"code":"proxy"`) {
			t.Errorf("around the proxy: %d %s", a.status, a.body)
		}
	}
	if counted := n.metrics()[`placed_bad_tokens_total{reason="untrusted"}`]; counted != 2 {
		t.Errorf("got %v untrusted requests, want 2", counted)
	}
}

// TestProxiesStripUserHeader spoofs the user header through each configuration in docs/ that has no sign-in. placed trusts these proxies,
// so they must strip the header.
func TestProxiesStripUserHeader(t *testing.T) {
	t.Parallel()
	const eve = "X-Forwarded-User: eve"
	n := startNode(t, "--cooldown=0s", "--width=200", "--height=200", "--trusted-proxies=127.0.0.1", "--auth=proxy")
	if a := mustRequest(t, http.DefaultClient, "GET", n.url+"/api/v1/me", "", eve, "X-Forwarded-For: 192.0.2.1"); !strings.Contains(string(a.body), `"eve"`) {
		t.Fatalf("the node ignores the header from a trusted proxy, so this test proves nothing: %d %s", a.status, a.body)
	}
	for name, start := range map[string]func() (hc *http.Client, d websocket.Dialer, address string){
		"cache/nginx.conf": func() (*http.Client, websocket.Dialer, string) {
			c := startNginxCache(t, n, patientNginx)
			return c.http, websocket.Dialer{}, c.url
		},
		"cache/varnish.vcl": func() (*http.Client, websocket.Dialer, string) {
			c := startVarnish(t, n, patientVarnish)
			return c.http, websocket.Dialer{}, c.url
		},
		"proxy/nginx.conf": func() (*http.Client, websocket.Dialer, string) {
			p := startProxy(t, n, false)
			return p.http, websocket.Dialer{TLSClientConfig: p.trust}, p.url()
		},
	} {
		hc, d, url := start()
		if a := mustRequest(t, hc, "GET", url+"/api/v1/me", "", eve); a.status != http.StatusOK || !strings.Contains(string(a.body), `"user":""`) {
			t.Errorf("%s: %d %s", name, a.status, a.body)
		}
		if hello, status, err := dialHello(t, d, "ws"+strings.TrimPrefix(url, "http"), eve); err != nil || hello.User != "" {
			t.Errorf("%s: a session: %+v %d %v", name, hello, status, err)
		}
	}
	// Only a long test runs Caddy, so this one reads its configuration.
	file := readFile(t, "../../docs/proxy/Caddyfile")
	_, route, _ := strings.Cut(file, "\troute {\n")
	taken, passed := strings.Index(route, "\t\trequest_header -X-Forwarded-User\n"), strings.Index(route, "\t\treverse_proxy ")
	if taken < 0 || passed < taken {
		t.Error("proxy/Caddyfile does not strip the header before it forwards requests")
	}
}

// TestHostWithoutAHeader sends the host only in the request line, which is how nginx sees HTTP/3. The node still needs the host and port
// for its origin check.
func TestHostWithoutAHeader(t *testing.T) {
	t.Parallel()
	n := startNode(t, "--width=200", "--height=200", "--trusted-proxies=127.0.0.1")
	c, p := startNginxCache(t, n, patientNginx), startProxy(t, n, false)
	for address, dial := range map[string]func() (net.Conn, error){
		hostOf(c.url): func() (net.Conn, error) { return net.Dial("tcp", hostOf(c.url)) },
		p.address:     func() (net.Conn, error) { return tls.Dial("tcp", p.address, p.trust) },
	} {
		nc, err := dial()
		if err != nil {
			t.Fatal(err)
		}
		defer nc.Close()
		_ = nc.SetDeadline(time.Now().Add(proxyTimeout))
		_, port, _ := net.SplitHostPort(address)
		_, _ = io.WriteString(nc, "GET http://board.example:"+port+"/r/place HTTP/1.0\r\n\r\n")
		page, err := io.ReadAll(nc)
		if want := "://board.example:" + port + "/place?m="; err != nil || !strings.Contains(string(page), want) {
			t.Errorf("no address with %q in %.900s, %v", want, page, err)
		}
	}
}
