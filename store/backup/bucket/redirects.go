package bucket

import (
	"io"
	"net/http"
	"sync"
)

// redirectsAfterUpload holds a redirect back until the transport has closed the request's body.
// http.Client closes the body again when it gets a redirect, and minio-go's body must not be closed by two goroutines at once.
type redirectsAfterUpload struct{ http.RoundTripper }

// RoundTrip implements http.RoundTripper.
func (t redirectsAfterUpload) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.Body == nil || r.Body == http.NoBody {
		return t.RoundTripper.RoundTrip(r)
	}
	body := &watchedBody{ReadCloser: r.Body, closed: make(chan struct{})}
	r = r.Clone(r.Context())
	r.Body = body
	response, err := t.RoundTripper.RoundTrip(r)
	if err == nil && response.StatusCode/100 == 3 {
		<-body.closed // the transport always closes it, at the latest when the upload stalls
	}
	return response, err
}

// watchedBody signals when a request's body has been closed.
type watchedBody struct {
	io.ReadCloser
	once   sync.Once
	closed chan struct{}
}

// Close implements io.Closer.
func (b *watchedBody) Close() (err error) {
	b.once.Do(func() {
		err = b.ReadCloser.Close()
		close(b.closed)
	})
	return err
}
