package admin

import (
	"context"
	"encoding/base64"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/placed-board/placed/internal/counters"
	"github.com/placed-board/placed/internal/memlimit"
	"github.com/placed-board/placed/services/people"
	"github.com/placed-board/placed/transport/attachment"
	"github.com/placed-board/placed/transport/auth"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/transport/route"
)

const onePixelGIF = "GIF89a\x01\x00\x01\x00\x80\x00\x00\x00\x00\x00\xff\xff\xff,\x00\x00\x00\x00\x01\x00\x01\x00\x00\x02\x02D\x01\x00;"

// watchedUploads counts the decoded pictures that are in memory.
type watchedUploads struct {
	attachment.Blobs
	t        *testing.T
	api      *API
	inMemory atomic.Int32
}

func (u *watchedUploads) PutBlob(context.Context, []byte) (string, error) {
	if n := u.inMemory.Add(1); n > 1 {
		u.t.Errorf("%d pictures are in memory", n)
	}
	runtime.Gosched() // lets the other uploads get as far as they can
	err := handlerOf(u.api, "POST /stamp")(httptest.NewRecorder(), httptest.NewRequest("POST", "/stamp", nil))
	if !problem.Is(err, problem.Running) {
		u.t.Errorf("a stamp during an upload: got %v, want a refusal", err)
	}
	u.inMemory.Add(-1)
	return "id", nil
}

// A picture may take hundreds of megabytes. Several at once would end a small node, and the event with it.
func TestPicturesAreDecodedOneAtATime(t *testing.T) {
	uploads := &watchedUploads{t: t}
	uploads.api = New(Deps{
		Registry:    &people.Service{},
		Auth:        &auth.Authenticator{},
		Attachments: &attachment.Store{Blobs: uploads},
	})
	var all sync.WaitGroup
	for range 8 {
		all.Go(func() {
			r := httptest.NewRequest("POST", "/attachments/logo", strings.NewReader(onePixelGIF))
			r.SetPathValue("kind", "logo")
			if err := handlerOf(uploads.api, "POST /attachments/{kind}")(httptest.NewRecorder(), r); err != nil {
				t.Error(err)
			}
		})
	}
	all.Wait()
}

// A phone with a bad connection must not keep other hosts waiting. But files must not pile up in memory either.
func TestSlowUploadBlocksNoOtherPicture(t *testing.T) {
	api := New(Deps{
		Registry: &people.Service{}, Auth: &auth.Authenticator{},
		Attachments: &attachment.Store{Blobs: discardedBlobs{}},
	})
	large := onePixelGIF + strings.Repeat("\x00", 25<<20)
	body, phone := io.Pipe()
	defer phone.Close()
	slow := make(chan error, 1)
	go func() {
		r := httptest.NewRequest("POST", "/attachments/logo", body)
		r.SetPathValue("kind", "logo")
		slow <- handlerOf(api, "POST /attachments/{kind}")(httptest.NewRecorder(), r)
	}()
	if _, err := io.WriteString(phone, large); err != nil {
		t.Fatal(err)
	}
	post := func(path, file, want string) {
		t.Helper()
		if got := postAsOperator(api, path, file).Body.String(); !strings.Contains(got, want) {
			t.Fatalf("%s: got %s, want %s", path, got, want)
		}
	}
	post("/stamp", "{}", "dry_run is needed") // so the node has read it
	post("/attachments/logo", onePixelGIF, `"id"`)
	post("/attachments/logo", large, "another picture")
	phone.Close()
	if err := <-slow; err != nil {
		t.Errorf("the slow upload: %v", err)
	}
	post("/attachments/logo", large, `"id"`)
}

// A picture that a small node decodes in spite of its limit ends the event.
func TestPicturesObeyTheMemoryLimit(t *testing.T) {
	const logo, stamp = "/attachments/logo", "/stamp"
	const poster = "GIF89a\x40\x1f\x70\x17\x00\x00\x00" // only the header, of 8000x6000 pixels
	padded := onePixelGIF + strings.Repeat("\x00", 7<<20)
	for name, c := range map[string]struct {
		limit      memlimit.Limit
		path, file string
		want       string // in the refusal for memory
	}{
		"a small logo":                 {memlimit.Min, logo, onePixelGIF, ""},
		"a logo with many pixels":      {memlimit.Min, logo, poster, "8000x6000 pixels: scale it down"},
		"a stamp with many pixels":     {memlimit.Min, stamp, poster, "8000x6000 pixels: scale it down"},
		"a logo in a large file":       {memlimit.Min, logo, padded, "choose a file of at most"},
		"a stamp in a large file":      {memlimit.Min, stamp, padded, "choose a file of at most"},
		"many pixels on a larger node": {512 << 20, logo, poster, ""},
		"many pixels without a limit":  {0, logo, poster, ""},
		"a large file without a limit": {0, logo, padded, ""},
	} {
		var log strings.Builder
		api := New(Deps{
			Registry: &people.Service{},
			Memory:   c.limit, Attachments: &attachment.Store{Blobs: discardedBlobs{}},
			Auth: &auth.Authenticator{}, Log: slog.New(slog.NewTextHandler(&log, nil)),
		})
		body := c.file
		if c.path == stamp {
			encoded := base64.StdEncoding.EncodeToString([]byte(c.file))
			body = `{"dry_run":true,"picture":"` + encoded + `"}`
		}
		answer := postAsOperator(api, c.path, body)
		refused := c.want != ""
		if (answer.Code == http.StatusRequestEntityTooLarge) != refused || !strings.Contains(answer.Body.String(), c.want) {
			t.Errorf("%s: got %d %s, want %q", name, answer.Code, answer.Body, c.want)
		}
		if strings.Contains(log.String(), "give the node more memory") != refused {
			t.Errorf("%s: the log has %q", name, log.String())
		}
	}
}

func handlerOf(api *API, pattern string) route.Handler {
	routes := api.Routes()
	i := slices.IndexFunc(routes, func(r route.Route) bool { return r.Pattern() == pattern })
	return routes[i].Handle
}

func postAsOperator(api *API, path, body string) *httptest.ResponseRecorder {
	metrics := &counters.Set{Registry: prometheus.NewRegistry()}
	mux := route.NewMux(problem.NewWriter(slog.New(slog.DiscardHandler), metrics))
	identify := func(http.ResponseWriter, *http.Request, route.Role) (route.Caller, error) {
		return route.Caller{Role: route.Operator}, nil
	}
	mux.Add(route.Mount{Identify: identify, CatchUp: (*http.Request).Context}, api.Routes()...)
	request, answer := httptest.NewRequest("POST", path, strings.NewReader(body)), httptest.NewRecorder()
	request.Header.Set("Content-Type", "application/json")
	mux.ServeHTTP(answer, request)
	return answer
}

type discardedBlobs struct{ attachment.Blobs }

func (discardedBlobs) PutBlob(context.Context, []byte) (string, error) { return "id", nil }
