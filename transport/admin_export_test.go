package transport

import (
	"context"
	"errors"
	"io"
	"net/http"
	"reflect"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/test/kit/testrequest"
	"github.com/placed-board/placed/transport/admin/operate"
	"github.com/placed-board/placed/transport/problem"
)

// fakeExporter writes text, then fails if it has an error.
type fakeExporter struct {
	mu      sync.Mutex // guards queries
	queries []operate.ExportQuery
	text    string
	err     error
	release chan struct{} // if not nil, Export waits until it is closed
	started chan struct{}
}

func (f *fakeExporter) Export(ctx context.Context, w io.Writer, query operate.ExportQuery) (int64, error) {
	f.mu.Lock()
	f.queries = append(f.queries, query)
	f.mu.Unlock()
	if _, err := io.WriteString(w, f.text); err != nil {
		return 0, err
	}
	if f.release != nil {
		close(f.started)
		select {
		case <-f.release:
		case <-ctx.Done():
			return 0, ctx.Err()
		}
	}
	return 3, f.err
}

// download reads a stream from the operators' listener. header holds name, value pairs. The error is that of reading the body.
func (h *harness) download(method, path string, header ...string) (*http.Response, []byte, error) {
	h.t.Helper()
	ctx, cancel := context.WithTimeout(h.t.Context(), time.Minute)
	defer cancel()
	resp, body, err := testrequest.Try(ctx, http.DefaultClient, method, h.adminURL+path, "", append(header, asAdmin)...)
	if resp == nil {
		h.t.Fatal(err)
	}
	return resp, body, err
}

func TestExportStreams(t *testing.T) {
	f := &fakeExporter{text: "some rows\n"}
	h := startWith(t, nil, func(deps *Deps) { deps.Exporter = f })
	resp, body, err := h.download("GET", "/admin/v1/export?format=ndjson&from=5&to=9&rect=1,2,3,4&names=1", "Placed-Pseudonym-Key: 0aff")
	if err != nil || string(body) != f.text || resp.Header.Get("Content-Type") != "application/x-ndjson" || resp.Trailer.Get("Placed-Placements") != "3" {
		t.Fatalf("%q, %v, %v, %v", body, resp.Header, resp.Trailer, err)
	}
	want := operate.ExportQuery{Format: "ndjson", FromMs: 5, ToMs: 9, Rect: &board.Rect{X: 1, Y: 2, Width: 3, Height: 4}, Names: true, Key: []byte{10, 255}}
	if !reflect.DeepEqual(f.queries[0], want) {
		t.Errorf("got query %+v, want %+v", f.queries[0], want)
	}
}

// TestExportFails: a failure before the first byte gets a problem response. A later one aborts the stream.
func TestExportFails(t *testing.T) {
	f := &fakeExporter{err: errors.New("the disk is gone")}
	h := startWith(t, nil, func(deps *Deps) { deps.Exporter = f })
	if resp, body, err := h.download("GET", "/admin/v1/export"); err != nil || resp.StatusCode != http.StatusServiceUnavailable || !strings.Contains(string(body), `"code":"store"`) {
		t.Errorf("failure before the first byte: got %d %s %v", resp.StatusCode, body, err)
	}
	f.text = strings.Repeat("a row\n", 100_000)
	if resp, _, err := h.download("GET", "/admin/v1/export"); err == nil || resp.Trailer.Get("Placed-Placements") != "" {
		t.Errorf("failure during the stream: got no error, trailer %v", resp.Trailer)
	}
	for _, query := range []string{"format=xml", "from=x", "to=1.5", "from=5&to=5", "rect=1,2,3", "rect=1,2,0,4", "rect=0,0,99999,1", "names=perhaps", "nmaes=1"} {
		wantProblem(t, query, h.admin("GET", "/admin/v1/export?"+query, ""), 400, problem.BadRequest)
	}
	if _, body, _ := h.download("GET", "/admin/v1/export", "Placed-Pseudonym-Key: zz"); !strings.Contains(string(body), "hexadecimal") {
		t.Errorf("a key that is not hexadecimal: %s", body)
	}
	h = startWith(t, nil, func(deps *Deps) { deps.Exporter = nil })
	wantProblem(t, "without an exporter", h.admin("GET", "/admin/v1/export", ""), 404, problem.NotFound)
}

func TestOneExportAtATime(t *testing.T) {
	f := &fakeExporter{release: make(chan struct{}), started: make(chan struct{})}
	h := startWith(t, nil, func(deps *Deps) { deps.Exporter = f })
	done := make(chan struct{})
	go func() {
		defer close(done)
		_, _, _ = h.download("GET", "/admin/v1/export")
	}()
	<-f.started
	wantProblem(t, "a second export", h.admin("GET", "/admin/v1/export", ""), 409, problem.Running)
	close(f.release)
	<-done
}
