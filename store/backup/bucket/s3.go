package bucket

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"net/http"
	"net/url"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/credentials"
	"github.com/minio/minio-go/v7/pkg/s3utils"
)

const (
	// stallTimeout ends a request that moves no byte for this long. A slow request may take any time.
	stallTimeout = 20 * time.Second
	// attempts is how often a request is sent if the network or the service fails.
	attempts = 3
	// bufferBytes is the largest upload that is held in memory, and so can be sent again. A larger one has one attempt.
	bufferBytes = 1 << 20
	// idleConnections is how many connections stay open between requests.
	idleConnections = 16
)

// s3 is a Bucket on an S3-compatible service. Each object takes one request, so a kill leaves no unfinished
// multipart upload behind. That limits an object to 5 GiB.
type s3 struct {
	client minio.Core
	bucket string
	prefix string // empty, or ends in a slash
}

func openS3(location string, stall time.Duration) (*s3, error) {
	name, prefix, _ := strings.Cut(strings.TrimPrefix(location, "s3://"), "/")
	prefix = strings.TrimSuffix(prefix, "/")
	goodPrefix := prefix == "" || fs.ValidPath(prefix) && prefix != "." && !strings.Contains(prefix, "?")
	if s3utils.CheckValidBucketName(name) != nil || strings.Contains(name, ":") || !goodPrefix {
		return nil, errors.New("the location must have the form s3://BUCKET/PREFIX. The service's address belongs in " +
			"AWS_ENDPOINT_URL, and its keys in AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY")
	}
	if prefix != "" {
		prefix += "/"
	}
	endpoint, err := url.Parse(cmp.Or(os.Getenv("AWS_ENDPOINT_URL_S3"), os.Getenv("AWS_ENDPOINT_URL")))
	if err != nil || endpoint.Host == "" || endpoint.User != nil || strings.Trim(endpoint.Path, "/") != "" ||
		endpoint.Scheme != "https" && endpoint.Scheme != "http" {
		return nil, fmt.Errorf("%s needs the address of its service. Set AWS_ENDPOINT_URL to it, "+
			"without the bucket's name, such as https://s3.eu-central-1.amazonaws.com", location)
	}
	id, secret := os.Getenv("AWS_ACCESS_KEY_ID"), os.Getenv("AWS_SECRET_ACCESS_KEY")
	if id == "" || secret == "" {
		return nil, fmt.Errorf("%s: the access keys are missing. Set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY", location)
	}
	client, err := minio.New(endpoint.Host, &minio.Options{
		Creds:      credentials.NewStaticV4(id, secret, os.Getenv("AWS_SESSION_TOKEN")),
		Secure:     endpoint.Scheme == "https",
		Region:     cmp.Or(os.Getenv("AWS_REGION"), os.Getenv("AWS_DEFAULT_REGION")), // if empty, the client asks the service
		Transport:  redirectsAfterUpload{newTransport(stall)},
		MaxRetries: attempts,
	})
	if err != nil {
		return nil, fmt.Errorf("AWS_ENDPOINT_URL: %w", err)
	}
	return &s3{minio.Core{Client: client}, name, prefix}, nil
}

// String implements Bucket.
func (s *s3) String() string { return strings.TrimSuffix("s3://"+s.bucket+"/"+s.prefix, "/") }

// Put implements Bucket.
func (s *s3) Put(ctx context.Context, name string, r io.Reader, size int64) (string, error) {
	options := minio.PutObjectOptions{DisableMultipart: true}
	r = &sizedReader{ctx, r, size}
	if size <= bufferBytes {
		data := make([]byte, size)
		if _, err := io.ReadFull(r, data); err != nil {
			return "", err
		}
		r, options.SendContentMd5 = bytes.NewReader(data), true
	}
	stored, err := s.client.Client.PutObject(ctx, s.bucket, s.prefix+name, r, size, options)
	return stored.ETag, s.explain(err)
}

// Get implements Bucket.
func (s *s3) Get(ctx context.Context, name string) (io.ReadCloser, error) {
	body, _, _, err := s.client.GetObject(ctx, s.bucket, s.prefix+name, minio.GetObjectOptions{})
	if minio.ToErrorResponse(err).Code == minio.NoSuchKey {
		return nil, fmt.Errorf("%s/%s: %w", s, name, fs.ErrNotExist)
	} else if err != nil {
		return nil, s.explain(err)
	}
	return download{body, s}, nil
}

// download is the body of an object.
type download struct {
	io.ReadCloser
	from *s3
}

// Read implements io.Reader. It hides io.ErrUnexpectedEOF, so that nobody takes a broken connection for a short object.
func (d download) Read(p []byte) (int, error) {
	n, err := d.ReadCloser.Read(p)
	switch err {
	case io.EOF:
		return n, err
	case io.ErrUnexpectedEOF:
		err = errors.New("the connection broke during a download. Try again")
	}
	return n, d.from.explain(err)
}

// List implements Bucket.
func (s *s3) List(ctx context.Context, prefix string) ([]Object, error) {
	var objects []Object
	options := minio.ListObjectsOptions{Prefix: s.prefix + prefix, Recursive: true, FetchOwner: new(false)}
	for object := range s.client.ListObjectsIter(ctx, s.bucket, options) {
		if object.Err != nil {
			return nil, s.explain(object.Err)
		}
		if !strings.HasSuffix(object.Key, "/") { // web consoles make such keys to show a folder
			objects = append(objects, Object{strings.TrimPrefix(object.Key, s.prefix), object.Size, object.ETag})
		}
	}
	if err := ctx.Err(); err != nil { // the client then ends the list early, without an error
		return nil, err
	}
	slices.SortFunc(objects, byName)
	return objects, nil
}

// Delete implements Bucket. A bucket with versioning only hides the object, until a lifecycle rule removes it.
func (s *s3) Delete(ctx context.Context, name string) error {
	err := s.client.RemoveObject(ctx, s.bucket, s.prefix+name, minio.RemoveObjectOptions{})
	if minio.ToErrorResponse(err).Code == minio.NoSuchKey {
		return nil
	}
	return s.explain(err)
}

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
