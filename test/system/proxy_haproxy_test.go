//go:build integration && unix

package system

import (
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/test/kit/testcache"
	"github.com/placed-board/placed/test/kit/testcert"
	"github.com/placed-board/placed/test/kit/testport"
	"github.com/placed-board/placed/test/kit/testprocess"
)

const haproxyFile = "../../docs/proxy/haproxy.cfg"

// balancerRise is how long HAProxy needs to take a node back.
const balancerRise = 2 * time.Second

// startHAProxy runs docs/proxy/haproxy.cfg for the given servers, to which it connects from source.
// It returns its address.
// Without a file with a certificate and its key, HAProxy speaks plain HTTP.
func startHAProxy(t *testing.T, certificate, source string, servers []string) (string, *testprocess.Process) {
	t.Helper()
	address := testport.System.Free(t)
	bind := address
	if certificate != "" {
		bind += " ssl crt " + certificate
	}
	cmd := exec.Command(findProgram(t, "haproxy"), "-db", "-f", haproxyFile)
	cmd.Env = append(os.Environ(), testcache.BalancerEnv(bind, source, servers)...)
	return address, testprocess.Start(t, cmd, syscall.SIGTERM)
}

// TestHAProxy checks that websockets and the event stream pass, that a client cannot choose its address, and that a
// node that stops moves its sessions itself.
func TestHAProxy(t *testing.T) {
	t.Parallel()
	flags := []string{"--trusted-proxies=127.0.0.1", "--drain-notice=2s"}
	o := startOwner(t, append(flags, "--cooldown=0s")...)
	edge := o.startEdge(flags...)
	pair := testcert.Written(t, t.TempDir())
	certificate := filepath.Join(t.TempDir(), "board.pem")
	writeFile(t, certificate, readFile(t, pair.CertFile)+readFile(t, pair.KeyFile))
	address, _ := startHAProxy(t, certificate, "127.0.0.1", []string{hostOf(o.url), hostOf(edge.url)})
	balancer := &node{t: t, url: "https://" + address}
	dialer := &net.Dialer{LocalAddr: &net.TCPAddr{IP: net.IPv4(127, 0, 0, 2)}}
	transport := &http.Transport{TLSClientConfig: pair.Trust(), DialContext: dialer.DialContext}
	t.Cleanup(transport.CloseIdleConnections)
	visitor := &http.Client{Timeout: proxyTimeout, Transport: transport}
	eventually(t, proxyTimeout, "HAProxy to serve", func() bool {
		result, err := tryRequest(t.Context(), visitor, "GET", balancer.url+"/readyz", "")
		return err == nil && result.status == http.StatusOK
	})

	var viewer *client.Session
	eventually(t, proxyTimeout, "a session on the edge", func() bool {
		<-time.After(scrapePause)
		viewer = balancer.connect(client.Options{Whole: true, Mirror: true, TLS: pair.Trust()})
		return fmt.Sprintf("%016x", viewer.Hello().Incarnation) == edge.status().Incarnation
	})
	edge.stop()
	at := board.Point{X: 7, Y: 9}
	if _, err := balancer.connect(client.Options{Name: "ann", TLS: pair.Trust()}).Place(t.Context(), at, 5); err != nil {
		t.Fatal(err)
	}
	awaitTile(t, viewer, at, 5)
	if stats := viewer.Stats(); stats.Connects != 2 {
		t.Errorf("the viewer must have moved once: %+v", stats)
	}

	checkStreamThrough(t, o.node, balancer.url, visitor)
	page := mustRequest(t, visitor, "GET", balancer.url+"/", "", "Sec-Fetch-Dest: document", "X-Forwarded-For: 192.0.2.1")
	if cookie := page.header.Get("Set-Cookie"); !strings.Contains(cookie, "; Secure") {
		t.Errorf("the page's cookie is not for TLS only: %d %q", page.status, cookie)
	}
	if ignored := o.metrics()[`placed_forwarded_requests_total{result="claimed"}`]; ignored != 1 {
		t.Errorf("the node has ignored %v forged addresses, want 1", ignored)
	}
}

// A full node has the fewest connections here, so HAProxy would send it every newcomer.
func TestFullNodeSendsNewcomersOn(t *testing.T) {
	t.Parallel()
	o := startOwner(t, "--sessions-max=6")
	edge := o.startEdge("--sessions-max=1")
	address, haproxy := startHAProxy(t, "", "127.0.0.1", []string{hostOf(edge.url), hostOf(o.url)})
	balancer := &node{t: t, url: "http://" + address}
	eventually(t, proxyTimeout, "HAProxy to serve", balancer.isReady)
	var viewers []*client.Session
	for edge.status().Sessions == 0 {
		viewers = append(viewers, balancer.connect(client.Options{Whole: true}))
	}
	eventually(t, proxyTimeout, "HAProxy to avoid the edge", func() bool {
		return haproxy.Stderr.Count("websockets/node1 is stopping") > 0
	})
	for len(viewers) < 7 {
		viewers = append(viewers, balancer.connect(client.Options{Whole: true}))
	}

	eventually(t, proxyTimeout, "all nodes to stay in the balancer when all are full", func() bool {
		<-time.After(scrapePause)
		const check = "/readyz?for=balancer"
		return edge.fetch("GET", check, "").status == http.StatusOK && o.fetch("GET", check, "").status == http.StatusOK
	})
	balancer.board()
	if _, err := client.Dial(t.Context(), balancer.url, client.Options{}); err == nil {
		t.Error("a full node has opened another session")
	}
	for i, viewer := range viewers {
		if viewer.Stats().Losses > 0 {
			t.Errorf("viewer %d has lost the connection", i)
		}
	}
}

// A node that has just started has no websockets. It gets the new ones, but only its share of the plain requests.
func TestHAProxySharesRequests(t *testing.T) {
	t.Parallel()
	o := startOwner(t)
	edge := newEdge(t, o.remote)
	address, haproxy := startHAProxy(t, "", "127.0.0.1", []string{hostOf(o.url), hostOf(edge.url)})
	balancer := &node{t: t, url: "http://" + address}
	awaitLogged := func(text string) {
		eventually(t, proxyTimeout, "HAProxy to log: "+text, func() bool { return haproxy.Stderr.Count(text) > 0 })
	}
	const viewers, requests = 4, 20
	awaitLogged("websockets/node2 is DOWN")
	for range viewers {
		balancer.connect(client.Options{Whole: true})
	}
	edge.start()
	awaitLogged("websockets/node2 is UP")

	for range requests {
		balancer.fetch("GET", "/api/v1/me", "")
	}
	if got := edge.metrics()[`placed_http_requests_total{route="GET /api/v1/me"}`]; got != requests/2 {
		t.Errorf("the new node has answered %v of %d requests, want half", got, requests)
	}
	for range viewers {
		balancer.connect(client.Options{Whole: true})
	}
	if got := edge.status().Sessions; got != viewers {
		t.Errorf("the new node has %d websockets, want all %d new ones", got, viewers)
	}
}
