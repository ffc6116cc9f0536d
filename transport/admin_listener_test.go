package transport

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/auth"
	"github.com/placed-board/placed/transport/limit"
	"github.com/placed-board/placed/transport/problem"
)

// TestAdminToken calls every admin route without the right token. Nothing is revealed or changed.
func TestAdminToken(t *testing.T) {
	h := startReal(t, nil, nil)
	paths := []string{
		"GET /admin/v1/settings", "GET /admin/v1/settings/history", "PUT /admin/v1/settings", "GET /admin/v1/bans", "POST /admin/v1/bans", "DELETE /admin/v1/bans/ann",
		"POST /admin/v1/clear", "GET /admin/v1/jobs", "POST /admin/v1/backup", "POST /admin/v1/reset", "GET /admin/v1/status", "GET /admin/v1/export", "POST /admin/v1/verify", "GET /metrics", "GET /debug/pprof/",
		"GET /debug/pprof/heap", "POST /debug/free-memory", "GET /nothing",
	}
	denied, limited := 0, 0
	began := time.Now()
	for _, path := range paths {
		method, path, _ := strings.Cut(path, " ")
		for _, header := range []string{
			"X: y", "Authorization: Bearer " + testToken + "x", "Authorization: Bearer " + testToken[:len(testToken)-1] + "x",
			"Authorization: Bearer", "Authorization: Basic " + testToken,
			h.bearer("ann"), "Cookie: " + auth.CookieName + "=" + testToken,
		} {
			res := h.do(method, h.adminURL+path, `{"user":"ann"}`, header, contentJSON)
			switch res.StatusCode {
			case 401:
				denied++
				wantProblem(t, path, res, 401, problem.AdminToken)
			case 429:
				limited++
				wantProblem(t, path, res, 429, "rate")
			default:
				t.Errorf("%s %s with %s: %d", method, path, header, res.StatusCode)
			}
		}
	}
	refilled := int(time.Since(began).Minutes() * limit.AdminFailuresPerMinute)
	deniedMax := limit.AdminFailuresPerMinute + refilled
	if denied < limit.AdminFailuresPerMinute || denied > deniedMax || denied+limited != 7*len(paths) {
		t.Errorf("%d denied, %d limited of %d", denied, limited, 7*len(paths))
	}
	h.wantCount(float64(denied+limited), "placed_admin_requests_total", adminDenied)
	if n := strings.Count(h.logs.String(), "without the right token"); n != denied {
		t.Errorf("%d log lines for %d answers", n, denied)
	}
	wantStatus(t, "the right token after many wrong ones", h.admin("GET", "/admin/v1/status", ""), 200)
	if len(h.bans())+len(h.jobs()) != 0 || h.settings().Version != 1 {
		t.Error("a request without the token changed the board")
	}
	if strings.Contains(h.logs.String(), testToken) {
		t.Error("the token is logged")
	}
	wantProblem(t, "the public listener", h.do("GET", "/admin/v1/status", "", asAdmin), 404, problem.NotFound)
}

// TestMetricsToken checks that the metrics token is valid only for /metrics.
func TestMetricsToken(t *testing.T) {
	const token = "a-token-for-monitoring-alone"
	h := start(t, func(cfg *Config) { cfg.MetricsToken = token })
	for _, given := range []string{token, testToken} {
		if res := h.do("GET", h.adminURL+"/metrics", "", "Authorization: Bearer "+given); res.StatusCode != 200 || !strings.Contains(string(res.body), "placed_ws_connections") {
			t.Errorf("the metrics with %q: %d", given, res.StatusCode)
		}
	}
	for _, path := range []string{"GET /admin/v1/settings", "POST /admin/v1/clear", "GET /debug/pprof/cmdline", "GET /livez", "GET /metrics/", "GET //metrics", "GET /debug/../metrics"} {
		method, path, _ := strings.Cut(path, " ")
		wantProblem(t, path, h.do(method, h.adminURL+path, "", "Authorization: Bearer "+token), 401, problem.AdminToken)
	}
	without := start(t, nil)
	wantProblem(t, "no metrics token is configured", without.do("GET", without.adminURL+"/metrics", "", "Authorization: Bearer "), 401, problem.AdminToken)
}

// TestAdminTokenNeedsAdminListener: a node without an operators' listener takes the admin token nowhere.
func TestAdminTokenNeedsAdminListener(t *testing.T) {
	for listen, want := range map[string]string{"127.0.0.1:0": `"errors":[]`, "": "USER_REQUIRED"} {
		bubble(t, func(cfg *Config) { cfg.AdminListen = listen }, func(t *testing.T, b *bubbleServer) {
			nc := b.connect(t, "127.0.0.1")
			const form = "x=1&y=1&width=2&height=2"
			res := roundTrip(t, nc, bufio.NewReader(nc), fmt.Sprintf("POST /api/place/drawrect.json HTTP/1.1\r\nHost: x\r\n%s\r\nContent-Type: application/x-www-form-urlencoded\r\n"+
				"Cookie: %s=%s\r\nContent-Length: %d\r\n\r\n%s", asAdmin, auth.CookieName, b.token("ann"), len(form), form))
			if body, _ := io.ReadAll(res.Body); !strings.Contains(string(body), want) {
				t.Errorf("drawrect.json with the admin token and --admin-listen=%s: %s, want %s", listen, body, want)
			}
			if cleared := len(b.fake.jobs) > 0; cleared != (listen != "") {
				t.Errorf("with --admin-listen=%s the rectangle is cleared: %v", listen, cleared)
			}
			if logged := strings.Contains(b.logs.String(), "no admin token is valid"); logged != (listen == "") {
				t.Errorf("with --admin-listen=%s the log says: %s", listen, b.logs)
			}
		})
	}
}

func TestStatus(t *testing.T) {
	h := start(t, nil)
	h.dial()
	h.awaitSessions(1)
	var status board.Status
	json.Unmarshal(h.admin("GET", "/admin/v1/status", "").body, &status)
	if status.Version != "test" || status.Sessions != 1 || !status.Readiness.Ready {
		t.Errorf("got %+v", status)
	}
	if res := h.admin("GET", "/metrics", ""); res.StatusCode != 200 || !strings.Contains(string(res.body), "placed_ws_connections 1\n") {
		t.Errorf("metrics: %d", res.StatusCode)
	}
	wantStatus(t, "free memory", h.admin("POST", "/debug/free-memory", ""), 204)
	if res := h.admin("GET", "/debug/pprof/goroutine?debug=1", ""); res.StatusCode != 200 || !strings.Contains(string(res.body), "goroutine profile") {
		t.Errorf("pprof: %d", res.StatusCode)
	}
}
