package democluster

import (
	"bufio"
	"context"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"regexp"
	"testing"
)

// addStandIn adds a node that answers health checks with a status. Its other answers repeat what it was told.
func addStandIn(t *testing.T, b *balancer, status int) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.RequestURI() == "/readyz?for=balancer" {
			w.WriteHeader(status)
			return
		}
		fmt.Fprintf(w, "%d|%s|%s|%s", status, r.Host, r.Header.Get("X-Forwarded-For"), r.Header.Get("Authorization"))
	}))
	t.Cleanup(server.Close)
	address := server.Listener.Addr().String()
	t.Cleanup(b.add(Addresses{Players: address, Operators: address}))
}

// TestBalancerChoosesTheHealthiest: players reach the best node that there is, and cannot pose as somebody else.
func TestBalancerChoosesTheHealthiest(t *testing.T) {
	b := newBalancer()
	for _, status := range []int{http.StatusServiceUnavailable, http.StatusNotFound, http.StatusOK} {
		addStandIn(t, b, status)
		want := fmt.Sprintf("%d|example.com|192.0.2.1|", status)
		eventually(t, want, func() bool { // on a busy machine, a check may time out
			request, response := httptest.NewRequest("GET", "/", nil), httptest.NewRecorder()
			request.Header.Set("X-Forwarded-For", "127.0.0.1")
			b.servePlayers(response, request)
			return response.Body.String() == want
		})
	}
}

// TestBalancerClosesConnections: players leave a frozen node, but no node that drains or is as good as the others.
func TestBalancerClosesConnections(t *testing.T) {
	for name, c := range map[string]struct {
		checks     []health
		other      health
		wantClosed bool
	}{
		"frozen":        {[]health{silent, silent, silent}, healthy, true},
		"unfit":         {[]health{unfit, unfit, unfit}, healthy, true},
		"slow at times": {[]health{silent, silent, healthy, silent}, healthy, false},
		"draining":      {[]health{draining, draining, draining}, healthy, false},
		"all are slow":  {[]health{silent, silent, silent}, silent, false},
	} {
		closed := false
		node := &backend{requests: map[*http.Request]context.CancelFunc{{}: func() { closed = true }}}
		b := &balancer{backends: []*backend{node, {health: c.other}}}
		for _, result := range c.checks {
			b.recordCheck(node, result)
		}
		if closed != c.wantClosed {
			t.Errorf("%s: closed is %t", name, closed)
		}
	}
}

// TestBalancerWithoutNodes: a person gets a page that fits a phone and reloads, and a program gets JSON.
func TestBalancerWithoutNodes(t *testing.T) {
	for accept, want := range map[string]string{
		"text/html": `(?s)width=device-width.*tries again by itself.*No node of the demo is running`,
		"*/*":       `^{.*"code":"no_node"`,
	} {
		request, response := httptest.NewRequest("GET", "/", nil), httptest.NewRecorder()
		request.Header.Set("Accept", accept)
		request.Header.Set("Sec-Fetch-Mode", "navigate")
		newBalancer().servePlayers(response, request)
		if response.Code != http.StatusServiceUnavailable || !regexp.MustCompile(want).Match(response.Body.Bytes()) {
			t.Errorf("%s: got %d %s", accept, response.Code, response.Body)
		}
	}
}

// leftPlayer is the connection of a player who has left. It records any answer in HTTP.
type leftPlayer struct{ *httptest.ResponseRecorder }

// Hijack implements http.Hijacker.
func (leftPlayer) Hijack() (net.Conn, *bufio.ReadWriter, error) {
	own, players := net.Pipe()
	return own, bufio.NewReadWriter(bufio.NewReader(own), bufio.NewWriter(own)), players.Close()
}

// TestBalancerIsSilentOnBrokenWebsockets: players who leave while they connect put no errors on the demo's terminal.
func TestBalancerIsSilentOnBrokenWebsockets(t *testing.T) {
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Connection", "Upgrade")
		w.Header().Set("Upgrade", "websocket")
		w.WriteHeader(http.StatusSwitchingProtocols)
	}))
	defer node.Close()
	b := newBalancer()
	b.backends = []*backend{{
		Addresses: Addresses{Players: node.Listener.Addr().String()},
		requests:  map[*http.Request]context.CancelFunc{},
	}}
	request := httptest.NewRequest("GET", "/", nil)
	request.Header.Set("Connection", "Upgrade")
	request.Header.Set("Upgrade", "websocket")
	player := leftPlayer{httptest.NewRecorder()}
	b.servePlayers(player, request)
	if player.Body.Len() > 0 {
		t.Errorf("got the answer %s on a websocket", player.Body)
	}

	node.Close()
	b.servePlayers(player, request)
	if player.Code != http.StatusServiceUnavailable {
		t.Errorf("got the status %d from a dead node, want 503", player.Code)
	}
}
