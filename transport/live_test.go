package transport

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/about"
	"github.com/placed-board/placed/transport/auth"
	"github.com/placed-board/placed/transport/internal/params"
	"github.com/placed-board/placed/transport/polling"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/wire"
)

// secondPath returns the path of a second, counted from the one that has not ended yet.
func secondPath(fromNow int64) string {
	return fmt.Sprintf("%s%s/%d", polling.Prefix, params.EpochText(testEpoch), time.Now().Unix()+fromNow)
}

func (h *harness) second(path string) *wire.Second {
	h.t.Helper()
	res := h.do("GET", path, "")
	second, err := wire.DecodeSecond(res.body)
	if err != nil {
		h.t.Fatalf("%s: got %d %q: %v", path, res.StatusCode, res.body, err)
	}
	return second
}

// A cache keeps a second with its headers, so each second says what was true for it.
func TestSecondTellsOfAnOutage(t *testing.T) {
	bubbleHTTP(t, nil, func(t *testing.T, h *harness) {
		header := func(path string) string { return h.do("GET", path, "").Header.Get(polling.HeaderOutage) }
		before, during, after := secondPath(-3), secondPath(-2), secondPath(-1)
		got := []string{header(before)}
		h.fake.outage.Store(true)
		got = append(got, header(before), header(during))
		h.fake.outage.Store(false)
		got = append(got, header(during), header(after))
		if want := []string{"", "", "1", "1", ""}; !slices.Equal(got, want) {
			t.Errorf("got the headers %q, want %q", got, want)
		}
	})
}

// A second is the same for everybody and for ever, or caches could not keep it. The harness checks Cache-Control against openapi.yaml.
func TestSecondIsTheSameForAll(t *testing.T) {
	bubbleHTTP(t, nil, func(t *testing.T, h *harness) {
		h.fake.changeSettings(func(s *board.Settings) { s.Polling = true })
		wantStatus(t, "a report", h.do("POST", "/api/v1/watchers?report=1", ""), 204)
		for _, query := range []string{"", "?report=0", "?report=-5", "?report=x"} {
			wantProblem(t, query, h.do("POST", "/api/v1/watchers"+query, ""), 400, problem.BadRequest)
		}
		path := secondPath(-1)
		first := h.do("GET", path, "")
		if s := h.second(path); s.Second != time.Now().Unix()-1 || !s.Poll || s.Online != 17 || s.Watchers != 1 || s.Report != 1 {
			t.Errorf("got %+v", s)
		}
		h.wantCount(1, "placed_watchers")
		h.fake.changeSettings(func(s *board.Settings) { s.Polling = false })
		again := h.do("GET", path+"?fresh=1", "", h.cookieOf(h.token("ann")), "Accept: text/html")
		if !bytes.Equal(again.body, first.body) || again.Header.Get("Set-Cookie") != "" {
			t.Errorf("got %x with %v, want %x and no cookie", again.body, again.Header, first.body)
		}
		if h.second(secondPath(0)).Poll {
			t.Error("the next second still asks pages to poll")
		}
	})
}

// A page whose clock is wrong, or whose board was restored, learns where to go on.
func TestSecondsThatDoNotExist(t *testing.T) {
	bubbleHTTP(t, func(cfg *Config) { cfg.AllowedOrigins = []string{"https://example.org"} }, func(t *testing.T, h *harness) {
		now, ours := time.Now().Unix(), polling.Prefix+params.EpochText(testEpoch)
		for _, path := range []string{
			secondPath(-wire.SecondsKept - 1), secondPath(-3600), secondPath(1), secondPath(3600),
			ours + "/0", ours + "/-1", ours + "/9223372036854775807", ours + "/99999999999999999999", ours + "/now",
			fmt.Sprintf("%s/0%d", ours, now), fmt.Sprintf("%s/+%d", ours, now),
			fmt.Sprintf("%s%016X/%d", polling.Prefix, testEpoch, now), fmt.Sprintf("%s%016x/%d", polling.Prefix, testEpoch+1, now),
		} {
			res := h.do("GET", path, "")
			if res.StatusCode != 404 || res.Header.Get(polling.HeaderSecond) != fmt.Sprint(now-1) || res.Header.Get(polling.HeaderEpoch) != params.EpochText(testEpoch) ||
				res.Header.Get("Vary") != "Origin" {
				t.Errorf("%s: got %d with %v", path, res.StatusCode, res.Header)
			}
		}
		h.second(secondPath(-wire.SecondsKept))
		h.fake.body = nil
		if res := h.do("GET", secondPath(-1), ""); res.StatusCode != 503 || !bytes.Contains(res.body, []byte(`"loading"`)) {
			t.Errorf("while the board loads: got %d %s", res.StatusCode, res.body)
		}
	})
}

func TestEarlyRequestsWaitForTheirSecond(t *testing.T) {
	bubbleHTTP(t, nil, func(t *testing.T, h *harness) {
		<-time.After(499 * time.Millisecond)
		wantStatus(t, "1,501 ms early", h.do("GET", secondPath(1), ""), 404)
		<-time.After(time.Millisecond)
		if second := h.second(secondPath(1)); second.Second != time.Now().Unix()-1 {
			t.Errorf("1,500 ms early: got second %d at %v", second.Second, time.Now())
		}
		h.fake.stalledAt.Store(time.Now().Unix())
		if res := h.do("GET", secondPath(0), ""); res.StatusCode != 503 || res.Header.Get("Cache-Control") != "public, max-age=1" {
			t.Errorf("from a stalled feed: got %d with %v", res.StatusCode, res.Header)
		}
	})
}

// A watcher that began after the second of an older rendition would miss changes. One that began too early would get 404.
func TestBoardNamesItsSecond(t *testing.T) {
	bubbleHTTP(t, func(cfg *Config) { cfg.RenderEvery = time.Hour }, func(t *testing.T, h *harness) {
		const gzip = "Accept-Encoding: gzip"
		began := time.Now().Unix()
		want := func(what string, second int64, path string, header ...string) response {
			t.Helper()
			res := h.do("GET", path, "", header...)
			if got := res.Header.Get(polling.HeaderSecond); got != strconv.FormatInt(began+second, 10) {
				t.Errorf("%s: the second is %q, want %d", what, got, began+second)
			}
			return res
		}
		tag := want("at first", 0, boardPath, gzip).Header.Get("ETag")
		<-time.After(100 * time.Second)
		wantStatus(t, "an unchanged board", want("an unchanged board", 100, boardPath, gzip, "If-None-Match: "+tag), 304)
		<-time.After(5 * time.Second)
		h.fake.publish(2)
		want("a changed board", 105, boardPath)
		want("the older rendition", 100, boardPath, gzip)
		want("a chunk", 105, "/api/v1/chunks/1/0")
	})
}

func TestIndexWhilePagesPoll(t *testing.T) {
	const private = "private, no-cache"
	for _, c := range []struct {
		name   string
		change func(*Config)
		header []string
		want   string
	}{
		{"open", func(*Config) {}, nil, cacheIndex},
		{"invites", func(cfg *Config) { cfg.Auth = auth.Invite }, nil, cacheIndex},
		{"a password in front", func(*Config) {}, []string{"Authorization: Basic YTpi"}, private},
		{"a provider's cookie", func(cfg *Config) { cfg.JWTCookie = "id" }, nil, private},
		{"a proxy signs in", func(cfg *Config) {
			cfg.Auth, cfg.AuthHeader, cfg.TrustedProxies = auth.Proxy, "X-User", []netip.Prefix{netip.MustParsePrefix("127.0.0.1/32")}
		}, nil, private},
	} {
		web := testPage()
		web["index.html"].Data = []byte("<head></head>")
		bubbleHTTP(t, func(cfg *Config) { cfg.Web = web; c.change(cfg) }, func(t *testing.T, h *harness) {
			for _, polling := range []bool{false, true, false} {
				h.fake.changeSettings(func(s *board.Settings) { s.Polling = polling })
				res, want := h.do("GET", "/", "", append(c.header, "Accept: text/html")...), private
				if polling {
					want = c.want
				}
				if res.Header.Get("Cache-Control") != want || bytes.Contains(res.body, []byte(pollTag)) != polling || polling && res.Header["Set-Cookie"] != nil {
					t.Errorf("%s, polling %v: got %v %s", c.name, polling, res.Header, res.body)
				}
				for _, path := range []string{"/app.js", "/api/v1/manifest.webmanifest"} {
					if got := h.do("GET", path, "").Header.Get("Cache-Control"); (got == cacheIndex) != polling {
						t.Errorf("%s, polling %v: %s has Cache-Control %q", c.name, polling, path, got)
					}
				}
			}
		})
	}
}

func TestNearlyFullNodeAsksPagesToPoll(t *testing.T) {
	bubbleHTTP(t, func(cfg *Config) { cfg.SessionsMax = 10 }, func(t *testing.T, h *harness) {
		for sessions := 1; sessions <= 10; sessions++ {
			defer h.dial().Close()
			synctest.Wait()
			var config about.ConfigResponse
			if decodeOK(t, h.do("GET", "/api/v1/config", ""), &config); config.Poll != (sessions == 10) {
				t.Errorf("with %d of 10 sessions, poll is %v", sessions, config.Poll)
			}
		}
	})
}

// keptAlive opens a connection. The function that it returns sends n requests over it, and counts the answers with a status.
func (b *bubbleServer) keptAlive(t *testing.T, addr string, header ...string) func(n int, path string, status int) int {
	nc := b.connect(t, addr)
	in := bufio.NewReader(nc)
	return func(n int, path string, status int) (count int) {
		t.Helper()
		for range n {
			res := roundTrip(t, nc, in, strings.Join(slices.Concat([]string{"GET " + path + " HTTP/1.1", "Host: x"}, header, []string{"\r\n"}), "\r\n"))
			io.Copy(io.Discard, res.Body)
			if res.StatusCode == status {
				count++
			}
		}
		return count
	}
}

func wantAnswers(t *testing.T, what string, got, want int) {
	t.Helper()
	if got != want {
		t.Errorf("%s: got %d such answers, want %d", what, got, want)
	}
}

// The defaults let 500 pages behind one router watch and place.
func TestPagesBehindOneRouter(t *testing.T) {
	bubble(t, nil, func(t *testing.T, b *bubbleServer) {
		served := 0
		for range 500 {
			get := b.keptAlive(t, "192.0.2.1")
			served += get(2, secondPath(-1), 200) + get(3, "/api/v1/chunks/1/0", 200) + get(1, "/api/v1/me", 200)
		}
		wantAnswers(t, "500 pages", served, 3000)
	})
}

func TestReadsHaveALargerBucket(t *testing.T) {
	bubble(t, func(cfg *Config) { cfg.RequestsPerSecond = 2 }, func(t *testing.T, b *bubbleServer) {
		get := b.keptAlive(t, "192.0.2.1")
		wantAnswers(t, "chunks at once", get(110, "/api/v1/chunks/1/0", 200), 100)
		wantAnswers(t, "seconds after that", get(1, secondPath(-1), 429)+get(1, secondPath(3600), 429), 2)
		wantAnswers(t, "other requests", get(3, "/api/v1/config", 200), 2)
		<-time.After(time.Second)
		wantAnswers(t, "a second later", get(15, secondPath(-1), 200), 10)
	})
}

// Pages that poll directly are refused above a limit, and lock out neither a cache nor other requests.
func TestDirectWatchersAreLimited(t *testing.T) {
	bubble(t, func(cfg *Config) {
		cfg.DirectWatchersMax, cfg.RequestsPerSecond, cfg.TrustedProxies = 3, 1, []netip.Prefix{netip.MustParsePrefix("10.0.0.0/8")}
	}, func(t *testing.T, b *bubbleServer) {
		second := secondPath(-1)
		first := b.keptAlive(t, "192.0.2.1")
		wantAnswers(t, "three watchers", first(1, second, 200)+b.keptAlive(t, "192.0.2.2")(1, second, 200)+b.keptAlive(t, "192.0.2.3")(1, second, 200), 3)
		fourth := b.connect(t, "192.0.2.4")
		if res := roundTrip(t, fourth, bufio.NewReader(fourth), "GET "+second+" HTTP/1.1\r\nHost: x\r\n\r\n"); res.StatusCode != 503 || !res.Close ||
			res.Header.Get("Retry-After") == "" || res.Header.Get("Cache-Control") != "private, no-store" {
			t.Errorf("a fourth watcher: got %d with %v, want a private 503 that closes the connection", res.StatusCode, res.Header)
		}
		wantAnswers(t, "above the node's rate", first(5, second, 503), 2)
		b.wantCount(3, "placed_turned_away_total", "direct_watchers_max")
		wantAnswers(t, "other requests", first(1, "/api/v1/me", 200), 1)

		cache := b.keptAlive(t, "10.0.0.1", "X-Forwarded-For: 198.51.100.1")
		wantAnswers(t, "a viewer who asks the cache for nonsense", cache(150, secondPath(3600), 429), 100)
		wantAnswers(t, "the cache", cache(100, second, 200), 100)
		wantAnswers(t, "a proxy that caches nothing", b.keptAlive(t, "10.0.0.2", "X-Forwarded-For: 198.51.100.2")(101, second, 503), 1)
		if warnings := b.clients.Warnings(); !slices.ContainsFunc(warnings, func(w string) bool { return strings.Contains(w, "Put a cache in front") }) {
			t.Errorf("the warnings are %q", warnings)
		}

		<-time.After(idleTimeout + time.Second) // all connections close
		wantAnswers(t, "a later watcher", b.keptAlive(t, "192.0.2.4")(1, secondPath(-1), 200), 1)
	})
}

// A page that polls has no session, so only the seconds tell it to fetch its group again.
func TestSecondsNameEditedGroups(t *testing.T) {
	t.Parallel()
	h := startRealNamed(t, "")
	ann := h.veteran("Ann")
	g, path := h.foundWithDot(ann, "Red")
	wantStatus(t, "the removal", h.do("DELETE", path, "", ann), 204)
	_, open := h.deps.Board.Seconds()
	second := h.second(fmt.Sprintf("%s%s/%d", polling.Prefix, params.EpochText(h.deps.Board.Epoch()), open))
	if want := []board.GroupVersion{{ID: g.ID, Version: g.Version + 1}}; !slices.Equal(second.Groups, want) {
		t.Errorf("got %v, want %v", second.Groups, want)
	}
	if later := h.deps.Groups.Edited(time.Now().UnixMilli() + 1); later != nil {
		t.Errorf("got %v for a time after the edit", later)
	}
}
