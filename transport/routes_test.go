package transport

import (
	"bytes"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/test/kit/testport"
	"github.com/placed-board/placed/transport/auth"
	"github.com/placed-board/placed/transport/problem"
)

func TestReadyz(t *testing.T) {
	h := start(t, nil)
	if res := h.do("GET", "/readyz", ""); res.StatusCode != 200 || string(res.body) != `{"ready":true,"reasons":[]}`+"\n" {
		t.Errorf("unexpected response: %d %s", res.StatusCode, res.body)
	}
	h.fake.ready = board.Readiness{Reasons: []string{"the store does not answer"}}
	if res := h.do("GET", "/readyz?verbose", ""); res.StatusCode != 503 || !strings.Contains(string(res.body), "the store does not answer") {
		t.Errorf("unexpected response: %d %s", res.StatusCode, res.body)
	}
	wantStatus(t, "livez while the store is down", h.do("GET", "/livez", ""), 200)
}

// TestUnrouted sends requests that match no route.
func TestUnrouted(t *testing.T) {
	h := start(t, nil)
	for _, c := range []struct {
		method, path string
		status       int
		code         string
		allow        string
	}{
		{"GET", "/nothing", 404, problem.NotFound, ""},
		{"POST", "/nothing", 404, problem.NotFound, ""},
		{"GET", "/api/v1/", 404, problem.NotFound, ""},
		{"GET", "/metrics", 404, problem.NotFound, ""},
		{"GET", "/debug/pprof/", 404, problem.NotFound, ""},
		{"GET", "/admin/v1/settings", 404, problem.NotFound, ""},
		{"POST", "/api/v1/board", 405, problem.Method, "GET, HEAD"},
		{"GET", "/api/v1/placements", 405, problem.Method, "POST"},
		{"DELETE", "/", 405, problem.Method, "GET, HEAD"},
		{"OPTIONS", "/api/login/ann", 405, problem.Method, "POST"},
	} {
		res := h.do(c.method, c.path, "")
		wantProblem(t, c.method+" "+c.path, res, c.status, c.code)
		if got := res.Header.Get("Allow"); got != c.allow {
			t.Errorf("%s %s: allow %q, want %q", c.method, c.path, got, c.allow)
		}
	}
	h.wantCount(4, "placed_http_refusals_total", problem.Method)
}

// TestSlowRequest writes a header that never ends; the connection is closed.
func TestSlowRequest(t *testing.T) {
	bubble(t, nil, func(t *testing.T, b *bubbleServer) {
		nc := b.connect(t, "192.0.2.1")
		io.WriteString(nc, "GET /api/v1/board HTTP/1.1\r\nX: ")
		began := time.Now()
		go func() {
			for {
				<-time.After(time.Second)
				if _, err := nc.Write([]byte("a")); err != nil {
					return
				}
			}
		}()
		io.ReadAll(nc)
		if took := time.Since(began); took > headerTimeout+time.Second {
			t.Errorf("closed after %v", took)
		}
		<-time.After(2 * time.Second)
		synctest.Wait()
	})
}

// TestHugeHeader sends a header beyond the limit. One with the many cookies of a sign-in service is within it.
func TestHugeHeader(t *testing.T) {
	h := start(t, nil)
	wantStatus(t, "with 30 KiB of cookies", h.do("GET", "/", "", "Cookie: sso="+strings.Repeat("a", 30*1024)), 200)
	nc := h.dialTCP()
	go io.WriteString(nc, "GET / HTTP/1.1\r\nHost: x\r\nX: "+strings.Repeat("a", 64*1024)+"\r\n\r\n")
	nc.SetReadDeadline(time.Now().Add(10 * time.Second))
	line := make([]byte, 12)
	if _, err := io.ReadFull(nc, line); err != nil || string(line) != "HTTP/1.1 431" {
		t.Errorf("%q, %v", line, err)
	}
}

// TestMetricsStartAtZero checks that every reason has its series before anything has happened.
func TestMetricsStartAtZero(t *testing.T) {
	h := start(t, func(cfg *Config) { cfg.PublicMetrics = true })
	families, err := h.reg.Gather()
	if err != nil {
		t.Fatal(err)
	}
	series := 0
	for _, family := range families {
		for _, metric := range family.GetMetric() {
			series++
			if v := metric.GetCounter().GetValue() + metric.GetGauge().GetValue(); v != 0 {
				t.Errorf("%s %v is %v at the start", family.GetName(), metric.GetLabel(), v)
			}
		}
	}
	if want := len(problem.Codes()); series < want {
		t.Errorf("%d series, want at least %d", series, want)
	}
	text := string(h.do("GET", "/metrics", "").body)
	for _, name := range []string{
		`placed_http_refusals_total{code="cooldown"} 0`, `placed_http_refusals_total{code="origin"} 0`, `placed_ws_closes_total{code="4001"} 0`,
		`placed_ws_bad_messages_total{reason="flood"} 0`, "placed_ws_connections 0", "placed_ws_slow_client_drops_total 0",
		`placed_bad_tokens_total{reason="forged"} 0`, `placed_snapshot_requests_total{cache="304"} 0`,
	} {
		if !strings.Contains(text, name+"\n") {
			t.Errorf("no %s", name)
		}
	}
}

// TestPathTraversal checks that path traversal finds no files.
func TestPathTraversal(t *testing.T) {
	h := start(t, nil)
	for _, path := range []string{
		"/../../etc/passwd", "/assets/../../../etc/passwd", "/%2e%2e/%2e%2e/etc/passwd", "/..%2f..%2fetc%2fpasswd", "/assets/..%5c..%5cwin.ini",
		"/assets//etc/passwd", "//etc/passwd", "/./etc/passwd", "/api/v1/board/../../../etc/passwd", "/api/v1/board/", "/api/v1/board%00", "/%00",
		"/api/v1/tiles/../../admin/v1/settings", "/api/v1//board/..", "/etc/passwd%3f", "/assets/0123456789abcdef/../../admin-token",
	} {
		nc := testport.Dial(t, h.Addr().String())
		fmt.Fprintf(nc, "GET %s HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n", path)
		answer, err := io.ReadAll(nc)
		nc.Close()
		if err != nil {
			t.Fatal(err)
		}
		status := string(answer[:min(len(answer), len("HTTP/1.1 404"))])
		if status != "HTTP/1.1 404" && status != "HTTP/1.1 400" && !(strings.HasPrefix(status, "HTTP/1.1 30") && bytes.Contains(answer, []byte("\r\nLocation: /"))) {
			t.Errorf("%s: %.200s", path, answer)
		}
		if bytes.Contains(answer, []byte("\r\nLocation: //")) {
			t.Errorf("%s: sent to another host: %.200s", path, answer)
		}
	}
}

// TestPrivateAnswers requests everything as different users and origins.
// Responses that differ must be "private", because some shared caches ignore "no-store" and "no-cache".
func TestPrivateAnswers(t *testing.T) {
	t.Run("websockets", func(t *testing.T) { checkPrivateAnswers(t, false) })
	t.Run("polling", func(t *testing.T) { checkPrivateAnswers(t, true) })
}

func checkPrivateAnswers(t *testing.T, polling bool) {
	h := start(t, func(cfg *Config) { cfg.Web = testPage() })
	h.fake.changeSettings(func(s *board.Settings) { s.Polling = polling })
	callers := [][]string{
		nil,
		{"Sec-Fetch-Dest: document"},
		{h.bearer("ann")},
		{"Cookie: " + auth.CookieName + "=" + h.token("bob"), "Sec-Fetch-Dest: document"},
		{"Cookie: " + auth.CookieName + "=nonsense"},
		{"Origin: " + h.url},
		{"Origin: https://elsewhere.example"},
	}
	moment := regexp.MustCompile(`\d{13}|Placed-Second:\[\d+\]`) // the clock, in Unix milliseconds or seconds
	for _, r := range h.publicMux.Routes {
		pattern, method, path, body := r.Pattern(), r.Method, r.Path, ""
		if i := slices.IndexFunc(scenarios, func(s scenario) bool { return h.routeOf(h.publicMux, s.request) == pattern }); i >= 0 {
			_, path, _ = strings.Cut(h.fill(scenarios[i].request), " ")
			body = scenarios[i].body
		}
		var first string
		public := 0
		for i, caller := range callers {
			res := h.do(method, strings.TrimSuffix(path, "{$}"), body, append(caller, "Idempotency-Key: k", contentJSON)...)
			cache := res.Header.Get("Cache-Control")
			wantExplicitCaching(t, pattern, res)
			if strings.Contains(cache, "private") {
				continue
			}
			if strings.HasSuffix(path, "/board-bitmap") {
				res.body = res.body[4:] // skip the timestamp
			}
			res.Header.Del("Date")
			content := res.body
			if !bytes.Contains(content, []byte{0}) { // it is text. Searching whole boards would take most of the test's time
				content = moment.ReplaceAll(content, []byte("T"))
			}
			answer := moment.ReplaceAllString(fmt.Sprintf("%d %v ", res.StatusCode, res.Header), "T") + string(content)
			if public++; public == 1 {
				first = answer
			} else if answer != first {
				t.Errorf("%s: %q lets caches keep an answer that depends on who asks (%v):\n%.600s\nand\n%.600s", pattern, cache, callers[i], first, answer)
			}
		}
	}
}

// wantExplicitCaching fails for an answer whose lifetime a CDN would choose, or whose cookie it would share.
func wantExplicitCaching(t *testing.T, what string, res response) {
	t.Helper()
	cache := res.Header.Get("Cache-Control")
	shareable := strings.Contains(cache, "max-age=") && res.Header.Get("Set-Cookie") == ""
	if !shareable && !strings.Contains(cache, "private") {
		t.Errorf("%s: status %d has Cache-Control %q, want private, or a max-age and no cookie", what, res.StatusCode, cache)
	}
}

// TestCachingOutsideRoutes checks the answers that no route gives. A CDN that keeps one of them can blank the page.
func TestCachingOutsideRoutes(t *testing.T) {
	h := start(t, func(cfg *Config) { cfg.Web, cfg.BasePath = testPage(), "/b" })
	const otherVersion = "/b/assets/0123456789abcdef/app.js"
	for _, polling := range []bool{false, true} {
		h.fake.changeSettings(func(s *board.Settings) { s.Polling = polling })
		for _, path := range []string{"/b", "/nothing", "/b/style.css", "/b/assets/app.js", otherVersion} {
			wantExplicitCaching(t, path, h.do("GET", path, ""))
		}
		if got := h.do("GET", otherVersion, "").Header.Get("Cache-Control"); !strings.Contains(got, "private") {
			t.Errorf("polling %v: the substitute for another version's script has Cache-Control %q", polling, got)
		}
	}
}
