package archive

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
)

// Copy is a duplicate file that an import skips, because its rows are a prefix of those in the file Of.
type Copy struct{ Path, Of string }

// skipCopies drops files that were given twice, such as a file and its compressed copy, or a log of Pxls and its public
// copy. Otherwise their placements would be imported twice. It compares rows, so names and encodings do not matter.
func (im *importer) skipCopies(ctx context.Context) error {
	sources := im.sources
	skipped := make([]bool, len(sources))
	byFirstRow := map[Row][]int{} // files by their first row
	for i, s := range sources {
		first, err := im.firstRow(s)
		if errors.Is(err, io.EOF) {
			continue
		}
		if err != nil {
			return err
		}
		for _, j := range byFirstRow[first] {
			if skipped[j] {
				continue
			}
			isCopy, hasCopy, err := im.compare(ctx, s, sources[j])
			if err != nil {
				return err
			}
			if isCopy {
				skipped[i] = true
				im.report.Copies = append(im.report.Copies, Copy{Path: s.name, Of: sources[j].name})
				break
			}
			if hasCopy {
				skipped[j] = true
				im.report.Copies = append(im.report.Copies, Copy{Path: sources[j].name, Of: s.name})
			}
		}
		byFirstRow[first] = append(byFirstRow[first], i)
	}
	im.sources = nil
	for i, s := range sources {
		if !skipped[i] {
			im.sources = append(im.sources, s)
		}
	}
	return nil
}

// firstRow returns the first good row of a file, without its position; io.EOF if there is none. The row of a Pxls
// log also lacks its user.
func (im *importer) firstRow(s source) (Row, error) {
	r, err := s.open(1, im.config.Layout)
	if err != nil {
		return Row{}, err
	}
	row, err := r.nextGood()
	if r.Shape() == ShapePxls {
		row = withoutUser(row)
	}
	return row, errors.Join(err, r.Close())
}

// withoutUser returns a row as the public copy of a Pxls log has it.
func withoutUser(row Row) Row {
	row.User, row.Unranked = pxlsHidden, true
	return row
}

// compare reports whether the rows of s are a prefix of those of other (isCopy), or the reverse (hasCopy). Of a log
// and its public copy with the same number of rows, the one without names is the copy. Logs that begin alike and then
// differ are an error.
func (im *importer) compare(ctx context.Context, s, other source) (isCopy, hasCopy bool, err error) {
	info, err := os.Stat(s.path)
	if err != nil {
		return false, false, err
	}
	var readers [2]*Reader
	for i, each := range []source{s, other} {
		if readers[i], err = each.open(1, im.config.Layout); err != nil {
			return false, false, err
		}
		defer readers[i].Close() // it was only read
	}
	hasMoreNames := false
	for n := 0; ; n++ {
		if n%progressRows == 0 {
			im.progress(PhaseCompare, readers[0].ReadBytes(), info.Size())
			if err := ctx.Err(); err != nil {
				return false, false, err
			}
		}
		a, errA := readers[0].nextGood()
		b, errB := readers[1].nextGood()
		endA, endB := errors.Is(errA, io.EOF), errors.Is(errB, io.EOF)
		switch {
		case endA && endB:
			return !hasMoreNames, hasMoreNames, nil
		case endA || endB:
			return endA, endB, nil
		case errA != nil || errB != nil:
			return false, false, errors.Join(errA, errB)
		case a == b, a == withoutUser(b):
		case b == withoutUser(a):
			hasMoreNames = true
		case n > 1 && readers[0].Shape() == ShapePxls: // two logs do not share rows to the millisecond by chance
			return false, false, fmt.Errorf("%s:%d differs from %s:%d, but the rows above are the same: "+
				"import only one of these copies of a log", s.name, readers[0].line, other.name, readers[1].line)
		default:
			return false, false, nil
		}
	}
}

// nextGood returns the next row that can be used, without its position.
func (r *Reader) nextGood() (Row, error) {
	for {
		var row Row
		err := r.Next(&row)
		if _, bad := errors.AsType[*RowError](err); bad {
			continue
		}
		row.Position = 0
		return row, err
	}
}
