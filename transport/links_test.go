package transport

import (
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/placed-board/placed/internal/testkit/testrequest"
	"github.com/placed-board/placed/transport/problem"
)

// acceptOfBrowsers is what a browser sends when a person opens an address.
const acceptOfBrowsers = "Accept: text/html,application/xhtml+xml,application/xml;q=0.9,*/*;q=0.8"

// Guests lose their spot or their invite if a link is not repaired. A wrong repair could send an invite to another site.
func TestRepairedLink(t *testing.T) {
	const host = "https://board.example"
	for link, want := range map[string]string{
		"/%2370,30,24":                           "/#70,30,24",
		"/%2370%2C30%2c24":                       "/#70,30,24",
		"/%23invite=abc-_":                       "/#invite=abc-_",
		"/%23invite%3Dabc":                       "/#invite=abc",
		"/%2370,30,24?fbclid=x":                  "/?fbclid=x#70,30,24",
		"/b/%23invite%3Dabc?from=a/b":            "/b/?from=a/b#invite=abc",
		"/%23room=ABCD2345":                      "/#room=ABCD2345",
		"/%23x%3D1%26y%3D2":                      "/#x=1&y=2",
		"/play/board/%23invite=abc":              "/play/board/#invite=abc",
		"/play/board%23invite=abc":               "/play/board#invite=abc",
		"/archive/1/%23g-t":                      "/archive/1/#g-t",
		"/b/%23template=https://a.b/c.png?d=e/f": "/b/#template=https://a.b/c.png?d=e/f",
		"/%23template=data%3Aa%26b&title=%231":   "/#template=data%3Aa%26b&title=%231",
		"/%23template%3Da%2526b%26tx%3D1":        "/#template=a%26b&tx=1",
		"/b/?view=stream%23code=ABCD-2345":       "/b/?view=stream#code=ABCD-2345",
		"/?from=a/b%23c&group=g%231,2,3":         "/?from=a/b%23c&group=g#1,2,3",
		"//other.example%23invite=abc":           "//other.example#invite=abc",
		"/https:other.example%23invite=abc":      "/https:other.example#invite=abc",
		"/%5Cother.example%23a/b/c":              "/%5Cother.example#a/b/c",

		"/":                           "",
		"/?at=1,2&campaign=%23place":  "",
		"/?template=a.png&title=%231": "",
		"/api/v1/users/a%23b/history": "",
	} {
		asked, err := url.Parse(host + link)
		if err != nil {
			t.Fatal(err)
		}
		location := repairedLink(asked.EscapedPath(), asked.RawQuery)
		got := ""
		if location != "" {
			target, err := asked.Parse(location)
			if err != nil {
				t.Fatal(err)
			}
			got = strings.TrimPrefix(target.String(), host)
		}
		if got != want {
			t.Errorf("%s leads to %q, want %q", link, got, want)
		}
	}
}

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
