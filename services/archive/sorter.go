package archive

import (
	"bufio"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"

	"github.com/cespare/xxhash/v2"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/history"
)

// Limits of the sorter.
const (
	SortRowsMax    = 6_000_000  // placements held in memory, 24 bytes each; then they are sorted and go to a temporary file
	UsersMax       = 50_000_000 // users of a history; each takes about 100 bytes of memory
	mergeReadBytes = 1 << 20    // read ahead of each sorted run
)

// record is one placement, packed into 24 bytes for sorting.
type record [3]uint64

func newRecord(atMs int64, nonce uint64, at board.Point, colour board.Colour, user uint32) record {
	return record{uint64(atMs)<<16 | uint64(colour), nonce, uint64(at.X)<<48 | uint64(at.Y)<<32 | uint64(user)}
}

func (r *record) atMs() int64          { return int64(r[0] >> 16) }
func (r *record) colour() board.Colour { return board.Colour(r[0]) }
func (r *record) nonce() uint64        { return r[1] }
func (r *record) position() uint64     { return r[1] &^ history.ImportedArea }
func (r *record) at() board.Point {
	return board.Point{X: int(r[2] >> 48), Y: int(r[2] >> 32 & 0xffff)}
}
func (r *record) user() uint32 { return uint32(r[2]) }

// compare orders by time, then by position in the files, then by tile.
func (r *record) compare(o *record) int {
	if r.atMs() != o.atMs() {
		return cmp.Compare(r.atMs(), o.atMs())
	}
	return cmp.Or(cmp.Compare(r.position(), o.position()), cmp.Compare(r[2], o[2]))
}

const recordBytes = 24

// sorter is an external merge sort for records. It writes sorted runs to a temporary file, which bounds its memory.
type sorter struct {
	file   *os.File
	rows   []record
	runs   []run
	bytes  int64          // written to the file
	digest *xxhash.Digest // of all records, in input order
	count  int64
}

// run is a sorted part of the temporary file.
type run struct{ offset, bytes int64 }

// newSorter makes a sorter with a temporary file in dir ("" for the system's).
func newSorter(dir string) (*sorter, error) {
	file, err := os.CreateTemp(dir, "placed-import-*")
	if err != nil {
		return nil, fmt.Errorf("archive: temporary file: %w", err)
	}
	// Unlink the file, so that even a crash leaves nothing behind. Where open files cannot be removed, close does it.
	_ = os.Remove(file.Name())
	return &sorter{file: file, digest: xxhash.New()}, nil
}

func (s *sorter) close() error {
	err := s.file.Close()
	_ = os.Remove(s.file.Name())
	return err
}

// add takes one placement.
func (s *sorter) add(r record) error {
	if len(s.rows) == SortRowsMax {
		if err := s.spill(); err != nil {
			return err
		}
	}
	if len(s.rows) == cap(s.rows) { // grow by hand: doubling would end at up to twice the bound
		s.rows = slices.Grow(s.rows, min(max(len(s.rows), 1024), SortRowsMax-len(s.rows)))
	}
	s.rows = append(s.rows, r)
	s.count++
	return nil
}

// spill sorts what is in memory and appends it to the file.
func (s *sorter) spill() error {
	out := bufio.NewWriterSize(s.file, 1<<20)
	var b [recordBytes]byte
	for i := range s.rows {
		_, _ = s.digest.Write(s.rows[i].encode(&b))
	}
	slices.SortFunc(s.rows, func(a, b record) int { return a.compare(&b) })
	for i := range s.rows {
		if _, err := out.Write(s.rows[i].encode(&b)); err != nil {
			return fmt.Errorf("archive: sort: %w", err)
		}
	}
	if err := out.Flush(); err != nil {
		return fmt.Errorf("archive: sort: %w", err)
	}
	size := int64(len(s.rows)) * recordBytes
	s.runs = append(s.runs, run{s.bytes, size})
	s.bytes += size
	s.rows = s.rows[:0]
	return nil
}

func (r *record) encode(b *[recordBytes]byte) []byte {
	for i, word := range r {
		binary.LittleEndian.PutUint64(b[8*i:], word)
	}
	return b[:]
}

// finish frees the memory and returns the records in order.
func (s *sorter) finish() (*merge, error) {
	if err := s.spill(); err != nil {
		return nil, err
	}
	s.rows = nil
	m := &merge{}
	for _, r := range s.runs {
		in := &runReader{in: bufio.NewReaderSize(io.NewSectionReader(s.file, r.offset, r.bytes), mergeReadBytes)}
		if err := in.advance(); err != nil {
			return nil, err
		}
		m.runs = append(m.runs, in)
	}
	return m, nil
}

// merge merges sorted runs.
type merge struct{ runs []*runReader }

// next returns the next record, io.EOF at the end.
func (m *merge) next() (record, error) {
	var least *runReader
	for _, r := range m.runs {
		if !r.done && (least == nil || r.record.compare(&least.record) < 0) {
			least = r
		}
	}
	if least == nil {
		return record{}, io.EOF
	}
	out := least.record
	return out, least.advance()
}

// runReader reads a run and holds its current record.
type runReader struct {
	in     *bufio.Reader
	buffer [recordBytes]byte
	record record
	done   bool
}

func (r *runReader) advance() error {
	if _, err := io.ReadFull(r.in, r.buffer[:]); err != nil {
		if errors.Is(err, io.EOF) {
			r.done = true
			return nil
		}
		return fmt.Errorf("archive: sorted run: %w", err)
	}
	for i := range r.record {
		r.record[i] = binary.LittleEndian.Uint64(r.buffer[8*i:])
	}
	return nil
}
