package bucket

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/minio/minio-go/v7"

	"github.com/placed-board/placed/internal/testkit/tests3"
)

func useService(t *testing.T, url string) {
	for name, value := range tests3.Env(url) {
		t.Setenv(name, value)
	}
}

// standIn opens a bucket on a server that answers with handler. The client retries without a pause.
func standIn(t *testing.T, stall time.Duration, handler http.HandlerFunc) (*s3, *httptest.Server) {
	server := httptest.NewServer(handler)
	pause := minio.DefaultRetryUnit
	minio.DefaultRetryUnit = 0
	t.Cleanup(func() {
		server.Close()
		minio.DefaultRetryUnit = pause
	})
	useService(t, server.URL)
	b, err := openS3("s3://backups/board", stall)
	must(t, err)
	return b, server
}

func wantError(t *testing.T, err error, part string) {
	t.Helper()
	// Callers take fs.ErrNotExist for a missing object.
	if err == nil || !strings.Contains(err.Error(), part) || errors.Is(err, fs.ErrNotExist) {
		t.Errorf("got the error %v, want one with %q", err, part)
	}
}

func TestRefusalsNameTheirCause(t *testing.T) {
	for _, c := range []struct {
		status              int
		code, message, want string
	}{
		{404, "NoSuchBucket", "", "bucket does not exist"},
		{403, "InvalidAccessKeyId", "", "access keys are wrong"},
		{401, "Unauthorized", "", "access keys are wrong"},
		{400, "ExpiredToken", "", "AWS_SESSION_TOKEN"},
		{403, "AccessDenied", "", "access is denied"},
		{403, "AccessDenied", "Cannot upload files, storage cap exceeded.", "bucket is full"},
		{507, "XMinioStorageFull", "", "bucket is full"},
		{403, "RequestTimeTooSkewed", "", "clock is wrong"},
		{400, "AuthorizationHeaderMalformed", "", "AWS_REGION and AWS_ENDPOINT_URL for eu-west-3"},
		{301, "PermanentRedirect", "", "region is wrong"},
		{503, "SlowDown", "", "overloaded"},
	} {
		b, _ := standIn(t, stallTimeout, func(w http.ResponseWriter, _ *http.Request) {
			w.WriteHeader(c.status)
			fmt.Fprintf(w, "<Error><Code>%s</Code><Message>%s</Message><Region>eu-west-3</Region></Error>", c.code, c.message)
		})
		_, getErr := get(t, b, "object")
		_, listErr := b.List(t.Context(), "")
		for _, err := range []error{getErr, listErr, put(t, b, "object", "x"), b.Delete(t.Context(), "object")} {
			wantError(t, err, c.want)
		}
	}
}

func TestStalledOrStoppedService(t *testing.T) {
	b, server := standIn(t, 50*time.Millisecond, func(w http.ResponseWriter, r *http.Request) {
		io.Copy(io.Discard, r.Body)
		if r.Method == http.MethodGet {
			w.Header().Set("Last-Modified", time.Now().UTC().Format(http.TimeFormat))
			io.WriteString(w, "the first half")
			w.(http.Flusher).Flush()
		}
		<-r.Context().Done()
	})
	_, err := get(t, b, "object")
	wantError(t, err, "does not answer in time")
	wantError(t, put(t, b, "object", "x"), "does not answer in time")
	server.Close()
	b, err = openS3("s3://backups", stallTimeout)
	must(t, err)
	wantError(t, put(t, b, "object", "x"), "the connection to "+server.Listener.Addr().String()+" failed")
}

// Requests cost money, and the parts of an unfinished multipart upload cost it for ever.
func TestUploadIsOneRequest(t *testing.T) {
	requests := make(chan *http.Request, 10)
	standIn(t, stallTimeout, func(_ http.ResponseWriter, r *http.Request) {
		io.Copy(io.Discard, r.Body)
		requests <- r
	})
	t.Setenv("AWS_REGION", "auto")
	b, err := openS3("s3://backups/board/", stallTimeout)
	must(t, err)
	must(t, put(t, b, "large", strings.Repeat("x", 17<<20)))
	r := <-requests
	signature := r.Header.Get("Authorization")
	if len(requests) > 0 || r.RequestURI != "/backups/board/large" || !strings.Contains(signature, "=test-key/") || !strings.Contains(signature, "/auto/") {
		t.Errorf("got %s %s with %s, and %d more requests", r.Method, r.RequestURI, signature, len(requests))
	}
	t.Setenv("AWS_SECRET_ACCESS_KEY", "")
	_, err = Open("s3://backups", "")
	wantError(t, err, "access keys are missing")
}

func TestBadLocations(t *testing.T) {
	useService(t, "http://127.0.0.1:1") // Open sends nothing
	for _, location := range []string{
		"", "s3://", "s3:/backups", "s3//backups", "S3://backups", "b2://backups", "me@host:/backups", "s3://host:9000/backups",
		"s3://backups//board", "s3://backups/../board", "s3://backups/board?region=x", "s3://id:hidden@backups", "https://id:hidden@host/backups",
	} {
		_, err := Open(location, "")
		if wantError(t, err, "s3://BUCKET/PREFIX"); strings.Contains(fmt.Sprint(err), "hidden") {
			t.Errorf("the error shows a secret: %v", err)
		}
	}
	for _, endpoint := range []string{"", "127.0.0.1:1", "ftp://127.0.0.1:1", "http://127.0.0.1:1/backups"} {
		t.Setenv("AWS_ENDPOINT_URL", endpoint)
		_, err := Open("s3://backups", "")
		wantError(t, err, "Set AWS_ENDPOINT_URL")
	}
}
