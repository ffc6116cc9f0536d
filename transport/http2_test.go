package transport

import (
	"archive/zip"
	"bufio"
	"bytes"
	"context"
	"crypto/tls"
	"io"
	"net"
	"net/http"
	"os"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/test/kit/testcert"
	"github.com/placed-board/placed/test/kit/testfile"
	"github.com/placed-board/placed/test/kit/testrequest"
	"github.com/placed-board/placed/transport/internal/respond"
	"github.com/placed-board/placed/transport/problem"
)

// http2Conn is one HTTP/2 connection. Its window is one byte, so a response stalls while nobody reads it.
type http2Conn struct {
	net.Conn
	client  *http.ClientConn
	h       *harness
	stalled atomic.Bool // the socket is not read any more
}

func (c *http2Conn) Read(p []byte) (int, error) {
	if c.stalled.Load() {
		<-c.h.t.Context().Done()
	}
	return c.Conn.Read(p)
}

// bubbleHTTP2 is bubbleHTTP with TLS, limits per address, and an open connection.
func bubbleHTTP2(t *testing.T, change func(*Config), run func(t *testing.T, h *harness, c *http2Conn)) {
	pair := testcert.Written(t, t.TempDir())
	bubbleHTTP(t, func(cfg *Config) {
		cfg.CertFile, cfg.KeyFile, cfg.Unlimited = pair.CertFile, pair.KeyFile, nil
		change(cfg)
	}, func(t *testing.T, h *harness) {
		h.url = "https://127.0.0.1:1"
		run(t, h, h.connectHTTP2())
	})
}

// connectHTTP2 opens a connection, which h.do then uses.
func (h *harness) connectHTTP2() *http2Conn {
	c := &http2Conn{h: h}
	c.Conn, _ = h.netDial(h.t.Context(), "tcp", "")
	transport := &http.Transport{
		DialContext:     func(context.Context, string, string) (net.Conn, error) { return c, nil },
		TLSClientConfig: &tls.Config{InsecureSkipVerify: true}, Protocols: new(http.Protocols),
		HTTP2: &http.HTTP2Config{MaxReceiveBufferPerStream: 1},
	}
	transport.Protocols.SetHTTP2(true)
	var err error
	if c.client, err = transport.NewClientConn(h.t.Context(), "https", "127.0.0.1:1"); err != nil {
		h.t.Fatal(err)
	}
	h.client.Transport = byScheme{h.client.Transport, c.client}
	return c
}

// byScheme sends HTTPS requests over one connection, and those for the operators' listener as before.
type byScheme struct{ plain, secure http.RoundTripper }

func (b byScheme) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.URL.Scheme == "https" {
		return b.secure.RoundTrip(r)
	}
	return b.plain.RoundTrip(r)
}

// get returns a response whose body is still unread. It has no timeout.
func (c *http2Conn) get(path, token string, body io.Reader) (*http.Response, error) {
	r, _ := http.NewRequest(http.MethodGet, c.h.url+path, body)
	if token != "" {
		r.Header.Set("Authorization", "Bearer "+token)
	}
	return c.client.RoundTrip(r)
}

func (c *http2Conn) openStream(t *testing.T, body io.Reader) *rawStream {
	t.Helper()
	res, err := c.get("/api/v1/events", "", body)
	if err != nil || res.StatusCode != http.StatusOK || res.ProtoMajor != 2 {
		t.Fatalf("got %+v, %v, want a stream over HTTP/2", res, err)
	}
	return &rawStream{t, res, bufio.NewReader(res.Body)}
}

// Six streams stall, one of them with a body that nobody reads, and one is refused. The others on their connection go on.
func TestHTTP2StreamsAreIndependent(t *testing.T) {
	bubbleHTTP2(t, func(cfg *Config) { cfg.EventStreamsPerAddress = 7 }, func(t *testing.T, h *harness, c *http2Conn) {
		healthy := c.openStream(t, nil)
		for range 5 {
			c.openStream(t, nil)
		}
		c.openStream(t, strings.NewReader(strings.Repeat("x", 2*http2StreamBufferBytes)))
		wantProblem(t, "the eighth stream", h.do("GET", "/api/v1/events", ""), 429, problem.Streams)
		wantStatus(t, "a placement", h.do("POST", "/api/v1/placements", `{"x":1,"y":2,"colour":3}`, contentJSON, h.bearer("ann")), 200)
		if res, err := c.get("/api/v1/ws", "", nil); err != nil || res.Header.Get("Upgrade") != "" {
			t.Errorf("got %+v, %v, want no Upgrade header: HTTP/2 forbids it", res, err)
		}
		for start := time.Now(); time.Since(start) < 2*responseTimeout; {
			healthy.want("2-0")
		}
		h.wantCount(1, "placed_event_streams")
		h.wantCount(6, "placed_event_streams_ended_total", "slow")
		healthy.Body.Close()
		if time.Sleep(idleTimeout + 2*time.Second); c.client.Err() == nil {
			t.Error("an idle connection stays open")
		}
	})
}

// One connection carries many requests. It must not get around the limits of its address.
func TestHTTP2KeepsTheLimits(t *testing.T) {
	few := func(cfg *Config) { cfg.ConnectionsPerAddress, cfg.RequestsPerSecond = 1, 1 }
	bubbleHTTP2(t, few, func(t *testing.T, h *harness, c *http2Conn) {
		wantStatus(t, "the first request", h.do("GET", "/api/v1/me", ""), 200)
		wantStatus(t, "the second request", h.do("GET", "/api/v1/me", ""), 429)
		synctest.Wait()
		for i := range 5 {
			if _, err := c.get("/api/v1/me", "", nil); (err == nil) != (i < 4) {
				t.Errorf("unread response %d: got %v, want only the fifth to be reset", i+1, err)
			}
		}
		time.Sleep(responseTimeout + time.Second)
		wantStatus(t, "after the unread responses have timed out", h.do("GET", "/api/v1/me", ""), 200)
		h.connectHTTP2()
		wantProblem(t, "a second connection", h.do("GET", "/api/v1/me", ""), 429, problem.Connections)
		if res, err := c.get(livezPath, "", nil); err != nil || res.StatusCode != http.StatusOK {
			t.Errorf("the first connection: got %+v, %v", res, err)
		}
	})
}

// Over HTTP/2, a write deadline also ends a response that is not writing. An export may search for minutes.
func TestHTTP2DownloadMayPause(t *testing.T) {
	bubbleHTTP2(t, func(*Config) {}, func(t *testing.T, h *harness, c *http2Conn) {
		host, exporter := h.withRole("Ada", board.RoleHost), h.deps.Exporter.(*fakeExporter)
		for _, exporter.text = range []string{"", "a row before the pause"} {
			release := make(chan struct{})
			exporter.release, exporter.started = release, make(chan struct{})
			time.AfterFunc(2*responseTimeout, func() { close(release) })
			res, err := c.get("/api/v1/desk/export", host, nil)
			if err != nil {
				t.Fatal(err)
			}
			if body, err := io.ReadAll(res.Body); err != nil || string(body) != exporter.text {
				t.Errorf("got %q, %v, want %q", body, err, exporter.text)
			}
		}
	})
}

// fileArchive serves one file as the ZIP file of every event.
type fileArchive struct {
	Archive
	path string
}

func (a fileArchive) OpenEvent(context.Context, int, bool) (*os.File, error) { return os.Open(a.path) }

// The index of an event with thousands of works has a megabyte.
func TestArchiveIndexIsCompressed(t *testing.T) {
	var folder bytes.Buffer
	files, index := zip.NewWriter(&folder), strings.Repeat("<p>A work</p>", 1000)
	entry, _ := files.CreateHeader(&zip.FileHeader{Name: "index.html"})
	io.WriteString(entry, index)
	files.Close()
	path := t.TempDir() + "/event.zip"
	testfile.Write(t, path, folder.String())
	withArchive := func(deps *Deps) { deps.Archive = fileArchive{deps.Archive, path} }
	bubbleHTTPWith(t, nil, withArchive, func(t *testing.T, h *harness) {
		for coding, want := range map[string]string{"identity": index, "gzip": string(respond.CompressIfSmaller([]byte(index)))} {
			if _, body := testrequest.Do(t, h.client, "GET", h.url+"/archive/1/", "", "Accept-Encoding: "+coding); string(body) != want {
				t.Errorf("%s: got %d bytes, want %d", coding, len(body), len(want))
			}
		}
	})
}

// An event's film takes minutes on a slow line. Only a client that stops reading is cut off.
func TestArchiveDownloadMayBeSlow(t *testing.T) {
	const parts, partBytes = 8, 128 << 10
	path := t.TempDir() + "/event.zip"
	if err := os.WriteFile(path, make([]byte, parts*partBytes), 0o600); err != nil {
		t.Fatal(err)
	}
	withArchive := func(deps *Deps) { deps.Archive = fileArchive{deps.Archive, path} }
	bubbleHTTPWith(t, nil, withArchive, func(t *testing.T, h *harness) {
		h.client.Timeout = 0
		for pause, wantWhole := range map[time.Duration]bool{responseTimeout / 2: true, 2 * responseTimeout: false} {
			res, err := h.client.Get(h.url + "/archive/1/event.zip")
			for i := 0; i < parts && err == nil; i++ {
				time.Sleep(pause)
				_, err = io.CopyN(io.Discard, res.Body, partBytes)
			}
			if (err == nil) != wantWhole {
				t.Errorf("with pauses of %v: got %v, want the whole file: %t", pause, err, wantWhole)
			}
		}
	})
}

// A drain does not wait for a listener whose whole socket has stalled.
func TestDrainEndsHTTP2Streams(t *testing.T) {
	bubbleHTTP2(t, func(*Config) {}, func(t *testing.T, h *harness, c *http2Conn) {
		stream := c.openStream(t, nil)
		stream.want("2-0")
		synctest.Wait()
		c.stalled.Store(true)
		go io.Copy(io.Discard, stream.Body)
		time.Sleep(6 * time.Second) // until the next heartbeat blocks
		ctx, cancel := context.WithTimeout(t.Context(), 4*time.Second)
		defer cancel()
		if err := h.Drain(ctx); err != nil {
			t.Error(err)
		}
	})
}

// The Go client of 0.3.0 offers HTTP/2 for its websocket if it shares a tls.Config with net/http. It cannot speak that.
func TestProgramsThatOfferBothProtocolsGetHTTP1(t *testing.T) {
	bubbleHTTP2(t, func(*Config) {}, func(t *testing.T, h *harness, _ *http2Conn) {
		plain, _ := h.netDial(t.Context(), "tcp", "")
		conn := tls.Client(plain, &tls.Config{InsecureSkipVerify: true, NextProtos: []string{"h2", "http/1.1"}})
		defer plain.Close()
		if err := conn.Handshake(); err != nil || conn.ConnectionState().NegotiatedProtocol != "http/1.1" {
			t.Errorf("got %q, %v, want http/1.1", conn.ConnectionState().NegotiatedProtocol, err)
		}
	})
}
