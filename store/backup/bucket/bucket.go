// Package bucket stores named objects in a folder or on an S3-compatible service, and can encrypt them with a passphrase.
// It knows nothing about boards. Begin with Open.
package bucket

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"regexp"
	"strings"
)

// Object describes a stored object.
type Object struct {
	Name string
	Size int64  // in bytes, before encryption
	Tag  string // changes when the object gets other content, like an ETag; empty if the service lists none
}

// Bucket is a set of objects. A name is a relative path with slashes, and must not be the folder of another name.
// The top-level names ".partial" and "encryption" are reserved. All methods are safe for concurrent use.
type Bucket interface {
	// Put stores the first size bytes of r, and replaces an object of the same name. The object appears whole, or not at all.
	// It returns the object's Tag.
	Put(ctx context.Context, name string, r io.Reader, size int64) (tag string, _ error)
	// Get opens an object. The error is fs.ErrNotExist if there is none. Reading fails once ctx has ended.
	Get(ctx context.Context, name string) (io.ReadCloser, error)
	// List returns all objects whose names begin with prefix, sorted by name.
	// With an empty prefix it makes one listing, and stores a lost encryption key again.
	List(ctx context.Context, prefix string) ([]Object, error)
	// Delete removes an object. A missing object is no error.
	Delete(ctx context.Context, name string) error
	// String returns the location, which has no secrets.
	String() string
}

// Open opens a folder or s3://BUCKET/PREFIX. It sends no request, and does not touch the folder.
// For S3 it reads the usual AWS variables. AWS_ENDPOINT_URL has no default, so keys go only where it says.
//
// With a passphrase, objects are encrypted. Its other spellings also open a key, but never encrypt a new one.
// If the passphrase does not fit the location, every call fails with ErrWrongPassphrase, ErrNeedsPassphrase or
// ErrNotEncrypted.
func Open(location, passphrase string, spellings ...string) (Bucket, error) {
	plain, err := openPlain(location)
	if err != nil {
		return nil, misconfigured(err)
	}
	return &encrypted{Bucket: plain, keys: newKeyring(plain, passphrase, spellings)}, nil
}

// PrepareKey opens or makes the encryption key, which takes 64 MiB for a moment. Otherwise the first use does that.
func PrepareKey(ctx context.Context, b Bucket) error {
	e, ok := b.(*encrypted)
	if !ok || !e.keys.encrypts() {
		return nil
	}
	_, err := e.keys.recipient(ctx)
	return err
}

func openPlain(location string) (Bucket, error) {
	if strings.HasPrefix(location, "s3://") {
		return openS3(location, newTransport(stallTimeout))
	}
	if location == "" || looksRemote.MatchString(location) {
		// The location is not quoted, because a URL may contain a password.
		return nil, errors.New("the location of a backup must be a folder or s3://BUCKET/PREFIX. " +
			"The address of an S3 service belongs in AWS_ENDPOINT_URL")
	}
	root, err := filepath.Abs(location)
	if err != nil {
		return nil, err
	}
	return &folder{root: root, calls: newWatchdog(root)}, nil
}

// looksRemote matches URLs, mistyped ones such as s3:/name, and user@host:path. As folders, they would keep the backup on this machine.
// It does not match a drive letter.
var looksRemote = regexp.MustCompile(`^([\w+.@-]{2,}:|s3//)`)

// sizedReader reads exactly left bytes. It fails if the source has fewer, or once ctx is done.
type sizedReader struct {
	ctx    context.Context
	source io.Reader
	left   int64
}

// Read implements io.Reader.
func (r *sizedReader) Read(p []byte) (int, error) {
	if r.left <= 0 {
		return 0, io.EOF
	}
	if err := r.ctx.Err(); err != nil {
		return 0, err
	}
	n, err := r.source.Read(p[:min(int64(len(p)), r.left)])
	r.left -= int64(n)
	if err == io.EOF && r.left > 0 {
		err = fmt.Errorf("the data ends %d bytes early: %w", r.left, io.ErrUnexpectedEOF)
	}
	return n, err
}
