package transport

import (
	"bytes"
	"compress/gzip"
	"encoding/binary"
	"encoding/json"
	"errors"
	"image"
	"image/color"
	"image/png"
	"io"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/counters"
	"github.com/placed-board/placed/transport/about"
	"github.com/placed-board/placed/transport/auth"
	"github.com/placed-board/placed/transport/fullboard"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/wire"
)

// TestBoard checks every header and byte of the board's answers.
func TestBoard(t *testing.T) {
	h := start(t, nil)
	plain := h.do("GET", "/api/v1/board", "")
	if plain.StatusCode != 200 || !bytes.Equal(plain.body, h.fake.body) {
		t.Fatalf("status %d, %d bytes", plain.StatusCode, len(plain.body))
	}
	zipped := h.do("GET", "/api/v1/board", "", "Accept-Encoding: br, gzip;q=0.5")
	if zipped.Header.Get("Content-Encoding") != "gzip" || !bytes.Equal(gunzip(t, zipped.body), h.fake.body) {
		t.Errorf("gzip: encoding %q", zipped.Header.Get("Content-Encoding"))
	}
	for name, res := range map[string]response{"plain": plain, "gzip": zipped} {
		for header, want := range map[string]string{
			"Content-Type": "application/octet-stream", "Cache-Control": "public, max-age=1, stale-while-revalidate=30",
			"Vary": "Accept-Encoding", "Set-Cookie": "", "X-Content-Type-Options": "nosniff",
		} {
			if got := strings.Join(res.Header.Values(header), "|"); got != want {
				t.Errorf("%s: %s %q, want %q", name, header, got, want)
			}
		}
		if res.ContentLength != int64(len(res.body)) {
			t.Errorf("%s: content length %d of %d", name, res.ContentLength, len(res.body))
		}
	}
	tag, tagGzip := plain.Header.Get("ETag"), zipped.Header.Get("ETag")
	if !strings.HasPrefix(tag, `"`) || !strings.HasPrefix(tagGzip, `"`) || tag == tagGzip {
		t.Errorf("tags %s and %s are not two strong ones", tag, tagGzip)
	}
	for _, c := range []struct {
		name, accept, match string
		status              int
	}{
		{"the plain one", "", tag, 304},
		{"the plain one of a list", "", `"x", W/` + tag + `, "y"`, 304},
		{"any", "", "*", 304},
		{"the gzip one for a client without gzip", "", tagGzip, 200},
		{"the gzip one", "gzip", tagGzip, 304},
		{"the plain one for a client with gzip", "gzip", tag, 200},
		{"gzip refused", "gzip;q=0, identity", tag, 304},
		{"gzip by a star", "*", tagGzip, 304},
		{"gzip refused, star allowed", "*;q=0.1, gzip;q=0.0", tag, 304},
		{"another", "", `"other"`, 200},
		{"a prefix of the tag", "", strings.TrimSuffix(tag, `"`), 200},
	} {
		for _, method := range []string{"GET", "HEAD"} {
			res := h.do(method, "/api/v1/board?nocache=1", "", "Accept-Encoding: "+c.accept, "If-None-Match: "+c.match, "Cookie: "+auth.CookieName+"=forged")
			if res.StatusCode != c.status {
				t.Errorf("%s %s: status %d, want %d", method, c.name, res.StatusCode, c.status)
			}
			if res.StatusCode == 304 && (len(res.body) != 0 || res.Header.Get("Content-Encoding") != "" || res.Header.Get("Content-Type") != "") {
				t.Errorf("%s %s: a 304 with a body's headers: %v", method, c.name, res.Header)
			}
			if res.Header.Get("ETag") == "" || res.Header.Get("Cache-Control") != cacheBoard || res.Header.Get("Vary") != "Accept-Encoding" {
				t.Errorf("%s %s: headers %v", method, c.name, res.Header)
			}
		}
	}
	head := h.do("HEAD", "/api/v1/board", "", "Accept-Encoding: gzip")
	if len(head.body) != 0 || head.Header.Get("Content-Length") != zipped.Header.Get("Content-Length") || head.Header.Get("ETag") != tagGzip {
		t.Errorf("HEAD: %v", head.Header)
	}

	h.fake.publish(2)
	if res := h.do("GET", "/api/v1/board", "", "If-None-Match: "+tag); res.StatusCode != 200 || res.Header.Get("ETag") == tag || !bytes.Equal(res.body, h.fake.body) {
		t.Errorf("a changed board: status %d, tag %s", res.StatusCode, res.Header.Get("ETag"))
	}
}

func gunzip(t *testing.T, b []byte) []byte {
	t.Helper()
	r, err := gzip.NewReader(bytes.NewReader(b))
	if err != nil {
		t.Fatal(err)
	}
	out, err := io.ReadAll(r)
	if err != nil {
		t.Fatal(err)
	}
	return out
}

// TestBoardCompressedLazily checks in virtual time that the gzip form is rendered on demand, at most once a second.
func TestBoardCompressedLazily(t *testing.T) {
	bubble(t, nil, func(t *testing.T, b *bubbleServer) {
		get := func() []byte {
			t.Helper()
			nc := b.connect(t, "127.0.0.1")
			defer nc.Close()
			go io.WriteString(nc, "GET /api/v1/board HTTP/1.1\r\nHost: x\r\nAccept-Encoding: gzip\r\nConnection: close\r\n\r\n")
			answer, err := io.ReadAll(nc)
			if err != nil {
				t.Fatal(err)
			}
			_, body, _ := bytes.Cut(answer, []byte("\r\n\r\n"))
			return gunzip(t, body)
		}
		misses := func() float64 { return b.count("placed_snapshot_requests_total", boardMiss) }
		first := bytes.Clone(b.fake.body)
		if misses() != 0 {
			t.Error("compressed before anybody asked")
		}
		for range 3 {
			if !bytes.Equal(get(), first) {
				t.Error("not the board")
			}
		}
		if misses() != 1 {
			t.Errorf("compressed %v times for one board", misses())
		}
		b.fake.publish(2)
		if !bytes.Equal(get(), first) || misses() != 1 {
			t.Error("compressed again within the second")
		}
		<-time.After(time.Second)
		if !bytes.Equal(get(), b.fake.body) || misses() != 2 {
			t.Error("not compressed again after a second")
		}
		<-time.After(time.Minute)
		if !bytes.Equal(get(), b.fake.body) || misses() != 2 {
			t.Error("compressed again though nothing changed")
		}
	})
}

func TestBoardPNG(t *testing.T) {
	h := start(t, nil)
	res := h.do("GET", "/api/v1/board.png", "")
	if res.StatusCode != 200 || res.Header.Get("Content-Type") != "image/png" || res.Header.Get("Cache-Control") != cacheBoard {
		t.Fatalf("status %d, %v", res.StatusCode, res.Header)
	}
	img, err := png.Decode(bytes.NewReader(res.body))
	if err != nil {
		t.Fatal(err)
	}
	if img.Bounds() != image.Rect(0, 0, 1000, 1000) {
		t.Errorf("bounds %v", img.Bounds())
	}
	palette := board.DefaultPalette()
	for _, c := range []struct {
		x, y   int
		colour int
	}{{50, 0, 1}, {51, 0, 2}, {50, 1, (50 + 1) % 16}, {0, 0, 0}, {100, 0, 0}} {
		rgb := palette[c.colour].RGB
		want := color.RGBA{uint8(rgb >> 16), uint8(rgb >> 8), uint8(rgb), 255}
		if got := color.RGBAModel.Convert(img.At(c.x, c.y)); got != want {
			t.Errorf("(%d,%d) is %v, want %v", c.x, c.y, got, want)
		}
	}
	wantStatus(t, "revalidation", h.do("GET", "/api/v1/board.png", "", "If-None-Match: "+res.Header.Get("ETag")), 304)
	h.fake.changeSettings(func(s *board.Settings) { s.Width, s.Height = 10_000, 10_000 })
	wantProblem(t, "a large board in full", h.do("GET", "/api/v1/board.png?shrink=1", ""), 422, problem.BoardLarge)
}

func TestChunk(t *testing.T) {
	h := start(t, nil)
	res := h.do("GET", "/api/v1/chunks/19/0", "")
	if res.StatusCode != 200 || len(res.body) != board.Width4.ImageBytes() || res.Header.Get("Placed-Sequence") != "9" ||
		res.Header.Get("Placed-Width") != "4" || res.Header.Get("Placed-Epoch") != "0123456789abcdef" {
		t.Errorf("status %d, %d bytes, %v", res.StatusCode, len(res.body), res.Header)
	}
	wantStatus(t, "revalidation", h.do("GET", "/api/v1/chunks/19/0", "", "If-None-Match: "+res.Header.Get("ETag")), 304)
}

// TestInvalidCoordinates asks for tiles and chunks that are not there.
func TestInvalidCoordinates(t *testing.T) {
	h := start(t, nil)
	for path, want := range map[string]struct {
		status int
		code   string
	}{
		"/api/v1/tiles/1000/0": {422, "bounds"}, "/api/v1/tiles/0/1000": {422, "bounds"}, "/api/v1/tiles/-1/0": {422, "bounds"},
		"/api/v1/tiles/4294967296/0": {422, "bounds"}, "/api/v1/tiles/18446744073709551616/0": {400, problem.BadRequest},
		"/api/v1/tiles/a/0": {400, problem.BadRequest}, "/api/v1/tiles/1.5/0": {400, problem.BadRequest}, "/api/v1/tiles/01/0": {400, problem.BadRequest},
		"/api/v1/tiles/+1/0": {400, problem.BadRequest}, "/api/v1/tiles/1": {404, problem.NotFound}, "/api/v1/tiles/1/2/3": {404, problem.NotFound},
		"/api/v1/chunks/20/0": {422, "bounds"}, "/api/v1/chunks/0/20": {422, "bounds"}, "/api/v1/chunks/-1/0": {422, "bounds"},
		"/api/v1/chunks/256/0": {422, "bounds"}, "/api/v1/chunks/0/65536": {422, "bounds"}, "/api/v1/chunks/x/0": {400, problem.BadRequest},
	} {
		wantProblem(t, path, h.do("GET", path, ""), want.status, want.code)
	}
}

func TestTile(t *testing.T) {
	h := start(t, nil)
	res := h.do("GET", "/api/v1/tiles/999/998", "")
	var got board.TileDetails
	json.Unmarshal(res.body, &got)
	if res.StatusCode != 200 || got.X != 999 || got.Y != 998 || got.User != "ann" || got.AtMs != 99 {
		t.Errorf("unexpected response: %d %s", res.StatusCode, res.body)
	}
	h.fake.readErr = errors.New("store down: secret-host:9042")
	p := wantProblem(t, "the store is down", h.do("GET", "/api/v1/tiles/1/1", ""), 503, "store")
	if p.RetryAfterMs == 0 || strings.Contains(p.Detail, "secret") {
		t.Errorf("got %+v", p)
	}
}

func TestConfig(t *testing.T) {
	h := start(t, func(cfg *Config) { cfg.Version = "v9" })
	res := h.do("GET", "/api/v1/config", "", h.bearer("zoe-7"))
	var got about.ConfigResponse
	if p := httpjson.DecodeStrict(res.body, &got); p != nil {
		t.Fatal(p)
	}
	if got.Epoch != "0123456789abcdef" || got.Settings.Width != 1000 || len(got.Settings.Palette) != 16 || got.Version != "v9" ||
		got.Protocol != wire.Protocol || got.Subprotocol != "placed.v1" || !got.Whole || got.Online != 17 || got.Auth != "open" {
		t.Errorf("got %s", res.body)
	}
	if strings.Contains(string(res.body), "zoe") || res.Header.Get("Cache-Control") != "public, max-age=1" || res.Header.Get("Set-Cookie") != "" {
		t.Errorf("a public response depends on the caller: %v %s", res.Header, res.body)
	}
}

func TestBoardNotLoaded(t *testing.T) {
	h := start(t, nil)
	h.fake.body = nil
	for _, path := range []string{"/api/v1/board", "/api/v1/board.png"} {
		wantProblem(t, path, h.do("GET", path, ""), 503, "loading")
	}
	h.wantCount(2, "placed_snapshot_requests_total", boardNotLoaded)
}

// FuzzBoardPNG feeds the renderer boards that no feed would make.
func FuzzBoardPNG(f *testing.F) {
	f.Add(newFakeSystem().body, uint32(16))
	f.Add(binary.LittleEndian.AppendUint64([]byte("PLCD"), 1), uint32(2))
	f.Fuzz(func(t *testing.T, body []byte, colours uint32) {
		decoded, err := wire.DecodeBoard(body)
		if err != nil {
			return
		}
		settings := board.Settings{Width: decoded.Width, Height: decoded.Height, Palette: make([]board.PaletteEntry, 1+colours%256)}
		api := fullboard.New(fullboard.Deps{
			Chunks:   &fakeSystem{body: body},
			Settings: func() board.SettingsRecord { return board.SettingsRecord{Settings: settings} },
			Metrics:  &counters.Set{Registry: prometheus.NewRegistry()},
		})
		w := httptest.NewRecorder()
		err = api.GetOverview(w, httptest.NewRequest("GET", overviewPath, nil))
		if err == nil {
			_, err = png.Decode(w.Body)
		}
		if err != nil {
			t.Fatal(err)
		}
	})
}
