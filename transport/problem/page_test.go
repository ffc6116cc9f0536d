package problem

import (
	"crypto/sha256"
	"encoding/base64"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/counters"
)

const acceptOfBrowsers = "text/html,application/xhtml+xml,application/xml;q=0.9,*/*;q=0.8"

func answer(p *Problem, header http.Header) *httptest.ResponseRecorder {
	writer := NewWriter(slog.New(slog.DiscardHandler), &counters.Set{Registry: prometheus.NewRegistry()})
	w, r := httptest.NewRecorder(), httptest.NewRequest("GET", "/secret", nil)
	r.Header = header
	writer.Write(w, r, p)
	return w
}

// A program that got the page could not read the problem's code.
func TestOnlyBrowsersGetAPage(t *testing.T) {
	for who, c := range map[string]struct {
		header    http.Header
		mediaType string
	}{
		"a browser over plain HTTP": {http.Header{"Accept": {acceptOfBrowsers}}, "text/html"},
		"a browser that says so":    {http.Header{"Accept": {"text/html"}, "Sec-Fetch-Mode": {"navigate"}}, "text/html"},
		"fetch":                     {http.Header{"Accept": {"*/*"}, "Sec-Fetch-Mode": {"cors"}}, "application/problem+json"},
		"Java":                      {http.Header{"Accept": {"text/html, image/gif, image/jpeg, */*; q=0.2"}}, "application/problem+json"},
		"a bot with copied headers": {http.Header{"Accept": {acceptOfBrowsers}, "Sec-Fetch-Mode": {"cors"}}, "application/problem+json"},
		"no header":                 {http.Header{}, "application/problem+json"},
	} {
		w := answer(New(NotFound, ""), c.header)
		if got := w.Header().Get("Content-Type"); w.Code != 404 || !strings.HasPrefix(got, c.mediaType) {
			t.Errorf("%s: got %d %s, want 404 %s", who, w.Code, got, c.mediaType)
		}
	}
}

func TestABotThatPostsWithABrowsersAcceptGetsNoPage(t *testing.T) {
	r := httptest.NewRequest("POST", "/api/v1/placements", nil)
	r.Header.Set("Accept", acceptOfBrowsers)
	if Navigates(r) {
		t.Error("it counts as a browser")
	}
}

func TestPageOfAProblem(t *testing.T) {
	for _, c := range []struct {
		problem                 *Problem
		language, text, refresh string
	}{
		{New(NotFound, "<b>"), "", "There is nothing here. &lt;b&gt;", ""},
		{New(NotFound, "").ForAll(), "nl, de-AT;q=0.8", "Prüfe den Link.", ""},
		{New(Private, ""), "fr", "vous connecter", ""},
		{New(BadRequest, ""), "pl", "nie można otworzyć", ""},
		{Refusal(board.CodeLoading, 0), "es", "volverá a intentarlo", "10"},
		{Refusal(board.CodeRate, 30_500), "en", "tries again", "31"},
	} {
		w := answer(c.problem, http.Header{"Accept": {acceptOfBrowsers}, "Accept-Language": {c.language}})
		page := w.Body.String()
		if w.Code != c.problem.Status || !strings.Contains(page, c.text) || strings.Contains(page, "secret") {
			t.Errorf("%s: got %d %s, want %q", c.problem.Code, w.Code, page, c.text)
		}
		if w.Header().Get("Refresh") != c.refresh || w.Header().Get("Cache-Control") != "private, no-store" {
			t.Errorf("%s: got the header %v", c.problem.Code, w.Header())
		}
	}
}

// Without the script, a link with a fragment, such as an invite, would wait for ever.
func TestOnlyATemporaryProblemHasAScriptThatReloads(t *testing.T) {
	browser := http.Header{"Accept": {acceptOfBrowsers}}
	if page := answer(New(NotFound, ""), browser).Body.String(); strings.Contains(page, "<script") {
		t.Errorf("a lasting problem has a script: %s", page)
	}
	w := answer(Refusal(board.CodeRate, 30_500), browser)
	script := regexp.MustCompile(`<script data-seconds="31">(.*reload.*)</script>`).FindSubmatch(w.Body.Bytes())
	if script == nil {
		t.Fatalf("no script reloads after 31 s: %s", w.Body)
	}
	sum := sha256.Sum256(script[1])
	source := "'sha256-" + base64.StdEncoding.EncodeToString(sum[:]) + "'"
	if policy := w.Header().Get("Content-Security-Policy"); !strings.Contains(policy, source) {
		t.Errorf("the policy %q does not allow %s", policy, source)
	}
}
