package archive

import (
	"bufio"
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"iter"
	"os"
	"strings"
	"unicode/utf8"

	"github.com/placed-board/placed/internal/textfile"
)

// Limits of the rows of history files.
const (
	LineBytesMax = 1024      // of a row
	AreaTilesMax = 1_000_000 // of a rectangle or circle
	readBytes    = 256 << 10 // size of the buffers on both sides of a decompressor
)

// Errors that make a whole file unreadable.
var (
	ErrHeader = errors.New("unknown column names")
	ErrEmpty  = errors.New("the file is empty")
)

// Reader reads one history row by row. It accepts the encodings of package textfile, and the compressed files that unpack knows.
type Reader struct {
	path      string
	file      *os.File // nil for a stream
	input     countingReader
	unpackers []io.Closer
	lines     *bufio.Reader
	lineEnd   byte // '\n', or the '\r' of old Macs
	parser    *parser
	header    header
	clock     logClock // of a Pxls log
	number    int
	line      int64
	fields    [columnsMax + 1]string
}

// OpenReader opens a file and detects its format from its column names, or from its first row. number identifies the file in the positions of
// its rows. A nil layout means that of the shape. Of a zip or tar file, it reads the first history.
func OpenReader(path string, number int, layout *Layout) (*Reader, error) {
	return source{path: path, name: path}.open(number, layout)
}

// open is OpenReader for any history in a file.
func (s source) open(number int, layout *Layout) (*Reader, error) {
	file, _, err := openFile(s.path)
	if err != nil {
		return nil, err
	}
	r := &Reader{path: s.name, file: file, input: countingReader{r: file}, number: number}
	if err := r.open(s.member, layout); err != nil {
		return nil, errors.Join(fmt.Errorf("archive: %s: %w", s.name, err), r.Close())
	}
	return r, nil
}

// openFile opens a regular file, and returns its size.
func openFile(path string) (*os.File, int64, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, 0, fmt.Errorf("archive: %w", err)
	}
	info, err := file.Stat()
	switch {
	case err != nil:
	case info.IsDir():
		err = errors.New("is a directory")
	case !info.Mode().IsRegular(): // an import reads a file more than once; the second time a pipe would lack its first rows
		err = errors.New("is a pipe or device: save its content as a file first")
	}
	if err != nil {
		return nil, 0, errors.Join(fmt.Errorf("archive: %s: %w", path, err), file.Close())
	}
	return file, info.Size(), nil
}

// NewReader reads a stream as OpenReader reads a file. The name appears in errors.
func NewReader(name string, in io.Reader, number int, layout *Layout) (*Reader, error) {
	r := &Reader{path: name, number: number}
	r.input.r = in
	if err := r.open(0, layout); err != nil {
		return nil, errors.Join(fmt.Errorf("archive: %s: %w", name, err), r.Close())
	}
	return r, nil
}

func (r *Reader) open(member int, layout *Layout) error {
	content, err := r.content(member)
	if err != nil {
		return err
	}
	r.lines = bufio.NewReaderSize(textfile.NewReader(content), readBytes)
	r.clock.back.Path = r.path
	head, err := r.lines.Peek(headBytes)
	if len(head) == 0 {
		if errors.Is(err, io.EOF) {
			return ErrEmpty
		}
		return err
	}
	r.lineEnd = '\n'
	if !bytes.Contains(head, []byte("\n")) {
		r.lineEnd = '\r'
	}
	header, err := detectHeader(strings.ReplaceAll(string(head), string(r.lineEnd), "\n"))
	if err != nil {
		return cmp.Or(unsupported(head), err)
	}
	for range header.lines {
		if _, err := r.nextLine(); err != nil && !errors.Is(err, errLineTooLong) {
			return err
		}
	}
	if layout == nil {
		own := header.columns.shape.Layout()
		layout = &own
	}
	r.header, r.parser = header, newParser(header.columns, *layout)
	return nil
}

// Shape returns the file's shape.
func (r *Reader) Shape() Shape { return r.header.columns.shape }

// ReadBytes returns how many bytes of the file have been read, before decompression.
func (r *Reader) ReadBytes() int64 { return r.input.n }

// Close closes the file. It does not close a stream passed to NewReader.
func (r *Reader) Close() error {
	var err error
	for _, unpacker := range r.unpackers {
		err = errors.Join(err, unpacker.Close())
	}
	if r.file != nil {
		err = errors.Join(err, r.file.Close())
	}
	return err
}

// Next reads the next row, or returns io.EOF. Reading can continue after a *RowError, but not after other errors.
func (r *Reader) Next(row *Row) error {
	var fields []string
	for len(fields) == 0 { // empty lines do not count
		line, err := r.nextLine()
		if errors.Is(err, io.EOF) {
			return io.EOF
		}
		if err != nil && !errors.Is(err, errLineTooLong) {
			return fmt.Errorf("archive: %s: after line %d: %w", r.path, r.line, err)
		}
		if !utf8.Valid(line) { // skipping such rows would lose everybody whose name has an accent
			return fmt.Errorf("archive: %s:%d: %w", r.path, r.line, textfile.ErrEncoding)
		}
		if err == nil {
			fields, err = splitRow(string(line), r.header.separator, r.fields[:0])
		}
		if err != nil {
			return &RowError{File: r.path, Line: r.line, Err: err}
		}
	}
	if err := r.parser.row(fields, row); err != nil {
		bad := &RowError{File: r.path, Line: r.line, Err: err}
		if errors.Is(err, ErrAmbiguous) {
			return fmt.Errorf("archive: %s", bad) // not wrapped, so that it is fatal: later rows have the same date format
		}
		return bad
	}
	if r.Shape() == ShapePxls {
		atMs, err := r.clock.next(row.AtMs, r.line)
		if err != nil {
			return fmt.Errorf("archive: %s:%d: %w", r.path, r.line, err)
		}
		row.AtMs = atMs
	}
	row.Position = uint64(r.number)<<positionLineBits | uint64(r.line)
	return nil
}

var errLineTooLong = fmt.Errorf("longer than %d bytes", LineBytesMax)

// nextLine returns the next line without its line ending, valid until the next call. A line that is too long is skipped
// with errLineTooLong.
func (r *Reader) nextLine() ([]byte, error) {
	line, err := r.lines.ReadSlice(r.lineEnd)
	if err != nil && (!errors.Is(err, io.EOF) || len(line) == 0) && !errors.Is(err, bufio.ErrBufferFull) {
		return nil, err
	}
	r.line++
	long := len(line) > LineBytesMax+2
	for errors.Is(err, bufio.ErrBufferFull) {
		_, err = r.lines.ReadSlice(r.lineEnd)
		if err != nil && !errors.Is(err, bufio.ErrBufferFull) && !errors.Is(err, io.EOF) {
			return nil, err
		}
	}
	if long {
		return nil, errLineTooLong
	}
	return bytes.TrimRight(line, "\r\n"), nil // scripts on Windows end lines in "\r\r\n"
}

// splitRow splits a line into fields; none if all are empty. A field in quotes may hold separators and doubled quotes.
func splitRow(line string, separator byte, fields []string) ([]string, error) {
	if (line == "" || line[0] == separator || line[0] == ' ') && strings.Trim(line, string(separator)+" ") == "" {
		return nil, nil
	}
	for {
		if len(fields) > columnsMax {
			return fields, nil // too many, whatever follows
		}
		if strings.HasPrefix(line, " ") {
			line = strings.TrimLeft(line, " ")
		}
		if !strings.HasPrefix(line, `"`) {
			end := strings.IndexByte(line, separator)
			field := line
			if end >= 0 {
				field = line[:end]
			}
			if strings.IndexByte(field, '"') >= 0 {
				return nil, errors.New("a quote in a field that does not begin with one")
			}
			if fields = append(fields, field); end < 0 {
				return fields, nil
			}
			line = line[end+1:]
			continue
		}
		field, rest, err := cutQuoted(line[1:], separator)
		if err != nil {
			return nil, err
		}
		fields = append(fields, field)
		if rest == "" {
			return fields, nil
		}
		line = rest[1:]
	}
}

// cutQuoted returns the field up to its closing quote, and what follows: nothing, or a separator and more.
func cutQuoted(text string, separator byte) (field, rest string, err error) {
	for from := 0; ; {
		i := strings.IndexByte(text[from:], '"')
		if i < 0 {
			return "", "", errors.New("a quote is not closed on its line")
		}
		end := from + i
		switch after := text[end+1:]; {
		case strings.HasPrefix(after, `"`):
			from = end + 2
		case after == "" || after[0] == separator:
			return strings.ReplaceAll(text[:end], `""`, `"`), after, nil
		default:
			return "", "", errors.New("a closed quote is followed by more than a separator")
		}
	}
}

// Rows yields the rows of files in their order. It continues after a *RowError and stops after any other error. A nil
// layout means that of each file's shape.
func Rows(paths []string, layout *Layout) iter.Seq2[Row, error] {
	return func(yield func(Row, error) bool) {
		sources, err := sourcesOf(paths, func(_, _ int64) error { return nil })
		if err != nil {
			yield(Row{}, err)
			return
		}
		for i, s := range sources {
			r, err := s.open(i+1, layout)
			if err != nil {
				yield(Row{}, err)
				return
			}
			for {
				var row Row
				err := r.Next(&row)
				_, bad := errors.AsType[*RowError](err)
				if errors.Is(err, io.EOF) {
					break
				}
				if !yield(row, err) || err != nil && !bad {
					r.Close()
					return
				}
			}
			if err := r.Close(); err != nil {
				yield(Row{}, fmt.Errorf("archive: %w", err))
				return
			}
		}
	}
}
