package bucket

import (
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/minio/minio-go/v7"

	"github.com/placed-board/placed/test/kit/tests3"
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
	b, err := openS3("s3://backups/board", newTransport(stall))
	must(t, err)
	return b, server
}

// wantError checks for a failure that waiting may mend.
func wantError(t *testing.T, err error, part string) {
	t.Helper()
	wantKind(t, err, nil, part)
}

// A restore waits after some refusals, and stops after others. Neither kind may pass for damage.
func TestRefusalsNameTheirCause(t *testing.T) {
	const downloadCap = "Cannot download file, download bandwidth or transaction (Class B) cap exceeded."
	for _, c := range []struct {
		status              int
		code, message, want string
		kind                error
	}{
		{404, "NoSuchBucket", "", "bucket does not exist", ErrMisconfigured},
		{403, "InvalidAccessKeyId", "", "access keys are wrong", ErrMisconfigured},
		{401, "Unauthorized", "", "access keys are wrong", ErrMisconfigured},
		{400, "ExpiredToken", "", "AWS_SESSION_TOKEN", ErrMisconfigured},
		{403, "RequestTimeTooSkewed", "", "clock is wrong", ErrMisconfigured},
		{400, "AuthorizationHeaderMalformed", "", "AWS_REGION and AWS_ENDPOINT_URL for eu-west-3", ErrMisconfigured},
		{301, "PermanentRedirect", "", "region is wrong", ErrMisconfigured},
		{403, "AccessDenied", "", "access is denied", nil},
		{403, "AccessDenied", "Cannot upload files, storage cap exceeded.", "bucket is full", nil},
		{403, "AccessDenied", downloadCap, "cap on downloads", nil},
		{507, "XMinioStorageFull", "", "bucket is full", nil},
		{503, "SlowDown", "", "asks for fewer requests", nil},
		{500, "InternalError", "", "service is failing", nil},
		{400, "BadDigest", "The Content-MD5 you specified did not match", "did not arrive whole", nil},
		{409, "ObjectLockedByBucketPolicy", "", "lock forbids", nil},
		{403, "AccessDenied", "Access Denied because object protected by object lock.", "lock forbids", nil},
	} {
		b, _ := standIn(t, stallTimeout, func(w http.ResponseWriter, _ *http.Request) {
			refuse(w, c.status, c.code, c.message)
		})
		for _, err := range callAll(t, b) {
			wantKind(t, err, c.kind, c.want)
		}
	}
}

func refuse(w http.ResponseWriter, status int, code, message string) {
	w.WriteHeader(status)
	fmt.Fprintf(w, "<Error><Code>%s</Code><Message>%s</Message><Region>eu-west-3</Region></Error>", code, message)
}

// A proxy answers 404 while the service behind it restarts. The objects are whole.
func TestOnlyS3SaysThatAnObjectIsMissing(t *testing.T) {
	b, _ := standIn(t, stallTimeout, http.NotFound)
	for _, err := range callAll(t, b) {
		wantError(t, err, "does not come from an S3 service")
	}
}

func TestCutAnswersAreNoDamage(t *testing.T) {
	b, _ := standIn(t, stallTimeout, func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Last-Modified", time.Now().UTC().Format(http.TimeFormat))
		w.Header().Set("Content-Length", "100")
		io.WriteString(w, "<ListBucketResult>")
	})
	for _, err := range callAll(t, b)[:2] {
		wantError(t, err, "broke")
	}
}

func TestWrongCertificateOrScheme(t *testing.T) {
	_, plain := standIn(t, stallTimeout, nil)
	secure := httptest.NewUnstartedServer(nil)
	secure.Config.ErrorLog = log.New(io.Discard, "", 0)
	secure.StartTLS()
	defer secure.Close()
	for server, want := range map[*httptest.Server]string{secure: "is not trusted", plain: "does not speak TLS"} {
		useService(t, "https://"+server.Listener.Addr().String())
		wantKind(t, put(t, open(t, "s3://backups", ""), "object", "x"), ErrMisconfigured, want)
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
	b, err = openS3("s3://backups", newTransport(stallTimeout))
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
	b, err := openS3("s3://backups/board/", newTransport(stallTimeout))
	must(t, err)
	must(t, put(t, b, "large", strings.Repeat("x", 17<<20)))
	r := <-requests
	signature := r.Header.Get("Authorization")
	if len(requests) > 0 || r.RequestURI != "/backups/board/large" || !strings.Contains(signature, "=test-key/") || !strings.Contains(signature, "/auto/") {
		t.Errorf("got %s %s with %s, and %d more requests", r.Method, r.RequestURI, signature, len(requests))
	}
	t.Setenv("AWS_SECRET_ACCESS_KEY", "")
	_, err = Open("s3://backups", "")
	wantKind(t, err, ErrMisconfigured, "access keys are missing")
}

func TestBadLocations(t *testing.T) {
	useService(t, "http://127.0.0.1:1") // Open sends nothing
	for _, location := range []string{
		"", "s3://", "s3:/backups", "s3//backups", "S3://backups", "b2://backups", "me@host:/backups", "s3://host:9000/backups",
		"s3://backups//board", "s3://backups/../board", "s3://backups/board?region=x", "s3://id:hidden@backups", "https://id:hidden@host/backups",
	} {
		_, err := Open(location, "")
		wantKind(t, err, ErrMisconfigured, "s3://BUCKET/PREFIX")
		if strings.Contains(fmt.Sprint(err), "hidden") {
			t.Errorf("the error shows a secret: %v", err)
		}
	}
	for _, endpoint := range []string{"", "127.0.0.1:1", "ftp://127.0.0.1:1", "http://127.0.0.1:1/?bucket=backups"} {
		t.Setenv("AWS_ENDPOINT_URL", endpoint)
		_, err := Open("s3://backups", "")
		wantKind(t, err, ErrMisconfigured, "Set AWS_ENDPOINT_URL")
	}
}
