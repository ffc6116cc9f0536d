// Package textfile reads text files as people save them: in UTF-8, UTF-16 or Windows-1252, with or without a byte order mark,
// and with the line ends of any system. Callers get UTF-8 without a mark, and lines that end in "\n". Begin with Reader.
package textfile

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// BytesMax is the size of the largest file that ReadFile accepts.
const BytesMax = 16 << 20

// Encoding names how a file was saved.
type Encoding string

// The encodings that a Reader understands.
const (
	UTF8        Encoding = "UTF-8"
	UTF16       Encoding = "UTF-16"
	Windows1252 Encoding = "Windows-1252"
)

// Errors of text that cannot be read. Their messages say what to do.
var (
	ErrNoText   = errors.New("this is not a text file: save a spreadsheet as CSV")
	ErrEncoding = errors.New("some letters are neither UTF-8 nor Windows-1252: save the file as UTF-8")
)

// Reader reads a stream of text of any length.
type Reader struct {
	source  *bufio.Reader
	text    io.Reader // nil before the first Read
	marked  Encoding  // the encoding detected from the first bytes, or ""
	decoder decoder
}

// NewReader returns a Reader of r. It reads nothing yet.
func NewReader(r io.Reader) *Reader { return &Reader{source: bufio.NewReader(r)} }

// Read implements io.Reader. An error that wraps ErrNoText or ErrEncoding names the line.
func (r *Reader) Read(p []byte) (int, error) {
	if r.text == nil {
		if err := r.open(); err != nil {
			return 0, err
		}
	}
	return r.text.Read(p)
}

// Encoding returns the encoding of the text read so far. Text that has only ASCII letters counts as UTF-8.
func (r *Reader) Encoding() Encoding {
	switch {
	case r.marked != "":
		return r.marked
	case r.decoder.windows1252:
		return Windows1252
	}
	return UTF8
}

// open chooses the encoding by the first bytes: a byte order mark, or the zero that UTF-16 has beside an ASCII letter.
func (r *Reader) open() error {
	head, err := r.source.Peek(2)
	if err != nil && !errors.Is(err, io.EOF) {
		return err
	}
	source := io.Reader(r.source)
	utf16 := func(order unicode.Endianness) {
		r.marked, r.decoder.utf8 = UTF16, true
		source = transform.NewReader(r.source, unicode.UTF16(order, unicode.UseBOM).NewDecoder())
	}
	switch {
	case len(head) < 2:
	case string(head) == "\xff\xfe", head[0] != 0 && head[1] == 0:
		utf16(unicode.LittleEndian)
	case string(head) == "\xfe\xff", head[0] == 0 && head[1] != 0:
		utf16(unicode.BigEndian)
	default:
		if mark, _ := r.source.Peek(3); string(mark) == "\xef\xbb\xbf" {
			r.marked, r.decoder.utf8 = UTF8, true
			_, _ = r.source.Discard(3) // they are in the buffer
		}
	}
	r.text = transform.NewReader(source, &r.decoder)
	return nil
}

// ReadFile returns the text of a file of at most BytesMax, and how it was saved. Errors name the file.
func ReadFile(path string) ([]byte, Encoding, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, "", err
	}
	defer file.Close()
	limited := &io.LimitedReader{R: file, N: BytesMax + 1}
	r := NewReader(limited)
	text, err := io.ReadAll(r)
	if limited.N == 0 { // count the file's bytes, because decoding can shorten the text
		err = fmt.Errorf("the file has more than %d MiB", BytesMax>>20)
	}
	if err != nil {
		return nil, "", fmt.Errorf("%s: %w", path, err)
	}
	return text, r.Encoding(), nil
}

// DecodeBOM decodes a key or password that a program on Windows has saved with a byte order mark. It returns other content as it is,
// because a secret may have any bytes.
func DecodeBOM(content []byte) ([]byte, error) {
	utf8 := bytes.HasPrefix(content, []byte("\xef\xbb\xbf"))
	utf16 := len(content) >= 4 && (string(content[:2]) == "\xff\xfe" && content[3] == 0 || string(content[:2]) == "\xfe\xff" && content[2] == 0)
	if !utf8 && !utf16 {
		return content, nil
	}
	return io.ReadAll(NewReader(bytes.NewReader(content)))
}

// ReadSecret returns the content of a file with a key, token or password, decoded by DecodeBOM.
func ReadSecret(path string) ([]byte, error) {
	content, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	if content, err = DecodeBOM(content); err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return content, nil
}
