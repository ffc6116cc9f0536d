//go:build integration

package browser

import (
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"testing"
)

// TestSharedAddress fails if a tile that waits for its address is lost or unexplained, or if a host cannot end the wait
// with one tap. The players come through a local proxy and an edge, and the host works on the other node.
func TestSharedAddress(t *testing.T) {
	t.Parallel()
	owner, edge := startOwnerAndEdge(t)
	target, err := url.Parse(edge.url)
	if err != nil {
		t.Fatal(err)
	}
	school := httptest.NewServer(&httputil.ReverseProxy{Rewrite: func(r *httputil.ProxyRequest) {
		r.SetURL(target)
		r.Out.Host = r.In.Host
		r.Out.Header.Set("X-Forwarded-For", "203.0.113.7")
	}})
	defer school.Close()
	runScript(t, owner, "shared-address.test.mjs", t.ArtifactDir(), "PLACED_SCHOOL_URL="+school.URL)
}
