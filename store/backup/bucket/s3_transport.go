package bucket

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"time"
)

// This file has the connections to an S3 service.

const (
	// stallTimeout ends a request that moves no byte for this long. A slow request may take any time.
	stallTimeout = 20 * time.Second
	// idleConnections is how many connections stay open between requests.
	idleConnections = 16
	// maxAnswerBytes is how much of an answer with the status 404 is read.
	maxAnswerBytes = 16 << 10
)

// newTransport returns a transport whose connections fail when they move no byte for the time stall.
func newTransport(stall time.Duration) *http.Transport {
	dialer := net.Dialer{Timeout: stall}
	return &http.Transport{
		Proxy:               http.ProxyFromEnvironment,
		MaxIdleConnsPerHost: idleConnections,
		DisableCompression:  true,
		DialContext: func(ctx context.Context, network, address string) (net.Conn, error) {
			conn, err := dialer.DialContext(ctx, network, address)
			if err != nil {
				return nil, err
			}
			return watchedConn{conn, stall}, nil
		},
	}
}

// watchedConn extends both deadlines at each call, because the read of the answer waits throughout an upload.
type watchedConn struct {
	net.Conn
	stall time.Duration
}

// Read implements net.Conn.
func (c watchedConn) Read(p []byte) (int, error) {
	_ = c.SetDeadline(time.Now().Add(c.stall)) // if this fails, so does the read
	return c.Conn.Read(p)
}

// Write implements net.Conn.
func (c watchedConn) Write(p []byte) (int, error) {
	_ = c.SetDeadline(time.Now().Add(c.stall))
	return c.Conn.Write(p)
}

// strictNotFound fails a request whose answer is 404, but does not come from S3. A proxy answers like that
// while the service behind it restarts. minio-go would report a missing object or a missing bucket.
type strictNotFound struct{ http.RoundTripper }

// RoundTrip implements http.RoundTripper.
func (t strictNotFound) RoundTrip(r *http.Request) (*http.Response, error) {
	response, err := t.RoundTripper.RoundTrip(r)
	if err != nil || response.StatusCode != http.StatusNotFound {
		return response, err
	}
	answer, err := io.ReadAll(io.LimitReader(response.Body, maxAnswerBytes))
	response.Body.Close()
	if err != nil {
		return nil, err
	}
	if !bytes.Contains(answer, []byte("<Code>")) {
		return nil, errors.New(`the answer "404 Not Found" does not come from an S3 service`)
	}
	response.Body = io.NopCloser(bytes.NewReader(answer))
	return response, nil
}
