package rehearsal

import (
	"context"
	"errors"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"strings"
	"sync"
	"time"

	"github.com/placed-board/placed/bench/measure"
	"github.com/placed-board/placed/store/backup/bucket"
	"github.com/placed-board/placed/test/kit/tests3"
)

// downloadsAtOnce is the parallelism of a restore, and so of the download with which it is compared.
const downloadsAtOnce = 8

// meter is an S3 server behind a proxy that counts each board's requests.
type meter struct {
	server *tests3.Server
	proxy  *httptest.Server

	mu      sync.Mutex         // guards traffic
	traffic map[string]traffic // by the board's prefix
}

// traffic is what one board has asked of the bucket.
type traffic struct {
	requests int
	bytes    int64    // uploaded
	fetched  []string // names of objects, with the prefix
}

// startMeter starts the servers, and points the AWS variables of this process and its children at them.
func startMeter(ctx context.Context) (*meter, error) {
	server, err := tests3.Start(ctx)
	if err != nil {
		return nil, err
	}
	m := &meter{server: server, traffic: map[string]traffic{}}
	forward := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: server.Addr})
	forward.ErrorHandler = func(w http.ResponseWriter, _ *http.Request, _ error) { w.WriteHeader(http.StatusBadGateway) }
	m.proxy = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		m.count(r)
		forward.ServeHTTP(w, r)
	}))
	for name, value := range tests3.Env(m.proxy.URL) {
		if err := os.Setenv(name, value); err != nil {
			return nil, errors.Join(err, m.close())
		}
	}
	return m, nil
}

func (m *meter) count(r *http.Request) {
	_, object, _ := strings.Cut(r.URL.Path[1:], "/")
	prefix, _, _ := strings.Cut(object+r.URL.Query().Get("prefix"), "/")
	m.mu.Lock()
	defer m.mu.Unlock()
	t := m.traffic[prefix]
	t.requests, t.bytes = t.requests+1, t.bytes+r.ContentLength
	if r.Method == http.MethodGet && object != "" {
		t.fetched = append(t.fetched, object)
	}
	m.traffic[prefix] = t
}

// take returns a board's traffic since the previous call.
func (m *meter) take(prefix string) traffic {
	m.mu.Lock()
	defer m.mu.Unlock()
	t := m.traffic[prefix]
	delete(m.traffic, prefix)
	return t
}

func (m *meter) close() error {
	m.proxy.Close()
	return m.server.Close()
}

// timeDownload writes objects to a temporary folder, and syncs each.
func timeDownload(ctx context.Context, names []string) (time.Duration, error) {
	dir, err := os.MkdirTemp("", "bench-download-")
	if err != nil {
		return 0, err
	}
	defer os.RemoveAll(dir)
	from, err := bucket.Open(tests3.Location, "")
	if err != nil {
		return 0, err
	}
	begin := time.Now()
	err = measure.Parallel(len(names), downloadsAtOnce, func(i int) error {
		body, err := from.Get(ctx, names[i])
		if err != nil {
			return err
		}
		defer body.Close()
		file, err := os.CreateTemp(dir, "")
		if err != nil {
			return err
		}
		_, err = file.ReadFrom(body)
		return errors.Join(err, file.Sync(), file.Close())
	})
	return time.Since(begin), err
}
