package transport

import (
	"bytes"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"testing/synctest"

	"github.com/placed-board/placed/wire"
)

// TestCacheBusting tries to bypass the board cache. Responses stay correct, and cause no extra rendering or reads.
func TestCacheBusting(t *testing.T) {
	h := start(t, nil)
	plain := h.do("GET", boardPath, "")
	zipped := h.do("GET", boardPath, "", "Accept-Encoding: gzip")
	tag, tagGzip := plain.Header.Get("ETag"), zipped.Header.Get("ETag")
	many := strings.Repeat(`"none", `, 400)
	for i, c := range []struct {
		header string
		status int
		gzip   bool
	}{
		{"Range: bytes=0-99", 200, false},
		{"Range: bytes=-1", 200, false},
		{"Range: bytes=5-2", 200, false},
		{"Range: bytes=0-0,2-2,4-4", 200, false},
		{"Range: bytes=99999999999999999999-", 200, false},
		{"Range: lines=1-2", 200, false},
		{"If-Range: " + tag, 200, false},
		{"If-None-Match: " + many + tag, 304, false},
		{"If-None-Match: " + many + tagGzip, 200, false},
		{"If-None-Match: " + many + `""`, 200, false},
		{"If-None-Match: ,,,", 200, false},
		{"If-None-Match: " + strings.Trim(tag, `"`), 200, false},
		{"If-Modified-Since: Sat, 29 Oct 2044 19:43:31 GMT", 200, false},
		{"If-Match: *", 200, false},
		{"Accept-Encoding: GZIP", 200, true},
		{"Accept-Encoding: gzip;q=1.000", 200, true},
		{"Accept-Encoding: br;q=1, gzip;level=9;q=0.5", 200, true},
		{"Accept-Encoding: gzip;level=9;q=0", 200, false},
		{"Accept-Encoding: gzip ; Q = 0.000", 200, false},
		{"Accept-Encoding: identity;q=0", 200, false},
		{"Accept-Encoding: *;q=0", 200, false},
		{"Accept-Encoding: gzipped, x-gzip;q=0, deflate", 200, false},
		{"Accept-Encoding: " + strings.Repeat("br, ", 1000), 200, false},
		{"Cache-Control: no-cache, no-store, max-age=0", 200, false},
		{"Pragma: no-cache", 200, false},
		{"Accept: text/html", 200, false},
	} {
		res := h.do("GET", fmt.Sprintf("%s?%d&board=../../etc/passwd&_=%s", boardPath, i, strings.Repeat("x", i*100)), "", c.header)
		name, _, _ := strings.Cut(c.header, strings.Repeat("br, ", 9))
		if res.StatusCode != c.status {
			t.Errorf("%.90s: status %d, want %d", name, res.StatusCode, c.status)
			continue
		}
		want := h.fake.body
		if c.gzip {
			want = zipped.body
		}
		if c.status == 304 {
			want = nil
		}
		if !bytes.Equal(res.body, want) || (res.Header.Get("Content-Encoding") == "gzip") != c.gzip {
			t.Errorf("%.90s: %d bytes, encoding %q", name, len(res.body), res.Header.Get("Content-Encoding"))
		}
		for header, want := range map[string]string{"Vary": "Accept-Encoding", "Cache-Control": cacheBoard, "Set-Cookie": "", "Content-Range": ""} {
			if got := strings.Join(res.Header.Values(header), "|"); got != want {
				t.Errorf("%.90s: %s %q", name, header, got)
			}
		}
	}
	h.wantCount(1, "placed_snapshot_requests_total", boardMiss)
}

// TestBoardUnderChange reads a changing board concurrently. Each response is complete and no older than that reader's previous one.
// Different boards never share an ETag.
func TestBoardUnderChange(t *testing.T) {
	h := start(t, func(cfg *Config) { cfg.RenderEvery = 1 })
	var readers sync.WaitGroup
	var mu sync.Mutex // guards bodies
	bodies := map[string][]byte{}
	stop := make(chan struct{})
	changed := make(chan struct{}) // each read waits for a change, so that the readers cannot finish before the first
	for reader := range 8 {
		readers.Go(func() {
			tick := uint64(0)
			for range 50 {
				<-changed
				r := httptest.NewRequest("GET", boardPath, nil)
				if reader%2 == 1 {
					r.Header.Set("Accept-Encoding", "gzip")
				}
				w := httptest.NewRecorder()
				h.fullboard.GetBoard(w, r)
				raw := w.Body.Bytes()
				if reader%2 == 1 {
					raw = gunzip(t, raw)
				}
				body, err := wire.DecodeBoard(raw)
				if err != nil || body.Tick < tick {
					t.Errorf("reader %d: tick %d after %d, error %v", reader, body.Tick, tick, err)
					return
				}
				tick = body.Tick
				tag := w.Header().Get("ETag")
				mu.Lock()
				if other, ok := bodies[tag]; ok && !bytes.Equal(other, w.Body.Bytes()) {
					t.Errorf("two bodies with the tag %s", tag)
				}
				bodies[tag] = w.Body.Bytes()
				mu.Unlock()
			}
		})
	}
	done := make(chan struct{})
	go func() {
		defer close(done)
		for sequence := uint64(2); ; sequence++ {
			h.fake.publish(sequence)
			select {
			case <-stop:
				return
			case changed <- struct{}{}:
			default:
			}
		}
	}()
	readers.Wait()
	close(stop)
	<-done
	if len(bodies) <= 2 { // one board has two tags: plain and gzip
		t.Errorf("got %d tags, want those of several boards", len(bodies))
	}
}

// discardWriter is a ResponseWriter that costs nothing.
type discardWriter struct{ header http.Header }

func (w *discardWriter) Header() http.Header         { return w.header }
func (w *discardWriter) Write(p []byte) (int, error) { return len(p), nil }
func (w *discardWriter) WriteHeader(int)             {}

// TestBoardAllocatesNothing checks that serving a cached board does not allocate.
//
// AllocsPerRun counts the whole process, and rounds the average down. The server's goroutines are idle in the bubble.
// Those of earlier tests would have to allocate once for each response to show, as a bug does.
func TestBoardAllocatesNothing(t *testing.T) {
	const responses = 1000
	bubble(t, nil, func(t *testing.T, b *bubbleServer) {
		w := &discardWriter{http.Header{}}
		plain := httptest.NewRequest("GET", boardPath, nil)
		zipped := httptest.NewRequest("GET", boardPath, nil)
		zipped.Header.Set("Accept-Encoding", "gzip, deflate, br")
		b.fullboard.GetBoard(w, zipped)
		known := zipped.Clone(t.Context())
		known.Header.Set("If-None-Match", w.header.Get("ETag"))
		synctest.Wait()
		for name, r := range map[string]*http.Request{"plain": plain, "gzip": zipped, "304": known} {
			if n := testing.AllocsPerRun(responses, func() { b.fullboard.GetBoard(w, r) }); n != 0 {
				t.Errorf("%s: %v allocations per response, want 0", name, n)
			}
		}
	})
}
