package transport

import (
	"bytes"
	"crypto/sha256"
	"encoding/base64"
	"regexp"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/placed-board/placed/transport/auth"
	"github.com/placed-board/placed/transport/internal/respond"
	"github.com/placed-board/placed/transport/problem"
)

func testPage() fstest.MapFS {
	return fstest.MapFS{
		"index.html":           {Data: []byte(`<!doctype html><link href="style.css"><script type="module" src="/assets/app.js"></script><p>"app.js.map"</p>`)},
		"style.css":            {Data: []byte("body{}")},
		"assets/app.js":        {Data: bytes.Repeat([]byte("console.log('placed');\n"), 200)},
		"assets/icon.svg":      {Data: []byte("<svg/>")},
		"manifest.webmanifest": {Data: []byte("{}")},
	}
}

// TestPage fetches the page as a browser does: the index, then what it names.
func TestPage(t *testing.T) {
	h := start(t, func(cfg *Config) { cfg.Web = testPage() })
	index := h.do("GET", "/", "")
	for header, want := range map[string]string{
		"Content-Type": "text/html; charset=utf-8", "Cache-Control": "private, no-cache", "X-Content-Type-Options": "nosniff", "Referrer-Policy": "same-origin",
		"Set-Cookie": "",
	} {
		if got := index.Header.Get(header); got != want {
			t.Errorf("%s %q, want %q", header, got, want)
		}
	}
	names := regexp.MustCompile(`"(assets/[0-9a-f]+/[a-z.]+)"`).FindAllStringSubmatch(string(index.body), -1)
	if len(names) != 2 || !strings.HasSuffix(names[0][1], "/style.css") || !strings.HasSuffix(names[1][1], "/app.js") {
		t.Fatalf("the index names %v: %s", names, index.body)
	}
	for _, name := range names {
		res := h.do("GET", "/"+name[1], "")
		if res.StatusCode != 200 || res.Header.Get("Cache-Control") != respond.CacheForever || res.Header.Get("ETag") == "" {
			t.Errorf("%s: %d %v", name[1], res.StatusCode, res.Header)
		}
	}
	js := "/" + names[1][1]
	plain, zipped := h.do("GET", js, ""), h.do("GET", js, "", "Accept-Encoding: gzip")
	if zipped.Header.Get("Content-Encoding") != "gzip" || !bytes.Equal(gunzip(t, zipped.body), plain.body) || plain.Header.Get("Vary") != "Accept-Encoding" {
		t.Errorf("gzip: %v", zipped.Header)
	}
	if plain.Header.Get("Content-Type") != "text/javascript; charset=utf-8" || plain.Header.Get("ETag") == zipped.Header.Get("ETag") {
		t.Errorf("got %v", plain.Header)
	}
	for _, c := range []struct{ path, tag string }{{"/", index.Header.Get("ETag")}, {js, plain.Header.Get("ETag")}} {
		if res := h.do("GET", c.path, "", "If-None-Match: "+c.tag); res.StatusCode != 304 || len(res.body) != 0 {
			t.Errorf("%s asked again: %d", c.path, res.StatusCode)
		}
	}
	for _, path := range []string{"/app.js", "/assets/app.js", "/style.css"} {
		if res := h.do("GET", path, ""); res.StatusCode != 200 || res.Header.Get("Cache-Control") != respond.CacheRevalidate {
			t.Errorf("%s: %d %q", path, res.StatusCode, res.Header.Get("Cache-Control"))
		}
	}
	if res := h.do("HEAD", "/", ""); res.StatusCode != 200 || len(res.body) != 0 || res.Header.Get("Content-Length") == "0" {
		t.Errorf("HEAD: %d %v", res.StatusCode, res.Header)
	}
	for _, path := range []string{
		"/index.html.bak", "/assets/" + h.pageHash() + "/nothing.js", "/assets/", "/..%2f..%2fetc/passwd", "/assets/x/..%2f..%2f..%2fetc%2fpasswd", "/.git/config",
	} {
		wantProblem(t, path, h.do("GET", path, ""), 404, problem.NotFound)
	}
	wantProblem(t, "posting a file", h.do("POST", "/style.css", ""), 404, problem.NotFound)
}

// TestFilesOfAnotherBuild fails if an open page could run a mix of two builds, or could miss an upgrade.
func TestFilesOfAnotherBuild(t *testing.T) {
	const reloadWhenQuiet = "reloadWhenQuiet()"
	files := testPage()
	files["assets/reload/other-build.js"] = &fstest.MapFile{Data: []byte(reloadWhenQuiet)}
	h := start(t, func(cfg *Config) { cfg.Web = files })
	own := "/assets/" + h.pageHash() + "/"
	for _, other := range []string{"/assets/0123456789abcdef/", "/assets/0123456789abcdef0123/"} {
		for _, name := range []string{"app.js", "same-build.js", "features/removed/index.js"} {
			res := h.do("GET", other+name, "")
			if string(res.body) != reloadWhenQuiet || res.Header.Get("Cache-Control") != respond.CacheRevalidate {
				t.Errorf("%s: got %v %.40s", other+name, res.Header, res.body)
			}
		}
		wantProblem(t, "another build's style", h.do("GET", other+"style.css", ""), 404, problem.NotFound)
	}
	res := h.do("GET", own+"same-build.js", "")
	if res.StatusCode != 200 || len(res.body) != 0 || res.Header.Get("Cache-Control") != respond.CacheRevalidate {
		t.Errorf("the check of the node's own build: got %d %v %.40s", res.StatusCode, res.Header, res.body)
	}
}

// TestIndexHoldsTheReloadScript fails if a page whose files do not arrive would stay blank.
func TestIndexHoldsTheReloadScript(t *testing.T) {
	const reload = "location.reload()"
	files := testPage()
	files["assets/reload.js"] = &fstest.MapFile{Data: []byte(reload)}
	index := start(t, func(cfg *Config) { cfg.Web = files }).do("GET", "/", "")
	wantContain(t, string(index.body), ">"+reload+"</script>")
	sum := sha256.Sum256([]byte(reload))
	allowed := "script-src 'self' 'sha256-" + base64.StdEncoding.EncodeToString(sum[:]) + "';"
	wantContain(t, index.Header.Get("Content-Security-Policy"), allowed)
}

// TestPageIdentity checks who gets an identity with the page: a browser that opens it without a good one, and nobody else.
func TestPageIdentity(t *testing.T) {
	h := start(t, func(cfg *Config) { cfg.Web = testPage() })
	const opens = "Sec-Fetch-Dest: document"
	first := h.do("GET", "/", "", opens)
	if c := first.Cookies(); len(c) != 1 || first.Header.Get("Cache-Control") != "private, no-cache" {
		t.Fatalf("cookies %v, %v", c, first.Header)
	}
	cookie := "Cookie: " + auth.CookieName + "=" + first.Cookies()[0].Value
	if m, _ := h.me(cookie); !strings.HasPrefix(string(m.User), "anon-") {
		t.Errorf("got %+v", m)
	}
	for name, c := range map[string]struct {
		header []string
		want   int
	}{
		"again":                  {[]string{opens, cookie}, 0},
		"a bad cookie":           {[]string{opens, "Cookie: " + auth.CookieName + "=bad"}, 1},
		"a program":              {nil, 0},
		"by a service worker":    {[]string{"Sec-Fetch-Dest: empty", "Accept: text/html,application/xhtml+xml,*/*;q=0.8"}, 1},
		"in a frame":             {[]string{"Sec-Fetch-Dest: iframe", "Accept: text/html,application/xhtml+xml,*/*;q=0.8"}, 1},
		"a fetch":                {[]string{"Sec-Fetch-Dest: empty", "Accept: */*"}, 0},
		"over plain HTTP":        {[]string{"Accept: text/html,application/xhtml+xml,*/*;q=0.8"}, 1},
		"a program over HTTP":    {[]string{"Accept: */*"}, 0},
		"a browser with a token": {[]string{opens, h.bearer("ann")}, 0},
		"revalidation":           {[]string{opens, "If-None-Match: " + first.Header.Get("ETag")}, 1},
	} {
		if res := h.do("GET", "/", "", c.header...); len(res.Cookies()) != c.want {
			t.Errorf("%s: %d, cookies %v", name, res.StatusCode, res.Cookies())
		}
	}
	if res := h.do("HEAD", "/", "", opens); len(res.Cookies()) != 0 {
		t.Error("HEAD hands out an identity")
	}
}

// TestPagePolicy checks that the page may connect to its own host and to no other. Safari 15 does not count a websocket's origin as 'self'.
func TestPagePolicy(t *testing.T) {
	h := start(t, func(cfg *Config) { cfg.Web = testPage() })
	for host, want := range map[string]string{
		"board.example":             "connect-src 'self' ws://board.example wss://board.example;",
		"192.0.2.7:8080":            "connect-src 'self' ws://192.0.2.7:8080 wss://192.0.2.7:8080;",
		"[2001:db8::1]:8080":        "connect-src 'self';", // no policy can name it
		"a.example;script-src":      "connect-src 'self';",
		"a.example,wss://b.example": "connect-src 'self';",
	} {
		for _, path := range []string{"/", "/app.js"} {
			policy := h.do("GET", path, "", "Host: "+host).Header.Get("Content-Security-Policy")
			if !strings.Contains(policy, want) || strings.Count(policy, "-src") != strings.Count(h.page.Policy(), "-src") {
				t.Errorf("%s of %s: %q, want %q", path, host, policy, want)
			}
		}
	}
}

func TestPlainPage(t *testing.T) {
	h := start(t, nil)
	res := h.do("GET", "/", "")
	if res.StatusCode != 200 || !strings.HasPrefix(res.Header.Get("Content-Type"), "text/plain") || !strings.Contains(string(res.body), "/api/v1/board") {
		t.Errorf("unexpected response: %d %v %s", res.StatusCode, res.Header, res.body)
	}
}

func TestEmbedOrigins(t *testing.T) {
	h := start(t, func(cfg *Config) {
		cfg.EmbedOrigins, cfg.SecureCookies, cfg.Web = []string{"https://a.example", "https://b.example:444"}, true, testPage()
	})
	policy := h.do("GET", "/", "").Header.Get("Content-Security-Policy")
	if !strings.HasSuffix(policy, "frame-ancestors https://a.example https://b.example:444") || !strings.HasPrefix(policy, "default-src 'none'; script-src 'self'; ") {
		t.Errorf("policy %q", policy)
	}
	cookie := h.do("POST", "/api/login/ann", "").Header.Get("Set-Cookie")
	if !strings.Contains(cookie, "SameSite=None") || !strings.Contains(cookie, "Partitioned") || !strings.Contains(cookie, "Secure") {
		t.Errorf("the cookie of a framed page is %q", cookie)
	}
	for _, bad := range []string{"a.example", "https://a.example/", "*", "https://a.example 'self'"} {
		cfg := h.cfg
		cfg.EmbedOrigins = []string{bad}
		if cfg.Validate() == nil {
			t.Errorf("embed origin %q was accepted", bad)
		}
	}
}
