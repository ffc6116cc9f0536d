// Package replica keeps a current copy of an embedded store in a bucket, and restores it (ADR 0036).
// Begin with Sender.Round and Restore.
//
// A run is an unbroken stream of one store's changes. Each start of a node begins a new one. It has three kinds of objects:
//
//	EPOCH/RUN/TIME-FROM-TO.base          a manifest, which lists the files of a checkpoint. It is sent after them
//	EPOCH/RUN/TIME-NAME-SIZE-MTIME.file  such a file. Later bases of the same epoch use it again
//	EPOCH/RUN/TIME-FROM-TO.log           the compressed changes of one round; ".early" until the run has a base
//
// FROM and TO are positions of a pebble.Feed. A copy is a base, or a base with the logs up to some round.
// Every object ends with the XXH64 of its name and content.
package replica

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"hash"
	"io"
	"path"
	"regexp"
	"strings"
	"time"

	"github.com/cespare/xxhash/v2"

	"github.com/placed-board/placed/store/backup/bucket"
	"github.com/placed-board/placed/store/pebble"
)

// The kinds of objects.
const (
	kindBase  = "base"
	kindFile  = "file"
	kindLog   = "log"
	kindEarly = "early"
)

const (
	format      = 1 // of manifests; a reader refuses a higher one
	timeFormat  = "20060102T150405.000Z"
	rangeFormat = "%016x-%016x"
	sumBytes    = 8
)

var objectName = regexp.MustCompile(`^([0-9a-f]{16}/[0-9a-f]{16})/(\d{8}T\d{6}\.\d{3}Z)-([\w.-]+)\.(base|file|log|early)$`)

// object is what the name and the size of an object say.
type object struct {
	name, run, kind string
	at              time.Time
	label           string // the part of the name between the time and the kind
	from, to        uint64 // 0 for a file
	size            int64
}

func nameObject(run string, at time.Time, label, kind string) string {
	return fmt.Sprintf("%s/%s-%s.%s", run, at.UTC().Format(timeFormat), label, kind)
}

// parseObject returns false for an object that this package has not written.
func parseObject(listed bucket.Object) (object, bool) {
	match := objectName.FindStringSubmatch(listed.Name)
	if match == nil {
		return object{}, false
	}
	o := object{name: listed.Name, run: match[1], label: match[3], kind: match[4], size: listed.Size}
	var err error
	if o.at, err = time.Parse(timeFormat, match[2]); err == nil && o.kind != kindFile {
		_, err = fmt.Sscanf(o.label, rangeFormat, &o.from, &o.to)
	}
	return o, err == nil
}

func epochOf(run string) string { return path.Dir(run) }

// manifest is the content of a base, as JSON.
type manifest struct {
	Format  int               `json:"format"`
	Lineage []pebble.Ancestor `json:"lineage"` // without the base's own run
	Keys    map[string][]byte `json:"keys"`
	Files   []file            `json:"files"`
}

// file is one file of a checkpoint.
type file struct {
	Name   string `json:"name"`
	Size   int64  `json:"size"`             // bytes
	Object string `json:"object,omitempty"` // an empty file has none
}

// unreadableError says that an object is missing or damaged, or that the bucket did not return it.
type unreadableError struct {
	name  string
	cause error
}

// Error implements error.
func (e *unreadableError) Error() string { return fmt.Sprintf("cannot read %s: %v", e.name, e.cause) }

// Unwrap returns the cause.
func (e *unreadableError) Unwrap() error { return e.cause }

func newSum(name string) hash.Hash {
	sum := xxhash.New()
	_, _ = sum.WriteString(name) // never fails
	return sum
}

// sumReader reads the value that a checksum has at the first call.
type sumReader struct {
	sum  hash.Hash
	rest io.Reader
}

// Read implements io.Reader.
func (r *sumReader) Read(p []byte) (int, error) {
	if r.rest == nil {
		r.rest = bytes.NewReader(r.sum.Sum(nil))
	}
	return r.rest.Read(p)
}

// put stores content with its checksum.
func put(ctx context.Context, b bucket.Bucket, name string, content io.Reader, size int64) error {
	sum := newSum(name)
	_, err := b.Put(ctx, name, io.MultiReader(io.TeeReader(content, sum), &sumReader{sum: sum}), size+sumBytes)
	return err
}

// get writes an object's content to w, and checks it. Only errors of w are not an *unreadableError.
func get(ctx context.Context, b bucket.Bucket, o object, w io.Writer) error {
	body, err := b.Get(ctx, o.name)
	if err != nil {
		return &unreadableError{o.name, err}
	}
	defer body.Close()
	sum, buffer := newSum(o.name), make([]byte, min(256<<10, max(o.size, sumBytes)))
	for left := o.size - sumBytes; left > 0; left -= int64(len(buffer)) {
		part := buffer[:min(left, int64(len(buffer)))]
		if _, err := io.ReadFull(body, part); err != nil {
			return &unreadableError{o.name, err}
		}
		if _, err := io.MultiWriter(w, sum).Write(part); err != nil {
			return err
		}
	}
	if _, err := io.ReadFull(body, buffer[:sumBytes]); err != nil {
		return &unreadableError{o.name, err}
	}
	if !bytes.Equal(buffer[:sumBytes], sum.Sum(nil)) {
		return &unreadableError{o.name, errors.New("it is damaged: the checksum is wrong")}
	}
	return nil
}

// isPlainName reports whether a file name stays inside its directory.
func isPlainName(name string) bool {
	return name != "" && name[0] != '.' && !strings.ContainsAny(name, `/\:`)
}
