//go:build integration && unix

package system

import (
	"bytes"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"image/png"
	"io"
	"math"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/gorilla/websocket"

	"github.com/placed-board/placed/bench/load"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/wire"
)

// Sizes of the tests with a cache in front.
const (
	cacheClients      = 200
	cacheRefreshes    = 3 // the crowd goes on until the node has got this many requests
	cacheRequestsMax  = 2 // per second that may reach the node
	cacheReadyTimeout = 30 * time.Second
	cacheFreshTimeout = 20 * time.Second // until a placement shows; a second on a quiet machine
	cacheStaleFor     = 5 * time.Second  // longer than max-age, and than the probe in varnish.vcl needs to mark a node down
	cacheClientsWait  = 60 * time.Second
)

// TestNginxInFront and TestVarnishInFront run the configurations of docs/cache, in front of a node. cache_hang_test.go
// tests their timeouts.
func TestNginxInFront(t *testing.T) {
	t.Parallel()
	startNginxCache(t, startNode(t, "--cooldown=0s", "--trusted-proxies=127.0.0.1/32"), patientNginx).test()
}

func TestVarnishInFront(t *testing.T) {
	t.Parallel()
	startVarnish(t, startNode(t, "--cooldown=0s", "--trusted-proxies=127.0.0.1/32"), patientVarnish).test()
}

// get sends a request with the given header lines through the cache.
func (c *cache) get(path string, lines ...string) *httpResult {
	c.t.Helper()
	return mustRequest(c.t, c.http, http.MethodGet, c.url+path, "", lines...)
}

// tryBoard fetches the board, checks its caching headers and decodes it.
func (c *cache) tryBoard(query string, header ...string) (*wire.BoardBody, error) {
	a, err := tryRequest(c.t.Context(), c.http, http.MethodGet, c.url+"/api/v1/board"+query, "", header...)
	if err != nil {
		return nil, err
	}
	if a.status != http.StatusOK {
		return nil, fmt.Errorf("status %d: %.200s", a.status, a.body)
	}
	if cookies := a.header.Values("Set-Cookie"); len(cookies) > 0 {
		return nil, fmt.Errorf("cookies %q", cookies)
	}
	if got := a.header.Get("Cache-Control"); got != "public, max-age=1, stale-while-revalidate=30" {
		return nil, fmt.Errorf("cache control %q", got)
	}
	if got := strings.Join(a.header.Values("Vary"), "|"); got != "Accept-Encoding" {
		return nil, fmt.Errorf("vary %q", got)
	}
	body := a.body
	if a.header.Get("Content-Encoding") == "gzip" {
		zipped, err := gzip.NewReader(bytes.NewReader(body))
		if err != nil {
			return nil, err
		}
		if body, err = io.ReadAll(zipped); err != nil {
			return nil, err
		}
	}
	return wire.DecodeBoard(body)
}

// board fetches the board through the cache.
func (c *cache) board() *wire.BoardBody {
	c.t.Helper()
	body, err := c.tryBoard("")
	if err != nil {
		c.t.Fatal(err)
	}
	return body
}

// signIn returns a client that sends the user's requests through the cache.
func (c *cache) signIn(user string) *client.API {
	c.t.Helper()
	api := &client.API{URL: c.url}
	if _, err := api.Login(c.t.Context(), user); err != nil {
		c.t.Fatal(err)
	}
	return api
}

// requests returns how many board requests the node has received.
func (c *cache) requests() float64 {
	return c.node.metrics()[`placed_http_requests_total{route="GET /api/v1/board"}`]
}

func (c *cache) test() {
	c.testCrowd()
	c.testFreshness()
	c.testRevalidation()
	c.testSessions()
	c.testSessions2017()
	c.testRollback()
	c.testRankings()
	c.testGroups()
	checkStreamThrough(c.t, c.node, c.url, c.http)
	c.testBitmap()
	c.testIndex()
	c.testSeconds()
	c.testVisitorsShareAnswers()
	c.node.ctl(nil, "settings", "set", "--polling=false")
	c.testNodeDown()
	c.checkPrivateIndex()
}

// testGroups checks that followers share a template's picture, and that a cached group hides no edit from them.
func (c *cache) testGroups() {
	must := func(g board.Group, err error) board.Group {
		c.t.Helper()
		if err != nil {
			c.t.Fatal(err)
		}
		return g
	}
	ctx, editor := c.t.Context(), &client.API{URL: c.url}
	var invite client.Invitation
	c.node.ctl(&invite, "moderator", "add", "Founder")
	if _, err := editor.UseInvite(ctx, invite.Link, ""); err != nil {
		c.t.Fatal(err)
	}
	g := must(editor.FoundGroup(ctx, "Cached"))
	edit := board.TemplateEdit{Picture: &board.Picture{Width: 1, Height: 1, Tiles: []byte{0}, Palette: []uint32{0xffffff}}}
	for edit.X = range 3 {
		g = must(editor.PutTemplate(ctx, g.ID, "dot", edit))
		if seen := must(editor.Group(ctx, board.GroupVersion{ID: g.ID, Version: g.Version})); seen.Version != g.Version {
			c.t.Errorf("a follower asks for version %d, and gets %d", g.Version, seen.Version)
		}
		edit.Version = g.Version
	}
	path := fmt.Sprintf("/api/v1/groups/%s/pictures/%s", g.ID, g.Templates[0].Picture)
	c.get(path)
	if a := c.get(path); a.status != http.StatusOK || a.header.Get("X-Cache") != "HIT" {
		c.t.Errorf("the picture is not cached: status %d with %v", a.status, a.header)
	}
	must(editor.SetGroupListed(ctx, g.ID, true))
	for search, groups := range map[string]int{"cach": 1, "other": 0} {
		found, err := editor.Directory(ctx, search, 1)
		again := c.get("/api/v1/directory?search=" + search + "&page=1")
		if err != nil || len(found.Groups) != groups || again.header.Get("X-Cache") != "HIT" {
			c.t.Errorf("the search for %q finds %+v, %v, and then has %v", search, found, err, again.header)
		}
	}
	if a := mustRequest(c.t, c.http, http.MethodDelete, c.url+"/api/v1/groups/"+string(g.ID), "", "Authorization: Bearer "+editor.Token()); a.status/100 != 2 {
		c.t.Errorf("the founder cannot delete the group: status %d, %s", a.status, a.body)
	}
}

// testRollback checks that a rollback reaches visitors behind the cache: in past boards, histories and rankings.
func (c *cache) testRollback() {
	at := board.Point{X: 888, Y: 666}
	if _, err := c.place(c.signIn("vandal"), "vandal", client.PostRequest{X: at.X, Y: at.Y, Colour: 7}); err != nil {
		c.t.Fatal(err)
	}
	pastPath := fmt.Sprintf("/api/v1/past/%016x/board.png?at_ms=%d", c.board().Epoch, (time.Now().Unix()+1)*1000)
	shows := func(want bool) func() bool {
		return func() bool {
			past, err := png.Decode(bytes.NewReader(c.get(pastPath).body))
			names := func(path string) bool {
				a := c.get(path)
				return a.status == http.StatusOK && bytes.Contains(a.body, []byte("vandal")) == want
			}
			return err == nil && (past.At(at.X, at.Y) != past.At(at.X+1, at.Y)) == want &&
				names(fmt.Sprintf("/api/v1/tiles/%d/%d/history", at.X, at.Y)) && names("/api/v1/rankings")
		}
	}
	eventually(c.t, cacheFreshTimeout, "the past to show the placement", shows(true))
	c.node.ctl(nil, "rollback", "--user", "vandal", "--since", "1h", "--yes")
	eventually(c.t, cacheFreshTimeout, "the past to leave the placement out", shows(false))
}

// testRankings checks that everybody shares the top lists, and that nobody gets another player's ranks.
func (c *cache) testRankings() {
	if why := poll(waitTimeout, func() string {
		if a := c.get("/api/v1/rankings"); a.status != http.StatusOK || a.header.Get("X-Cache") != "HIT" {
			return fmt.Sprintf("status %d with %v", a.status, a.header)
		}
		return ""
	}); why != "" {
		c.t.Errorf("the rankings are not cached: %s", why)
	}
	if _, err := c.signIn("ranked").OwnRanks(c.t.Context(), false); err != nil || c.get("/api/v1/rankings/me").status != http.StatusUnauthorized {
		c.t.Errorf("own ranks do not depend on the sign-in: %v", err)
	}
}

// testCrowd has 200 clients repeatedly send differing requests at once, while the board changes.
func (c *cache) testCrowd() {
	t := c.t
	kinds := [][]string{
		{"Accept-Encoding: gzip, deflate, br, zstd"},
		{"Accept-Encoding: br;q=1.0, gzip;q=0.8"},
		{"Accept-Encoding: identity"},
		{"Accept-Encoding: *;q=0"},
		{"Accept-Encoding: gzip;q=0"},
		{"Cookie: placed_session=x; theme=dark"},
		{"Authorization: Bearer x"},
		{"Range: bytes=0-9"},
		{"If-None-Match: \"a\", W/\"b\""},
		{"Cache-Control: no-cache", "Pragma: no-cache"},
		{"Accept-Language: de"},
		{"User-Agent: another"},
	}
	placing := make(chan struct{})
	placed := make(chan int)
	go func() { placed <- c.paint(placing) }()
	before, began := c.requests(), time.Now()
	gate := make(chan struct{})
	crowd, endCrowd := context.WithCancel(t.Context())
	var clients sync.WaitGroup
	var mu sync.Mutex // guards sent and failures
	sent, failures := 0, []string{}
	for i := range cacheClients {
		clients.Go(func() {
			<-gate
			for round := 0; round < 3 || crowd.Err() == nil; round++ {
				_, err := c.tryBoard(fmt.Sprintf("?nocache=%d-%d", i, round), kinds[i%len(kinds)]...)
				mu.Lock()
				sent++
				if err != nil && len(failures) < 5 {
					failures = append(failures, fmt.Sprintf("%v: %v", kinds[i%len(kinds)], err))
				}
				mu.Unlock()
			}
		})
	}
	close(gate)
	for end := began.Add(cacheClientsWait); c.requests()-before < cacheRefreshes && time.Now().Before(end); {
		load.Sleep(crowd, scrapePause)
	}
	endCrowd()
	clients.Wait()
	took, requests := time.Since(began), c.requests()-before
	close(placing)
	t.Logf("%d answers to %d clients in %v, %v placements: the node got %v requests", sent, cacheClients, took.Round(time.Millisecond), <-placed, requests)
	for _, failure := range failures {
		t.Error(failure)
	}
	if most := cacheRequestsMax * math.Ceil(took.Seconds()); requests > most || requests < cacheRefreshes {
		t.Errorf("the node got %v requests in %v, want %d to %v", requests, took, cacheRefreshes, most)
	}
}

// paint places tiles until stop closes, and returns how many.
func (c *cache) paint(stop chan struct{}) int {
	api := c.node.api()
	if _, err := api.Login(c.t.Context(), "painter"); err != nil {
		c.t.Error(err)
		return 0
	}
	tick := time.NewTicker(50 * time.Millisecond)
	defer tick.Stop()
	for n := 0; ; n++ {
		select {
		case <-stop:
			return n
		case <-tick.C:
		}
		colour := 1 + n%15
		if _, err := c.place(api, fmt.Sprint("paint-", n), client.PostRequest{X: n % 1000, Y: n / 1000, Colour: colour}); err != nil {
			c.t.Errorf("placement %d: %v", n, err)
			return n
		}
	}
}

// place repeats a placement until its answer is final. Until then, the node would refuse the user's next one as busy.
func (c *cache) place(api *client.API, key string, r client.PostRequest) (o client.PostOutcome, err error) {
	if why := poll(waitTimeout, func() string {
		o, err = api.PostPlacement(c.t.Context(), key, r)
		if p, ok := errors.AsType[*client.Problem](err); o.Verdict == "charged" || ok && p.Code == "unknown" {
			return "no final answer"
		}
		return ""
	}); why != "" {
		return o, errors.New(why)
	}
	return o, err
}

// testFreshness places one tile through the cache, and waits for it to appear in the cached board.
func (c *cache) testFreshness() {
	api := c.signIn("visitor")
	at := board.Point{X: 777, Y: 555}
	outcome, err := c.place(api, "through", client.PostRequest{X: at.X, Y: at.Y, Colour: 7})
	if err != nil {
		c.t.Fatal(err)
	}
	eventually(c.t, cacheFreshTimeout, "a placement to show in the cached board", func() bool {
		body := c.board()
		for i := range body.Chunks {
			if body.Chunks[i].Chunk == at.Chunk() {
				return body.Chunks[i].Sequence >= outcome.Sequence
			}
		}
		return false
	})
}

// testRevalidation checks that conditional requests transfer no body, on either side of the cache.
func (c *cache) testRevalidation() {
	t := c.t
	for _, encoding := range []string{"gzip", "identity"} {
		first := c.get("/api/v1/board", "Accept-Encoding: "+encoding)
		again := c.get("/api/v1/board?x", "Accept-Encoding: "+encoding, "If-None-Match: "+first.header.Get("ETag"))
		if again.status != http.StatusNotModified || len(again.body) != 0 {
			t.Errorf("%s: If-None-Match %s: got status %d and %d bytes, want an empty 304", encoding, first.header.Get("ETag"), again.status, len(again.body))
		}
	}
	// The board no longer changes, so every revalidation by the cache must get a 304.
	count := func(result string) float64 {
		return c.node.metrics()[`placed_snapshot_requests_total{cache="`+result+`"}`]
	}
	known := count("304")
	eventually(t, cacheFreshTimeout, "the cache to revalidate", func() bool {
		c.board()
		return count("304") > known
	})
	bodies, before := count("hit")+count("miss"), count("304")
	eventually(t, cacheFreshTimeout, "the cache to revalidate again", func() bool {
		c.board()
		return count("304") >= before+2
	})
	if after := count("hit") + count("miss"); after != bodies {
		t.Errorf("the node sent %v bodies of a board that had not changed", after-bodies)
	}
}

// testSessions opens a session through the cache and sees a placement arrive.
func (c *cache) testSessions() {
	session, err := client.Dial(c.t.Context(), c.url, client.Options{Name: "guest", Whole: true, Mirror: true})
	if err != nil {
		c.t.Fatal(err)
	}
	defer session.Close()
	if err := session.Live(c.t.Context()); err != nil {
		c.t.Fatal(err)
	}
	at := board.Point{X: 3, Y: 999}
	if _, err := session.Place(c.t.Context(), at, 5); err != nil {
		c.t.Fatal(err)
	}
	awaitTile(c.t, session, at, 5)
}

// testSessions2017 opens a 2017 websocket at the address that the page names, and sees a placement arrive.
func (c *cache) testSessions2017() {
	t := c.t
	page := c.get("/r/place")
	found := socketURL2017.FindSubmatch(page.body)
	if found == nil {
		t.Fatalf("status %d, no address of a websocket in %.500s", page.status, page.body)
	}
	ws, res, err := websocket.DefaultDialer.DialContext(t.Context(), string(found[1]), nil)
	if err != nil {
		t.Errorf("a 2017 websocket at %s: %v, %+v", found[1], err, res)
		return
	}
	defer ws.Close()
	api := c.signIn("viewer")
	if _, err := c.place(api, "of 2017", client.PostRequest{X: 4, Y: 998, Colour: 6}); err != nil {
		t.Fatal(err)
	}
	_ = ws.SetReadDeadline(time.Now().Add(cacheFreshTimeout))
	for {
		_, message, err := ws.ReadMessage()
		if err != nil {
			t.Errorf("a placement to a 2017 websocket: %v", err)
			return
		}
		if strings.Contains(string(message), `"author":"viewer"`) {
			return
		}
	}
}

// testBitmap checks that the 2017 bitmap is cached, except for requests with nocache or an Origin header.
func (c *cache) testBitmap() {
	t := c.t
	get := func(query string, header ...string) (a *httpResult, hit bool) {
		t.Helper()
		a = c.get("/api/place/board-bitmap"+query, header...)
		if a.status != http.StatusOK || len(a.body) != 4+500_000 {
			t.Fatalf("GET bitmap%s: got status %d and %d bytes", query, a.status, len(a.body))
		}
		return a, a.header.Get("X-Cache") == "HIT"
	}
	n := 0
	eventually(t, cacheFreshTimeout, "a cached bitmap", func() bool {
		n++
		_, hit := get(fmt.Sprint("?", n), "Cookie: a=b")
		return hit
	})
	api := c.signIn("painter of 2017")
	for i := range 5 { // the left tile of a byte is in its high bits
		if _, err := c.place(api, fmt.Sprint("bitmap ", i), client.PostRequest{X: 0, Y: 500, Colour: 1 + i}); err != nil {
			t.Fatal(err)
		}
		eventually(t, cacheFreshTimeout, "a tile in the uncached bitmap", func() bool {
			a, hit := get("?x&nocache")
			if hit {
				t.Fatal("got a cached bitmap despite nocache")
			}
			return int(a.body[4+250_000]>>4) == 1+i
		})
	}
	eventually(t, cacheFreshTimeout, "a tile in the cached bitmap", func() bool { a, _ := get(""); return a.body[4+250_000]>>4 == 5 })
	if a, hit := get("", "Origin: "+c.url); hit || a.header.Get("Access-Control-Allow-Origin") != c.url {
		t.Errorf("with an Origin: got cache hit %v and header %v, want a miss that allows the origin", hit, a.header)
	}
	if a, _ := get(""); a.header.Get("Access-Control-Allow-Origin") != "" {
		t.Errorf("a CORS response was cached: %v", a.header)
	}
}

// testNodeDown checks that the cache serves the last board while the node is down, and the new one after a restart.
func (c *cache) testNodeDown() {
	t := c.t
	body := c.board()
	c.node.stop()
	end := time.Now().Add(cacheStaleFor)
	sent := 0
	for tick := time.NewTicker(100 * time.Millisecond); time.Now().Before(end); <-tick.C {
		last, err := c.tryBoard(fmt.Sprint("?", sent), "Accept-Encoding: gzip")
		if err != nil {
			t.Fatalf("while the node is down: %v", err)
		}
		if last.Epoch != body.Epoch || last.Incarnation != body.Incarnation || len(last.Chunks) == 0 {
			t.Fatal("the cached board changed while the node was down")
		}
		sent++
	}
	if a := c.get("/api/v1/me"); a.status < http.StatusInternalServerError {
		t.Errorf("uncached route: got status %d, want 5xx", a.status)
	}
	for _, path := range []string{"/", secondPath(body.Epoch, farSecond), "/api/v1/heat.png?minutes=5"} {
		eventually(t, cacheFreshTimeout, "the copy of "+path+" to expire", func() bool { return c.get(path).status >= http.StatusInternalServerError })
	}
	c.node.start()
	eventually(t, cacheReadyTimeout, "the board of the node's next run", func() bool {
		next := c.board()
		return next.Incarnation != body.Incarnation
	})
}
