//go:build integration

package system

import (
	"bytes"
	"context"
	"crypto/rand"
	"crypto/tls"
	"fmt"
	"io"
	"log"
	"maps"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/placed-board/placed/client"
)

const (
	cdnName    = "board.test"
	cdnURL     = "https://" + cdnName
	cdnAddress = "127.0.0.2" // Linux treats all of 127.0.0.0/8 as this machine
	cdnColour  = 5           // what visitors paint
)

// cdn is a stand-in for a CDN, with the habits of real ones that can break a board. It connects from its own address.
// Like CloudFront, it sends no X-Forwarded-Proto. Like Fastly, it ignores "no-cache", and keeps answers that have no max-age.
type cdn struct {
	t      *testing.T
	server *httptest.Server
	kept   sync.Map // by URL: a *keptAnswer
}

type keptAnswer struct {
	httpResult
	until time.Time
}

// startCDN serves HTTPS in front of an origin. It checks the origin's certificate against trust.
func startCDN(t *testing.T, origin string, trust *tls.Config) *cdn {
	c := &cdn{t: t}
	proxy := c.proxyTo(origin, trust)
	c.server = httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		value, _ := c.kept.Load(r.URL.RequestURI())
		if a, ok := value.(*keptAnswer); ok && r.Method == http.MethodGet && time.Now().Before(a.until) {
			maps.Copy(w.Header(), a.header)
			w.Write(a.body)
			return
		}
		proxy.ServeHTTP(w, r)
	}))
	t.Cleanup(c.server.Close)
	return c
}

// forwardPlain passes plain HTTP on to an origin, from the same port of the CDN's address.
func (c *cdn) forwardPlain(origin string) {
	_, port, _ := net.SplitHostPort(origin)
	listener, err := net.Listen("tcp", net.JoinHostPort(cdnAddress, port))
	if err != nil {
		c.t.Fatal(err)
	}
	server := &http.Server{Handler: c.proxyTo("http://"+origin, nil)}
	go server.Serve(listener)
	c.t.Cleanup(func() { server.Close() })
}

// proxyTo returns a proxy that keeps Host, and appends to X-Forwarded-For.
func (c *cdn) proxyTo(origin string, trust *tls.Config) http.Handler {
	target, err := url.Parse(origin)
	if err != nil {
		c.t.Fatal(err)
	}
	proxy := httputil.NewSingleHostReverseProxy(target)
	proxy.Transport = &http.Transport{TLSClientConfig: trust, DialContext: dialFrom(cdnAddress, target.Host), DisableKeepAlives: true}
	proxy.ModifyResponse, proxy.ErrorLog = c.keep, log.New(io.Discard, "", 0)
	return proxy
}

// keep stores an answer unless it is private.
func (c *cdn) keep(r *http.Response) error {
	control := r.Header.Get("Cache-Control")
	if r.Request.Method != http.MethodGet || r.StatusCode != http.StatusOK || strings.Contains(control, "private") {
		return nil
	}
	seconds := 3600
	if _, age, ok := strings.Cut(control, "max-age="); ok {
		fmt.Sscanf(age, "%d", &seconds)
	}
	body, err := io.ReadAll(r.Body)
	r.Body.Close()
	r.Body = io.NopCloser(bytes.NewReader(body))
	until := time.Now().Add(time.Duration(seconds) * time.Second)
	c.kept.Store(r.Request.URL.RequestURI(), &keptAnswer{httpResult{r.StatusCode, r.Header.Clone(), body}, until})
	return err
}

// dialFrom returns a dialer that always connects from one IP address to one host and port.
func dialFrom(source, target string) func(context.Context, string, string) (net.Conn, error) {
	dialer := &net.Dialer{LocalAddr: &net.TCPAddr{IP: net.ParseIP(source)}}
	return func(ctx context.Context, network, _ string) (net.Conn, error) {
		return dialer.DialContext(ctx, network, target)
	}
}

// awaitOrigin waits until the origin is ready, and has a certificate that the CDN accepts.
func (c *cdn) awaitOrigin() {
	c.t.Helper()
	v := c.visitor("127.9.0.1")
	eventually(c.t, readyTimeout, "the board behind the CDN", func() bool { return v.request("GET", "/readyz", "").status == http.StatusOK })
}

// cdnVisitor is a browser that reaches the CDN from its own address.
type cdnVisitor struct {
	t         *testing.T
	transport *http.Transport
	cookie    string // name=value
}

func (c *cdn) visitor(address string) *cdnVisitor {
	transport := c.server.Client().Transport.(*http.Transport).Clone()
	transport.TLSClientConfig.ServerName = "example.com" // the name in the certificate of httptest
	transport.DialContext = dialFrom(address, c.server.Listener.Addr().String())
	c.t.Cleanup(transport.CloseIdleConnections)
	return &cdnVisitor{t: c.t, transport: transport}
}

// paintRow lets a new visitor from each address open the page, and place one tile of a row.
func (c *cdn) paintRow(y int, addresses ...string) (visitors []*cdnVisitor) {
	c.t.Helper()
	for x, address := range addresses {
		v := c.visitor(address)
		cookie := v.request("GET", "/", "", "Sec-Fetch-Dest: document").header.Get("Set-Cookie")
		if !strings.Contains(cookie, "; Secure") {
			c.t.Fatalf("the page's cookie is %q, want one for TLS only", cookie)
		}
		v.cookie, _, _ = strings.Cut(cookie, ";")
		v.place(x, y)
		visitors = append(visitors, v)
	}
	return visitors
}

func (v *cdnVisitor) request(method, path, body string, lines ...string) *httpResult {
	v.t.Helper()
	return mustRequest(v.t, &http.Client{Transport: v.transport, Timeout: proxyTimeout}, method, cdnURL+path, body, lines...)
}

func (v *cdnVisitor) place(x, y int) {
	v.t.Helper()
	a := v.request("POST", "/api/v1/placements", fmt.Sprintf(`{"x":%d,"y":%d,"colour":%d}`, x, y, cdnColour),
		"Cookie: "+v.cookie, "Origin: "+cdnURL, "Idempotency-Key: "+rand.Text(), "Content-Type: application/json")
	if a.status != http.StatusOK && a.status != http.StatusAccepted {
		v.t.Fatalf("a placement: %d %s", a.status, a.body)
	}
	eventually(v.t, waitTimeout, "the tile to be on the board", func() bool {
		return bytes.Contains(v.request("GET", fmt.Sprintf("/api/v1/tiles/%d/%d?%s", x, y, rand.Text()), "").body, []byte("anon-"))
	})
}

// watch opens a websocket that mirrors the board.
func (v *cdnVisitor) watch() *client.Session {
	v.t.Helper()
	ctx, cancel := context.WithTimeout(v.t.Context(), dialTimeout)
	defer cancel()
	session, err := client.Dial(ctx, cdnURL, client.Options{
		Whole: true, Mirror: true, Dial: v.transport.DialContext, TLS: v.transport.TLSClientConfig,
		HTTPClient: &http.Client{Transport: v.transport},
	})
	if err != nil {
		v.t.Fatal(err)
	}
	v.t.Cleanup(func() { _ = session.Close() })
	return session
}
