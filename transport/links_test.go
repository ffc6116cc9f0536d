package transport

import (
	"net/http"
	"strings"
	"testing"

	"github.com/placed-board/placed/test/kit/testrequest"
	"github.com/placed-board/placed/transport/problem"
)

// acceptOfBrowsers is what a browser sends when a person opens an address.
const acceptOfBrowsers = "Accept: text/html,application/xhtml+xml,application/xml;q=0.9,*/*;q=0.8"

// People must get a page or their link's target, and programs the JSON that they have always got.
func TestBrowsersGetNoJSON(t *testing.T) {
	h := start(t, func(cfg *Config) { cfg.BasePath = "/b" })
	for path, status := range map[string]int{"/b/nothing": 404, "/elsewhere": 404, "/b/api/v1/invite": 405, "/b/api/v1/accounts/x": 403} {
		res, body := testrequest.Do(t, h.client, "GET", h.url+path, "", acceptOfBrowsers)
		if res.StatusCode != status || !strings.HasPrefix(res.Header.Get("Content-Type"), "text/html") {
			t.Errorf("%s: got %d %v, want a page with status %d", path, res.StatusCode, res.Header, status)
		}
		wantContain(t, string(body), `<a href="/b/">`)
	}
	res, _ := testrequest.Do(t, h.client, "GET", h.url+"/b/%23invite=abc", "", acceptOfBrowsers)
	if got := res.Header.Get("Location"); res.StatusCode != http.StatusSeeOther || got != "./#invite=abc" {
		t.Errorf("got %d to %q, want the repaired link", res.StatusCode, got)
	}
	if got := res.Header.Get("Cache-Control"); !strings.Contains(got, "no-store") {
		t.Errorf("caches may keep the invite: %q", got)
	}
	wantProblem(t, "a program", h.do("GET", "/b/%23invite=abc", ""), 404, problem.NotFound)
}

// Members of a private board must arrive at the event that they asked for, and never at another site.
func TestReturnAfterSigningIn(t *testing.T) {
	h := startReal(t, func(cfg *Config) { cfg.Web = testPage() }, nil)
	member := bearerHeader(h.useLink(h.invite(`{"names":["ann"]}`)))
	h.setPrivate(true)
	for _, c := range []struct{ path, header, location string }{
		{"/archive/1/", acceptOfBrowsers, "/?next=/archive/1/"},
		{"/archive/1/film.gif", acceptOfBrowsers, "/?next=/archive/1/film.gif"},
		{"/place", acceptOfBrowsers, "/"},
		{"/?next=/archive/1/", acceptOfBrowsers, ""},
		{"/?next=/archive/1/", member, "/archive/1/"},
		{"/?next=/archive/", member, "/archive/"},
		{"/?next=//other.example/archive/", member, ""},
		{"/?next=https://other.example/archive/", member, ""},
		{"/?next=/archive/../api/logout", member, ""},
	} {
		res, _ := testrequest.Do(t, h.client, "GET", h.url+c.path, "", c.header)
		if got := res.Header.Get("Location"); got != c.location {
			t.Errorf("%s with %.20s: got %d to %q, want %q", c.path, c.header, res.StatusCode, got, c.location)
		}
	}
}
