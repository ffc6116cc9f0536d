//go:build integration && unix

package system

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"sync/atomic"
	"testing"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
)

// TestProxySignsOut places tiles through an authenticating proxy, while the session must reconnect every second. No tile may be lost.
// Once the proxy signs the user out, the session must end.
func TestProxySignsOut(t *testing.T) {
	t.Parallel()
	n := startNode(t, "--cooldown=0s", "--width=200", "--height=200", "--trusted-proxies=127.0.0.1", "--auth=proxy", "--auth-recheck=1s")
	target, err := url.Parse(n.url)
	if err != nil {
		t.Fatal(err)
	}
	pass := &httputil.ReverseProxy{Rewrite: func(r *httputil.ProxyRequest) {
		r.SetURL(target)
		r.SetXForwarded()
		r.Out.Header.Set("X-Forwarded-User", "ann")
	}}
	var signedOut atomic.Bool
	front := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if signedOut.Load() {
			http.Error(w, "sign in", http.StatusUnauthorized)
			return
		}
		pass.ServeHTTP(w, r)
	}))
	defer front.Close()

	session, err := client.Dial(t.Context(), front.URL, client.Options{Whole: true, Mirror: true})
	if err != nil {
		t.Fatal(err)
	}
	defer session.Close()
	placed := 0
	for ; session.Stats().Losses < 3 || placed < 200; placed++ {
		at := board.Point{X: placed % 200, Y: placed / 200}
		if outcome, err := session.Place(t.Context(), at, board.Colour(1+placed%15)); err != nil || outcome.Verdict == board.VerdictRefused {
			t.Fatalf("placement %d: %+v %v", placed, outcome, err)
		}
	}
	eventually(t, proxyTimeout, "every tile to show", func() bool {
		for i := range placed {
			if colour, ok := session.Tile(board.Point{X: i % 200, Y: i / 200}); !ok || colour != board.Colour(1+i%15) {
				return false
			}
		}
		return true
	})

	signedOut.Store(true)
	select {
	case <-session.Done():
	case <-time.After(proxyTimeout):
		t.Fatal("the session is still open")
	}
	if _, err := session.Place(t.Context(), board.Point{}, 1); err == nil || errors.Is(err, client.ErrClosed) {
		t.Errorf("after the proxy has signed the user out: %v", err)
	}
}
