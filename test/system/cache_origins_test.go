//go:build integration && unix

package system

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
)

// TestCachesAnswerEachOrigin checks that the caches keep one copy of the board, and give each page the CORS headers that the node would.
func TestCachesAnswerEachOrigin(t *testing.T) {
	t.Parallel()
	const first, second = "https://first.example", "https://second.example:8443"
	for _, others := range []string{"", "*"} {
		origins := strings.ReplaceAll(first+","+others+","+second, ",,", ",")
		n := startNode(t, "--trusted-proxies=127.0.0.1/32", "--allowed-origins="+origins)
		for name, c := range map[string]*cache{"nginx": startNginxCache(t, n, patientNginx), "Varnish": startVarnish(t, n, patientVarnish)} {
			check := func(a *httpResult, status int, origin, want string) {
				t.Helper()
				got := strings.Join(append(a.header.Values("Access-Control-Allow-Origin"), a.header.Values("Access-Control-Allow-Credentials")...), " ")
				if a.status != status || got != want {
					t.Errorf("%s, origin %q: status %d grants %q, want status %d and %q", name, origin, a.status, got, status, want)
				}
			}
			// The first request fills the cache.
			for _, origin := range []string{first, second, "", "null", "*", "https://second.example", "https://first.example.org", "https://first.exampl."} {
				want := others
				if origin == first || origin == second {
					want = origin + " true"
				}
				from := "Origin: " + origin
				chunk := c.get("/api/v1/chunks/0/0", from)
				check(chunk, http.StatusOK, origin, want)
				check(c.get("/api/v1/chunks/0/0", from, "If-None-Match: "+chunk.header.Get("ETag")), http.StatusNotModified, origin, want)
				check(c.get("/api/v1/tiles/9999/0", from), http.StatusUnprocessableEntity, origin, want)
				if want != "" {
					check(mustRequest(t, c.http, http.MethodOptions, c.url+"/api/v1/board", "", from, "Access-Control-Request-Method: GET"), http.StatusNoContent, origin, want)
				}
				if !strings.Contains(chunk.header.Get("Access-Control-Expose-Headers"), "Placed-Sequence") {
					t.Errorf("%s, origin %q: the chunk's sequence is not exposed: %v", name, origin, chunk.header)
				}
			}
			strangers := 0
			eventually(t, cacheFreshTimeout, name+" to answer a new origin from its copy", func() bool {
				strangers++
				return c.get("/api/v1/board", fmt.Sprintf("Origin: https://%d.example", strangers)).header.Get("X-Cache") == "HIT"
			})
		}
	}
}
