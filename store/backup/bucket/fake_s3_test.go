package bucket

import (
	"context"
	"crypto/md5"
	"encoding/base64"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"
)

// fakeS3 is the bucket "backups" in memory. Like a bucket with Object Lock, it wants a checksum with each upload.
type fakeS3 struct {
	server *httptest.Server

	mu       sync.Mutex // guards what follows
	root     string     // the path of the bucket
	objects  map[string][]byte
	requests []string                                      // each with its method, host and address
	habit    func(http.ResponseWriter, *http.Request) bool // sees each request first, and reports whether it answered
}

func newFakeS3(t *testing.T) *fakeS3 {
	f := &fakeS3{root: "/backups/", objects: map[string][]byte{}}
	_, f.server = standIn(t, stallTimeout, f.serve)
	return f
}

// open opens s3://backups/board. All connections go to the fake, whatever host AWS_ENDPOINT_URL names.
func (f *fakeS3) open(t *testing.T, passphrase string) Bucket {
	t.Helper()
	transport := &http.Transport{DialContext: func(ctx context.Context, network, _ string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, network, f.server.Listener.Addr().String())
	}}
	t.Cleanup(transport.CloseIdleConnections)
	plain, err := openS3("s3://backups/board", transport)
	must(t, err)
	keys := newKeyring(plain, passphrase, nil)
	keys.workFactor = 1
	return &encrypted{plain, keys}
}

func (f *fakeS3) setHabit(habit func(http.ResponseWriter, *http.Request) bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.habit = habit
}

// takeRequests returns the requests since the last call.
func (f *fakeS3) takeRequests() []string {
	f.mu.Lock()
	defer f.mu.Unlock()
	requests := f.requests
	f.requests = nil
	return requests
}

func (f *fakeS3) serve(w http.ResponseWriter, r *http.Request) {
	body := io.Reader(r.Body)
	if r.Header.Get("X-Amz-Decoded-Content-Length") != "" {
		body = httputil.NewChunkedReader(body)
	}
	content, err := io.ReadAll(body)
	f.mu.Lock()
	defer f.mu.Unlock()
	f.requests = append(f.requests, r.Method+" "+r.Host+r.RequestURI)
	if f.habit != nil && f.habit(w, r) {
		return
	}
	sum := md5.Sum(content)
	name, inBucket := strings.CutPrefix(r.URL.Path, f.root)
	object, exists := f.objects[name]
	switch {
	case !inBucket:
		refuse(w, http.StatusNotFound, "NoSuchBucket", "")
	case name == "" && r.URL.Query().Has("location"):
		io.WriteString(w, "<LocationConstraint>eu-west-3</LocationConstraint>")
	case name == "":
		f.list(w, r.URL.Query().Get("prefix"))
	case r.Method == http.MethodDelete:
		delete(f.objects, name)
		w.WriteHeader(http.StatusNoContent)
	case r.Method == http.MethodPut:
		if err != nil || r.Header.Get("Content-MD5") != base64.StdEncoding.EncodeToString(sum[:]) {
			refuse(w, http.StatusBadRequest, "InvalidRequest", "Content-MD5 is required with Object Lock")
			return
		}
		f.objects[name] = content
		w.Header().Set("ETag", fmt.Sprintf(`"%X"`, sum))
	case exists:
		w.Header().Set("Last-Modified", time.Now().UTC().Format(http.TimeFormat))
		w.Write(object)
	default:
		refuse(w, http.StatusNotFound, "NoSuchKey", "")
	}
}

func (f *fakeS3) list(w io.Writer, prefix string) {
	io.WriteString(w, "<ListBucketResult>")
	for _, name := range slices.Sorted(maps.Keys(f.objects)) {
		if strings.HasPrefix(name, prefix) {
			fmt.Fprintf(w, "<Contents><Key>%s</Key><Size>%d</Size><ETag>&quot;%x&quot;</ETag></Contents>",
				name, len(f.objects[name]), md5.Sum(f.objects[name]))
		}
	}
	io.WriteString(w, "</ListBucketResult>")
}
