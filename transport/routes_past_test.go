package transport

import (
	"bytes"
	"errors"
	"fmt"
	"image/png"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/internal/slowcache"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/wire"
)

const pastPath = "/api/v1/past/0123456789abcdef/board"

func TestPastBoard(t *testing.T) {
	h := start(t, nil)
	res := h.do("GET", pastPath+"?at_ms=5000", "")
	body, err := wire.DecodeBoard(res.body)
	if res.StatusCode != 200 || err != nil || body.Epoch != testEpoch || len(body.Chunks) != 1 || body.Chunks[0].Sequence != 7 ||
		res.Header.Get("Cache-Control") != "public, max-age=4" || res.Header.Get("Content-Type") != wire.BoardType {
		t.Fatalf("unexpected response: %d %v %v %v", res.StatusCode, res.Header, body, err)
	}
	if again := h.do("GET", pastPath+"?at_ms=5000", "", "If-None-Match: "+res.Header.Get("ETag")); again.StatusCode != 304 || len(again.body) != 0 {
		t.Errorf("again: %d", again.StatusCode)
	}
	res = h.do("GET", pastPath+".png?at_ms=5000", "")
	img, err := png.Decode(bytes.NewReader(res.body))
	if err != nil || img.Bounds().Dx() != 1000 {
		t.Fatalf("unexpected response: %d %v", res.StatusCode, err)
	}
	r, g, b, _ := img.At(3, 0).RGBA()
	if want := board.DefaultSettings().Palette[5].RGB; r>>8<<16|g>>8<<8|b>>8 != uint32(want) {
		t.Errorf("the tile is drawn as %x %x %x, want %06x", r>>8, g>>8, b>>8, want)
	}
	if head := h.do("HEAD", pastPath+"?at_ms=5000", ""); head.StatusCode != 200 || len(head.body) != 0 {
		t.Errorf("HEAD: %d, %d bytes", head.StatusCode, len(head.body))
	}
	res = h.do("GET", pastPath+"?at_ms=1700000000000", "")
	if res.StatusCode != 200 || res.Header.Get("Cache-Control") != "public, max-age=4" || res.Header.Get("ETag") != "" {
		t.Errorf("one that may change: %d %v", res.StatusCode, res.Header)
	}
	if h.fake.pastReads != 3 {
		t.Errorf("%d boards were made for three addresses", h.fake.pastReads)
	}
}

func TestPastSpan(t *testing.T) {
	h := start(t, nil)
	path := strings.TrimSuffix(pastPath, "/board")
	res := h.do("GET", path, "")
	if res.StatusCode != 200 || string(res.body) != `{"first_ms":4000,"last_ms":6000,"event":1}` || res.Header.Get("Cache-Control") != "public, max-age=4" {
		t.Errorf("unexpected response: %d %v %s", res.StatusCode, res.Header, res.body)
	}
	wantProblem(t, "another board", h.do("GET", "/api/v1/past/0123456789abcdee", ""), 404, problem.NotFound)
	wantProblem(t, "a query", h.do("GET", path+"?a=1", ""), 400, problem.BadRequest)
	h = start(t, nil)
	h.fake.readErr = errors.New("store down")
	wantProblem(t, "the store is down", h.do("GET", path, ""), 503, "store")
}

// TestPastBoardCompressed: a past board is sent as gzip to clients that accept it.
func TestPastBoardCompressed(t *testing.T) {
	h := start(t, nil)
	plain := h.do("GET", pastPath+"?at_ms=5000", "")
	res := h.do("GET", pastPath+"?at_ms=5000", "", "Accept-Encoding: gzip")
	if res.Header.Get("Content-Encoding") != "gzip" || plain.Header.Get("Content-Encoding") != "" || len(res.body) >= len(plain.body) ||
		res.Header.Get("ETag") == plain.Header.Get("ETag") || res.Header.Get("Vary") != "Accept-Encoding" || plain.Header.Get("Vary") != "Accept-Encoding" {
		t.Fatalf("%v, plain: %v", res.Header, plain.Header)
	}
	if !bytes.Equal(gunzip(t, res.body), plain.body) {
		t.Error("the decompressed body differs from the plain one")
	}
	again := h.do("GET", pastPath+"?at_ms=5000", "", "Accept-Encoding: gzip", "If-None-Match: "+res.Header.Get("ETag"))
	if again.StatusCode != 304 || again.Header.Get("Content-Encoding") != "" {
		t.Errorf("again: %d %v", again.StatusCode, again.Header)
	}
}

func TestHeat(t *testing.T) {
	h := start(t, nil)
	res := h.do("GET", "/api/v1/heat.png?minutes=4", "")
	img, err := png.Decode(bytes.NewReader(res.body))
	if res.StatusCode != 200 || err != nil || img.Bounds().Dx() != 3 || res.Header.Get("Cache-Control") != "public, max-age=4" {
		t.Fatalf("unexpected response: %d %v %v", res.StatusCode, res.Header, err)
	}
	_, _, _, none := img.At(0, 0).RGBA()
	one, _, _, _ := img.At(1, 0).RGBA()
	four, _, _, _ := img.At(2, 0).RGBA()
	if none != 0 || one == 0 || four <= one {
		t.Errorf("alpha of no placement %d; red of one %d, of four %d", none, one, four)
	}
}

// A cached heat map must not answer a request for another period. The fake counts one placement for each minute.
func TestHeatMapsOfTwoPeriodsDiffer(t *testing.T) {
	h := start(t, nil)
	short, long := h.do("GET", "/api/v1/heat.png?minutes=5", ""), h.do("GET", "/api/v1/heat.png?minutes=1440", "")
	wantStatus(t, "five minutes", short, 200)
	wantStatus(t, "a day", long, 200)
	if bytes.Equal(short.body, long.body) {
		t.Error("a day has the heat map of five minutes")
	}
}

func TestInvalidPastQueries(t *testing.T) {
	h := start(t, nil)
	for path, want := range map[string]struct {
		status int
		code   string
	}{
		pastPath: {400, problem.BadRequest}, pastPath + "?at_ms=": {400, problem.BadRequest}, pastPath + "?at_ms=5001": {400, problem.BadRequest},
		pastPath + "?at_ms=-1000": {400, problem.BadRequest}, pastPath + "?at_ms=05000": {400, problem.BadRequest}, pastPath + "?at_ms=5e3": {400, problem.BadRequest},
		pastPath + "?at_ms=99999999999999000": {400, problem.BadRequest}, pastPath + "?at_ms=99999999999999999999": {400, problem.BadRequest},
		pastPath + "?at_ms=5000&at_ms=5000": {400, problem.BadRequest}, pastPath + "?at_ms=5000&bust=1": {400, problem.BadRequest},
		pastPath + ".png?at=5000": {400, problem.BadRequest}, "/api/v1/past/0123456789abcdee/board?at_ms=5000": {404, problem.NotFound},
		"/api/v1/past/x/board.png?at_ms=5000": {404, problem.NotFound}, "/api/v1/heat.png?minutes=0": {400, problem.BadRequest},
		"/api/v1/heat.png?minutes=1441": {400, problem.BadRequest}, "/api/v1/heat.png?hours=1": {400, problem.BadRequest},
	} {
		wantProblem(t, path, h.do("GET", path, ""), want.status, want.code)
	}
	if h.fake.pastReads != 0 {
		t.Errorf("%d boards were made", h.fake.pastReads)
	}
	h.fake.readErr = errors.New("store down")
	wantProblem(t, "the store is down", h.do("GET", pastPath+"?at_ms=5000", ""), 503, "store")
	h.fake.readErr = nil
	wantStatus(t, "when the store is back", h.do("GET", pastPath+"?at_ms=5000", ""), 200)
	h.fake.changeSettings(func(s *board.Settings) { s.Width, s.Height = 10_000, 10_000 })
	wantProblem(t, "a large board", h.do("GET", pastPath+"?at_ms=7000", ""), 422, problem.BoardLarge)
	wantProblem(t, "a large board's heat in full", h.do("GET", "/api/v1/heat.png?shrink=1", ""), 422, problem.BoardLarge)
}

func TestPastWaitsWhileMemoryIsShort(t *testing.T) {
	h := start(t, func(c *Config) { c.Memory = 1 })
	wantProblem(t, "a past board", h.do("GET", pastPath+"?at_ms=5000", ""), 503, "busy")
	wantProblem(t, "a heat map", h.do("GET", "/api/v1/heat.png", ""), 503, "busy")
	wantStatus(t, "the live board", h.do("GET", "/api/v1/board.png", ""), 200)
}

// Moderation continues while memory is short, and a moderator cannot judge a report without its picture.
func TestReportsKeepTheirPictureWhileMemoryIsShort(t *testing.T) {
	h := startReal(t, func(c *Config) { c.Memory = 1 }, nil)
	h.paint("troll", 99, 99)
	moderator := bearerHeader(h.withRole("Mo", board.RoleModerator))
	get := func(rect string) response {
		path := fmt.Sprintf("/api/v1/desk/past/board.png?at_ms=%d%s", time.Now().UnixMilli(), rect)
		return h.do("GET", path, "", moderator)
	}
	wantStatus(t, "a reported spot", get("&rect=90,90,21,21"), 200)
	wantStatus(t, "the largest spot", get("&rect=0,0,256,256"), 200)
	wantProblem(t, "a longer area", get("&rect=0,0,257,1"), 503, "busy")
	wantProblem(t, "the whole board", get(""), 503, "busy")
}

// TestPastIsBounded: one response is computed at a time. Requests for the same one wait, and so do some others.
// The rest are told to retry.
func TestPastIsBounded(t *testing.T) {
	const admitted, excess, repeats = 1 + pastQueueMax, 4, 4
	h := start(t, nil)
	h.fake.pastBlock = make(chan struct{})
	answers := make(chan response, admitted+excess+repeats)
	ask := func(second int) {
		go func() { answers <- h.do("GET", fmt.Sprintf("%s?at_ms=%d000", pastPath, second), "") }()
	}
	for range 1 + repeats {
		ask(1000)
	}
	eventually(t, "the first board is being drawn", func() bool { return h.fake.pastReadCount() == 1 })
	for i := range pastQueueMax + excess {
		ask(1001 + i)
	}
	for range excess {
		res := <-answers
		p := wantProblem(t, "beyond the queue", res, 503, "busy")
		if p.RetryAfterMs != slowcache.RetryMs || res.Header.Get("Retry-After") != "2" {
			t.Errorf("got %+v", p)
		}
	}
	wantStatus(t, "a heat map meanwhile", h.do("GET", "/api/v1/heat.png", ""), 200)
	close(h.fake.pastBlock)
	for range admitted + repeats {
		wantStatus(t, "a waiting request", <-answers, 200)
	}
	for at := range 2 * slowcache.EntriesMax {
		if res := h.do("GET", fmt.Sprintf("%s?at_ms=%d000", pastPath, 100+at), ""); res.StatusCode != 200 {
			t.Fatalf("then: %d", res.StatusCode)
		}
	}
	if got := h.fake.pastReadCount(); got != admitted+2*slowcache.EntriesMax {
		t.Errorf("%d boards were made", got)
	}
}

// The page fetches a past board for each of these times, which works only for whole seconds.
func TestFilmTimes(t *testing.T) {
	h := start(t, nil)
	const path = "/api/v1/past/0123456789abcdef/film"
	for query, want := range map[string]string{
		"":        `{"times_ms":[3000,5000]}`,
		"?fine=1": `{"times_ms":[3000,4000,5000]}`,
	} {
		if res := h.do("GET", path+query, ""); string(res.body) != want {
			t.Errorf("%q: got status %d with %s", query, res.StatusCode, res.body)
		}
	}
	if res := h.do("GET", path+"?fine=2", ""); res.StatusCode != http.StatusBadRequest {
		t.Errorf("fine=2: got status %d, want 400", res.StatusCode)
	}
}
