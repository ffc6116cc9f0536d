package bucket

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"slices"
	"strings"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/s3utils"
)

// s3 is a Bucket on an S3-compatible service. Each object takes one request, so a kill leaves no unfinished
// multipart upload behind. That limits an object to 5 GiB.
type s3 struct {
	service  *service
	bucket   string
	prefix   string // empty, or ends in a slash
	versions versionWatch
}

func openS3(location string, transport http.RoundTripper) (*s3, error) {
	name, prefix, _ := strings.Cut(strings.TrimPrefix(location, "s3://"), "/")
	prefix = strings.TrimSuffix(prefix, "/")
	goodPrefix := prefix == "" || fs.ValidPath(prefix) && prefix != "." && !strings.ContainsAny(prefix, "?\r\n")
	if s3utils.CheckValidBucketName(name) != nil || strings.Contains(name, ":") || !goodPrefix {
		return nil, errors.New("the location must have the form s3://BUCKET/PREFIX. The service's address belongs in " +
			"AWS_ENDPOINT_URL, and its keys in AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY")
	}
	if prefix != "" {
		prefix += "/"
	}
	service, err := openService(name, transport)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", location, err)
	}
	return &s3{service: service, bucket: name, prefix: prefix}, nil
}

// String implements Bucket.
func (s *s3) String() string { return strings.TrimSuffix("s3://"+s.bucket+"/"+s.prefix, "/") }

// Put implements Bucket.
func (s *s3) Put(ctx context.Context, name string, r io.Reader, size int64) (string, error) {
	lent := &lentReader{source: r} // the transport may still read after a failure
	defer lent.takeBack()
	body, err := prepareUpload(&sizedReader{ctx, lent, size}, size)
	if err != nil {
		return "", err
	}
	defer body.discard()
	// A signature in chunks would not survive belowPath, which signs again.
	options := minio.PutObjectOptions{DisableContentSha256: s.service.hasPath}
	stored, err := s.service.client().PutObject(ctx, s.bucket, s.prefix+name, body.content, size, body.md5, "", options)
	if body.noChecksum != nil && minio.ToErrorResponse(err).StatusCode == http.StatusBadRequest {
		return "", fmt.Errorf("%w. The upload had no checksum, because TMPDIR cannot take a copy of it (%v)",
			s.explain(err), body.noChecksum)
	}
	if err != nil {
		return "", s.explain(err)
	}
	s.versions.seen.Store(isVersion(stored.VersionID))
	return tagOfETag(stored.ETag), nil
}

// tagOfETag removes what services and proxies write differently in a header and in a listing.
func tagOfETag(etag string) string {
	return strings.ToLower(strings.Trim(strings.TrimPrefix(etag, "W/"), `"`))
}

// Get implements Bucket.
func (s *s3) Get(ctx context.Context, name string) (io.ReadCloser, error) {
	body, info, _, err := s.service.client().GetObject(ctx, s.bucket, s.prefix+name, minio.GetObjectOptions{})
	if minio.ToErrorResponse(err).Code == minio.NoSuchKey {
		return nil, fmt.Errorf("%s/%s: %w", s, name, fs.ErrNotExist)
	}
	if err != nil {
		return nil, s.explain(err)
	}
	if isVersion(info.VersionID) {
		s.versions.seen.Store(true)
	}
	return download{body, s}, nil
}

// download is the body of an object.
type download struct {
	io.ReadCloser
	from *s3
}

// Read implements io.Reader.
func (d download) Read(p []byte) (int, error) {
	n, err := d.ReadCloser.Read(p)
	if err == io.EOF {
		return n, err
	}
	return n, d.from.explain(err)
}

// List implements Bucket. It must be the first call, because it learns where the service wants the bucket's name.
func (s *s3) List(ctx context.Context, prefix string) ([]Object, error) {
	objects, err := s.list(ctx, prefix)
	if s.service.learnFrom(err) {
		objects, err = s.list(ctx, prefix)
	}
	return objects, s.explain(err)
}

func (s *s3) list(ctx context.Context, prefix string) ([]Object, error) {
	var objects []Object
	options := minio.ListObjectsOptions{Prefix: s.prefix + prefix, Recursive: true, FetchOwner: new(false)}
	for object := range s.service.client().ListObjectsIter(ctx, s.bucket, options) {
		if object.Err != nil {
			return nil, object.Err
		}
		if !strings.HasSuffix(object.Key, "/") { // web consoles make such keys to show a folder
			name := strings.TrimPrefix(object.Key, s.prefix)
			objects = append(objects, Object{name, object.Size, tagOfETag(object.ETag)})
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
	err := s.service.client().RemoveObject(ctx, s.bucket, s.prefix+name, minio.RemoveObjectOptions{})
	if minio.ToErrorResponse(err).Code == minio.NoSuchKey {
		return nil
	}
	return s.explain(err)
}
