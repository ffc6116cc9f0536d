//go:build integration && unix

package system

import (
	"net/http"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/wire"
)

// limitLoopback is the flag that applies a node's limits to loopback too.
const limitLoopback = "--unlimited=192.0.2.0/24"

// TestFloods sends valid traffic beyond the limits of sessions. The rate is so low that any machine exceeds it.
func TestFloods(t *testing.T) {
	t.Parallel()
	b := newBadInputFixture(t, nil, limitLoopback, "--messages-per-second", "5", "--connections-per-address", "40")
	hashes := &wire.GetHashes{Chunks: wire.ChunkRect{Cols: 1, Rows: 1}}
	b.try("messages above the rate", []string{badMessagesMetric("rate"), `placed_ws_messages_total{kind="get_hashes"}`}, func(t *testing.T) {
		r := dialRaw(t, b.node, b.bearer())
		defer r.conn.Close()
		for range 12 {
			r.send(hashes)
		}
		if m := awaitMessage[*wire.Notice](r); m.Code != board.CodeRate || m.RetryMs <= 0 {
			t.Errorf("got %+v, want a rate refusal with a wait", m)
		}
		// The limit admits another message every 200 ms. A placement that gets through is refused for its cooldown.
		var o *wire.Placed
		eventually(t, rawTimeout, "a placement to exceed the rate", func() bool {
			r.send(&wire.Place{Turn: 2, Nonce: 1, X: 5, Y: 5})
			o = awaitMessage[*wire.Placed](r)
			return o.Code != board.CodeCooldown
		})
		if o.Verdict != board.VerdictRefused || o.Code != board.CodeRate || o.WaitMs <= 0 {
			t.Errorf("got %+v, want a rate refusal with a wait", o)
		}
	})
	b.try("messages far above the rate", []string{badMessagesMetric("flood"), closesMetric(wire.CloseFlood)}, func(t *testing.T) {
		r := dialRaw(t, b.node, b.bearer())
		go func() {
			for range 1000 {
				r.send(hashes)
			}
		}()
		r.expectClose(wire.CloseFlood)
	})
	b.try("pings far above the rate", []string{badMessagesMetric("flood"), closesMetric(wire.CloseFlood)}, func(t *testing.T) {
		r := dialRaw(t, b.node, b.bearer())
		go func() {
			for range 1000 {
				r.writeFrame(finBit|opPing, []byte("x"))
			}
		}()
		r.expectClose(wire.CloseFlood)
	})
	b.testConnectionLimit()
	b.finish()
}

// testConnectionLimit exceeds the connection limit of an address.
func (b *badInputFixture) testConnectionLimit() {
	b.try("too many connections", []string{`placed_http_refusals_total{code="connections"}`}, func(t *testing.T) {
		var open []*rawSocket
		defer func() {
			for _, r := range open {
				_ = r.conn.Close()
			}
		}()
		for range 60 {
			r, response := upgradeRaw(t, b.node, b.bearer())
			open = append(open, r)
			if response.StatusCode == http.StatusTooManyRequests {
				if response.Header.Get("Retry-After") == "" {
					t.Error("the response has no Retry-After")
				}
				return
			}
		}
		t.Errorf("%d connections of one address are open", len(open))
	})
	eventually(b.t, rawTimeout, "only the witness to be left", func() bool { return b.node.metrics()["placed_ws_connections"] == 1 })
}

// TestRequestFlood exceeds the request limit, and checks that probes and a later request still succeed.
func TestRequestFlood(t *testing.T) {
	t.Parallel()
	n := startNode(t, limitLoopback, "--requests-per-second", "1")
	get := func(path string) *httpResult { return n.fetch(http.MethodGet, path, "") }
	eventually(t, waitTimeout, "a request to be refused", func() bool {
		a := get("/api/v1/config")
		return a.status == http.StatusTooManyRequests && a.problem() == "rate" && a.header.Get("Retry-After") != ""
	})
	if refused := n.metrics()[`placed_http_refusals_total{code="rate"}`]; refused != 1 {
		t.Errorf("the node counts %v refusals, want 1", refused)
	}
	for range 3 {
		if a := get("/readyz"); a.status != http.StatusOK {
			t.Errorf("a probe is limited: %d", a.status)
		}
	}
	eventually(t, waitTimeout, "a request to be served again", func() bool { return get("/api/v1/config").status == http.StatusOK })
}
