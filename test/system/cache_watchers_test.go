//go:build integration && unix

package system

import (
	"bytes"
	"fmt"
	"image/png"
	"net/http"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/placed-board/placed/wire"
)

// This file has the steps of cache.test for visitors who only look.

const (
	opensPage = "Accept: text/html"
	farSecond = 9_000_000_000 // in the year 2255
)

func secondPath(epoch uint64, second int64) string {
	return fmt.Sprintf("/api/v1/live/%016x/%d", epoch, second)
}

// cached requests a path until the cache answers it itself. The requests have a cookie, as those of players do.
func (c *cache) cached(path string) (a *httpResult) {
	c.t.Helper()
	eventually(c.t, cacheFreshTimeout, "a cached copy of "+path, func() bool {
		a = c.get(path, opensPage, "Cookie: theme=dark")
		return a.header.Get("X-Cache") == "HIT"
	})
	return a
}

// checkPrivateIndex checks that no two visitors get the same identity.
func (c *cache) checkPrivateIndex() {
	c.t.Helper()
	first, second := c.get("/", opensPage).header.Get("Set-Cookie"), c.get("/", opensPage).header.Get("Set-Cookie")
	if first == "" || second == "" || first == second {
		c.t.Errorf("two visitors got the cookies %q and %q, want two different ones", first, second)
	}
}

// testIndex turns polling on. Visitors then share the index, unless they use another host or follow a link to another spot or group.
func (c *cache) testIndex() {
	c.checkPrivateIndex()
	c.node.ctl(nil, "settings", "set", "--polling")
	other := *c
	other.url = strings.Replace(c.url, "127.0.0.1", "localhost", 1)
	for _, via := range []*cache{c, &other} {
		for path, link := range map[string]string{
			"/": "/", "/?at=5,6": "/?at=5,6", "/?from=x&at=7,8": "/?at=7,8",
			"/?group=aaaaaaaa&from=x": "/?group=aaaaaaaa", "/?group=bbbbbbbb&at=5,6": "/?at=5,6&amp;group=bbbbbbbb",
		} {
			a := via.cached(path)
			if !bytes.Contains(a.body, []byte(`"og:url" content="`+via.url+link+`"`)) || a.header.Get("Set-Cookie") != "" {
				c.t.Errorf("%s%s: want no cookie and a preview of %s, got %v\n%.3000s", via.url, path, link, a.header, a.body)
			}
		}
	}
	n := 0
	eventually(c.t, cacheFreshTimeout, "a cached index for a new query", func() bool {
		n++
		return c.get(fmt.Sprint("/?click=", n)).header.Get("X-Cache") == "HIT"
	})
}

// testSeconds has many watchers wait for the same second. Only one request may reach the node.
func (c *cache) testSeconds() {
	epoch := c.board().Epoch
	if a := c.cached(secondPath(epoch, farSecond)); a.status != http.StatusNotFound || a.header.Get("Placed-Second") == "" {
		c.t.Errorf("a second of the far future: got status %d with %v, want 404 and the newest second", a.status, a.header)
	}
	requests := func() float64 {
		return c.node.metrics()[`placed_http_requests_total{route="GET /api/v1/live/{epoch}/{second}"}`]
	}
	before, next := requests(), time.Now().Unix()
	var watchers sync.WaitGroup
	for i := range cacheClients {
		watchers.Go(func() {
			a, err := tryRequest(c.t.Context(), c.http, http.MethodGet, c.url+secondPath(epoch, next)+"?"+strconv.Itoa(i), "")
			if err == nil {
				_, err = wire.DecodeSecond(a.body)
			}
			if err != nil {
				c.t.Errorf("watcher %d: %v", i, err)
			}
		})
	}
	watchers.Wait()
	if got := requests() - before; got != 1 {
		c.t.Errorf("the node got %v requests for one second, want 1", got)
	}

	// Somebody asks too early, and the cache's copy of the 404 expires. A rush for that second must still cost the node few requests.
	next = time.Now().Unix() + 3
	c.get(secondPath(epoch, next))
	<-time.After(time.Until(time.Unix(next, 0)))
	before = requests()
	for range cacheClients {
		watchers.Go(func() {
			if _, err := tryRequest(c.t.Context(), c.http, http.MethodGet, c.url+secondPath(epoch, next), ""); err != nil {
				c.t.Error(err)
			}
		})
	}
	watchers.Wait()
	if got := requests() - before; got > 1 {
		c.t.Errorf("the node got %v requests for a second that was once requested too early, want at most 1", got)
	}
}

// testVisitorsShareAnswers checks that the cache keeps everything else that a visitor asks for, and mixes up no pictures.
func (c *cache) testVisitorsShareAnswers() {
	past, at := fmt.Sprintf("/api/v1/past/%016x", c.board().Epoch), fmt.Sprintf("?at_ms=%d000", time.Now().Unix())
	script := regexp.MustCompile(`assets/\w+/app\.js`).Find(c.get("/").body)
	for _, path := range []string{
		"/" + string(script), "/worker.js", "/api/v1/manifest.webmanifest", "/api/v1/tiles/1/2/history?limit=5",
		"/api/v1/previews/5/6/24", past, past + "/board" + at,
	} {
		if a := c.cached(path); a.status != http.StatusOK {
			c.t.Errorf("%s: status %d", path, a.status)
		}
	}
	for _, picture := range []string{"/api/v1/heat.png?minutes=5", "/api/v1/board.png?old", past + "/board.png" + at} {
		for query, width := range map[string]int{"": 1000, "&rect=0,0,500,500": 500, "&shrink=10": 100} {
			if size, err := png.DecodeConfig(bytes.NewReader(c.cached(picture + query).body)); err != nil || size.Width != width {
				c.t.Errorf("%s%s: got %d pixels (%v), want %d", picture, query, size.Width, err, width)
			}
		}
	}
}
