package replica

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"hash"
	"io"
	"io/fs"
	"maps"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/cespare/xxhash/v2"

	"github.com/placed-board/placed/store/backup/bucket"
	"github.com/placed-board/placed/store/pebble"
)

// The kinds of objects, which are also the extensions of their names. The package comment describes them.
const (
	kindBase  = "base"
	kindFile  = "file"
	kindLog   = "log"
	kindEarly = "early"
	kindIdle  = "idle"
)

const (
	format              = 1 // the version of the manifests' format; a reader refuses a higher version
	timeFormat          = "20060102T150405.000Z"
	sumBytes            = 8 // the length of the checksum at the end of each object
	downloadBufferBytes = 256 << 10
)

// objectName matches the name of an object. Its groups are the run's ID, the time, the label and the kind.
var objectName = regexp.MustCompile(
	`^([0-9a-f]{16}/[0-9a-f]{16})/(\d{8}T\d{6}\.\d{3}Z)-([\w.-]+)\.(base|file|log|early|idle)$`)

// object is an entry of the bucket's listing, with its name parsed.
type object struct {
	name     string
	run      string // the ID of the object's run: EPOCH/RUN
	kind     string
	at       time.Time // the time in the name
	label    string    // the part of the name between the time and the kind
	from, to uint64    // the positions in the name of a base or a log
	size     int64     // in bytes, including the checksum
	tag      string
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
	o := object{name: listed.Name, run: match[1], label: match[3], kind: match[4], size: listed.Size, tag: listed.Tag}
	var err error
	o.at, err = time.Parse(timeFormat, match[2])
	if err == nil && o.kind != kindFile && o.kind != kindIdle {
		o.from, o.to, err = parseRange(o.label)
	}
	return o, err == nil
}

// folderOfNestedObject returns FOLDER for a name of the form FOLDER/EPOCH/RUN/OBJECT, and otherwise "".
func folderOfNestedObject(name string) string {
	runFolder := path.Dir(name)
	epochFolder := path.Dir(runFolder)
	folder := path.Dir(epochFolder)
	if rest, ok := strings.CutPrefix(name, folder+"/"); ok && objectName.MatchString(rest) {
		return folder
	}
	return ""
}

func formatRange(from, to uint64) string { return fmt.Sprintf("%016x-%016x", from, to) }

func parseRange(label string) (from, to uint64, _ error) {
	first, second, _ := strings.Cut(label, "-")
	from, fromErr := strconv.ParseUint(first, 16, 64)
	to, toErr := strconv.ParseUint(second, 16, 64)
	return from, to, errors.Join(fromErr, toErr)
}

// matchesTag reports whether the object still has the given tag. If the service lists no tags, every tag matches.
func (o object) matchesTag(tag string) bool { return o.tag == tag || o.tag == "" }

// endsAt returns the time that selects the copy which ends with o. A Periodic reads the board while people play, so
// its copy may have changes from after o.at. Its positions are milliseconds, and say how long the copy took.
func (o object) endsAt() time.Time {
	if !isPeriodic(o.run) {
		return o.at
	}
	return o.at.Add(time.Duration(o.to-o.from) * time.Millisecond)
}

func byTime(a, b object) int { return cmp.Or(a.at.Compare(b.at), strings.Compare(a.name, b.name)) }

// epochOf returns EPOCH for the run ID EPOCH/RUN.
func epochOf(run string) string { return path.Dir(run) }

// manifest is the content of a base, as JSON.
type manifest struct {
	Format  int               `json:"format"`
	Lineage []pebble.Ancestor `json:"lineage"` // without the base's own run
	Keys    map[string][]byte `json:"keys"`    // the node's secrets, by file name
	Files   []file            `json:"files"`
	Summary *Summary          `json:"summary,omitempty"`
	// CreatedMs is the board's store.Meta.CreatedAtMs. Releases up to 0.5.0 leave it out.
	CreatedMs int64 `json:"created_ms,omitempty"`
	// Covers says which changes the copy of a Periodic has. A restore does not need it. Release 0.6.0 leaves it out.
	Covers *coverage `json:"covers,omitempty"`

	tag string // the tag of the base object when this manifest was read or sent
}

// decode parses a manifest. It refuses file names that would make a restore write outside its directory.
func (m *manifest) decode(content []byte) error {
	if err := json.Unmarshal(content, m); err != nil {
		return err
	}
	names := slices.Collect(maps.Keys(m.Keys))
	for _, f := range m.Files {
		names = append(names, f.Name)
	}
	if slices.ContainsFunc(names, func(name string) bool { return !isPlainName(name) }) {
		return errors.New("it names a file outside the board's directory")
	}
	return nil
}

// file is one file of a checkpoint.
type file struct {
	Name   string `json:"name"`
	Size   int64  `json:"size"`             // bytes
	Object string `json:"object,omitempty"` // the name of the object with the content; "" for an empty file
	Tag    string `json:"tag,omitempty"`    // the object's tag when the object was last known to be whole
}

// damageError says that an object is missing, or does not have the content that was sent.
type damageError struct {
	name    string
	problem string // such as "is missing"
}

// Error implements error.
func (e *damageError) Error() string { return e.name + " " + e.problem }

func missing(name string) error { return &damageError{name, "is missing"} }

func isDamage(err error) bool {
	_, ok := errors.AsType[*damageError](err)
	return ok
}

// requestError says that the bucket has not carried out a request. It says nothing about the objects.
type requestError struct{ error }

// Unwrap returns the cause.
func (e requestError) Unwrap() error { return e.error }

func asRequestError(err error) error {
	if err == nil {
		return nil
	}
	return requestError{err}
}

// classifyDownloadError turns the error of a download into a *damageError or a requestError.
func classifyDownloadError(name string, err error) error {
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return missing(name)
	case errors.Is(err, bucket.ErrDamaged):
		return &damageError{name, fmt.Sprintf("cannot be read (%v)", err)}
	case err == io.EOF, err == io.ErrUnexpectedEOF:
		return &damageError{name, "is damaged: it ends early"}
	}
	return requestError{err}
}

func newSum(name string) hash.Hash {
	sum := xxhash.New()
	_, _ = sum.WriteString(name) // never fails
	return sum
}

// sumReader yields the bytes of a checksum. It computes them at the first Read, so it can follow the hashed content
// in an io.MultiReader.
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

// put stores content with its checksum, and returns the object's tag.
func put(ctx context.Context, b bucket.Bucket, name string, content io.Reader, size int64) (string, error) {
	sum := newSum(name)
	body := io.MultiReader(io.TeeReader(content, sum), &sumReader{sum: sum})
	return b.Put(ctx, name, body, size+sumBytes)
}

// get writes an object's content to w, and verifies the checksum.
// It fails with a *damageError, a requestError or an error from w.
func get(ctx context.Context, b bucket.Bucket, o object, w io.Writer) error {
	body, err := b.Get(ctx, o.name)
	if err != nil {
		return classifyDownloadError(o.name, err)
	}
	defer body.Close()
	sum := newSum(o.name)
	buffer := make([]byte, min(downloadBufferBytes, max(o.size, sumBytes)))
	for left := o.size - sumBytes; left > 0; left -= int64(len(buffer)) {
		part := buffer[:min(left, int64(len(buffer)))]
		if _, err := io.ReadFull(body, part); err != nil {
			return classifyDownloadError(o.name, err)
		}
		if _, err := io.MultiWriter(w, sum).Write(part); err != nil {
			return err
		}
	}
	if _, err := io.ReadFull(body, buffer[:sumBytes]); err != nil {
		return classifyDownloadError(o.name, err)
	}
	if !bytes.Equal(buffer[:sumBytes], sum.Sum(nil)) {
		return &damageError{o.name, "is damaged: the checksum is wrong"}
	}
	return nil
}

// isPlainName reports whether a file name stays inside its directory.
func isPlainName(name string) bool {
	return name != "" && name[0] != '.' && !strings.ContainsAny(name, `/\:`)
}
