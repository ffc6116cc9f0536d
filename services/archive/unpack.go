package archive

import (
	"bufio"
	"bytes"
	"compress/bzip2"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"iter"
	"strings"

	"github.com/klauspost/compress/gzip"
	"github.com/klauspost/compress/zstd"
	"github.com/ulikunitz/xz"

	"github.com/placed-board/placed/internal/textfile"
)

// Limits of compressed files. A small file must not fill the disk or the memory.
const (
	FileBytesMax   = 64 << 30 // of a file, unpacked
	UnpackRatioMax = 200      // maximum compression ratio, once UnpackFreeBytes is exceeded
	// UnpackFreeBytes is the decompressed size up to which any ratio is allowed.
	UnpackFreeBytes = 16 << 20
	windowMax       = 128 << 20 // bytes of memory for zstd and xz; the zstd command has the same limit
)

// Errors that make a compressed file unreadable.
var (
	ErrTruncated = errors.New("the compressed data ends too early: the file is cut short")
	ErrBomb      = errors.New("the file unpacks to far more than its size allows")

	errDamaged = errors.New("the compressed data is damaged: download or copy the file again")
)

const xzMagic = "\xfd7zXZ\x00"

// content returns the text of the history with that index in the file.
func (r *Reader) content(index int) (*bufio.Reader, error) {
	content, members, err := r.unpack()
	if err != nil || members == nil {
		return content, err
	}
	history, err := openMember(members, index)
	if err != nil {
		return nil, err
	}
	r.unpackers = append(r.unpackers, history)
	return bufio.NewReaderSize(&unpackLimit{r: history, input: &r.input}, readBytes), nil
}

// unpack returns the members of a zip or tar file, or else the content of the file. It undoes any compression.
func (r *Reader) unpack() (*bufio.Reader, iter.Seq2[member, error], error) {
	in := bufio.NewReaderSize(&r.input, readBytes)
	magic, err := in.Peek(len(xzMagic))
	switch {
	case len(magic) == 0 && errors.Is(err, io.EOF):
		return nil, nil, ErrEmpty
	case len(magic) == 0:
		return nil, nil, err
	case bytes.HasPrefix(magic, []byte("PK\x03\x04")):
		members, err := r.zipMembers()
		return nil, members, err
	}
	limit, err := r.decompress(string(magic), in)
	if err != nil {
		return nil, nil, unpackError(err)
	}
	content := bufio.NewReaderSize(limit, readBytes)
	if isTar(content) {
		return nil, tarMembers(content), nil
	}
	return content, nil, nil
}

// decompress undoes gzip, zstd, bzip2 or xz. Any other file is returned as it is.
func (r *Reader) decompress(magic string, in *bufio.Reader) (_ *unpackLimit, err error) {
	limit := &unpackLimit{r: in, input: &r.input}
	switch {
	case strings.HasPrefix(magic, "\x1f\x8b"):
		limit.r, err = gzip.NewReader(in)
	case strings.HasPrefix(magic, "\x28\xb5\x2f\xfd"):
		decoder, err := zstd.NewReader(in, zstd.WithDecoderMaxWindow(windowMax), zstd.WithDecoderConcurrency(1))
		if err != nil {
			return nil, err
		}
		limit.r = decoder
		r.unpackers = append(r.unpackers, decoder.IOReadCloser())
	case strings.HasPrefix(magic, "BZh"):
		limit.r = bzip2.NewReader(in)
	case magic == xzMagic:
		limit.r, err = xz.ReaderConfig{DictCap: windowMax}.NewReader(bufio.NewReader(&xzInput{r: in}))
	default:
		limit.input = nil
	}
	return limit, err
}

// xzInput fails at the end of an xz file that lacks its footer. The decoder takes a cut between blocks for the end.
type xzInput struct {
	r    io.Reader
	last [2]byte // the last bytes read, without zeros, which may pad the file
}

// Read implements io.Reader.
func (x *xzInput) Read(b []byte) (int, error) {
	n, err := x.r.Read(b)
	data := bytes.TrimRight(b[:n], "\x00")
	for _, c := range data[max(len(data)-2, 0):] {
		x.last = [2]byte{x.last[1], c}
	}
	if errors.Is(err, io.EOF) && string(x.last[:]) != "YZ" {
		return n, io.ErrUnexpectedEOF
	}
	return n, err
}

var errSpreadsheet = errors.New("this is a spreadsheet: save it as CSV")

// unsupportedFiles lists the magic bytes of file types that placed cannot read.
var unsupportedFiles = []struct {
	magic string
	err   error
}{
	{"7z\xbc\xaf\x27\x1c", errors.New("placed does not read 7z files: unpack it first")},
	{"Rar!", errors.New("placed does not read rar files: unpack it first")},
	{"\x04\x22\x4d\x18", errors.New("placed does not read lz4 files: unpack it first, with unlz4")},
	{"PAR1", errors.New("placed does not read Parquet files: save it as CSV")},
	{"\xd0\xcf\x11\xe0", errSpreadsheet}, // of Excel before 2007
}

// unsupported returns an error with advice for such a file, or nil for text.
func unsupported(head []byte) error {
	for _, f := range unsupportedFiles {
		if bytes.HasPrefix(head, []byte(f.magic)) {
			return f.err
		}
	}
	if bytes.IndexByte(head, 0) >= 0 {
		return textfile.ErrEncoding
	}
	return nil
}

// unpackError maps a decompressor's error to ErrTruncated or errDamaged. It leaves io.EOF, file errors and
// its own results unchanged.
func unpackError(err error) error {
	if _, disk := errors.AsType[*fs.PathError](err); disk || errors.Is(err, io.EOF) {
		return err
	}
	if errors.Is(err, ErrTruncated) || errors.Is(err, ErrBomb) || errors.Is(err, errDamaged) {
		return err
	}
	if errors.Is(err, io.ErrUnexpectedEOF) {
		return ErrTruncated
	}
	return fmt.Errorf("%w (%w)", errDamaged, err)
}

// countingReader counts what was read.
type countingReader struct {
	r        io.Reader
	n        int64
	progress func(n int64) error // called before each Read, which then fails with its error. It may be nil
}

// Read implements io.Reader.
func (c *countingReader) Read(b []byte) (int, error) {
	if c.progress != nil {
		if err := c.progress(c.n); err != nil {
			return 0, err
		}
	}
	n, err := c.r.Read(b)
	c.n += int64(n)
	return n, err
}

// ReadAt implements io.ReaderAt for files.
func (c *countingReader) ReadAt(b []byte, offset int64) (int, error) {
	n, err := c.r.(io.ReaderAt).ReadAt(b, offset)
	c.n += int64(n)
	return n, err
}

// unpackLimit fails when a file exceeds the limits on decompressed size. It repeats its first error.
type unpackLimit struct {
	r     io.Reader
	input *countingReader // nil: the file is not compressed
	n     int64
	err   error
}

// Read implements io.Reader.
func (l *unpackLimit) Read(b []byte) (int, error) {
	if l.err != nil {
		return 0, l.err
	}
	n, err := l.r.Read(b)
	l.n += int64(n)
	switch {
	case l.n > FileBytesMax:
		n, err = 0, fmt.Errorf("%w: more than %d GiB", ErrBomb, FileBytesMax>>30)
	case l.input != nil && l.n > UnpackFreeBytes && l.n > UnpackRatioMax*l.input.n:
		n, err = 0, fmt.Errorf("%w: %d bytes out of %d, more than %d times as many", ErrBomb, l.n, l.input.n, UnpackRatioMax)
	case l.input != nil && err != nil:
		err = unpackError(err)
	}
	l.err = err
	return n, err
}
