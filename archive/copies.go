package archive

import (
	"context"
	"errors"
	"io"
	"os"
)

// Copy is a duplicate file that an import skips, because its rows are a prefix of those in the file Of.
type Copy struct{ Path, Of string }

// skipCopies drops files that were given twice, such as a file and its compressed copy. Otherwise their placements
// would be imported twice. It compares rows, so names and encodings do not matter.
func (im *importer) skipCopies(ctx context.Context) error {
	paths := im.config.Paths
	skipped := make([]bool, len(paths))
	byFirstRow := map[Row][]int{} // files by their first row
	for i, path := range paths {
		first, err := im.firstRow(path)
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
			isPrefix, hasPrefix, err := im.compare(ctx, path, paths[j])
			if err != nil {
				return err
			}
			if isPrefix {
				skipped[i] = true
				im.report.Copies = append(im.report.Copies, Copy{Path: path, Of: paths[j]})
				break
			}
			if hasPrefix {
				skipped[j] = true
				im.report.Copies = append(im.report.Copies, Copy{Path: paths[j], Of: path})
			}
		}
		byFirstRow[first] = append(byFirstRow[first], i)
	}
	for i, path := range paths {
		if !skipped[i] {
			im.paths = append(im.paths, path)
		}
	}
	return nil
}

// firstRow returns the first good row of a file, without its position; io.EOF if there is none.
func (im *importer) firstRow(path string) (Row, error) {
	r, err := OpenReader(path, 1, im.config.Layout)
	if err != nil {
		return Row{}, err
	}
	row, err := r.nextGood()
	return row, errors.Join(err, r.Close())
}

// compare reports whether the rows of path are a prefix of those of other (isPrefix), or the reverse (hasPrefix).
func (im *importer) compare(ctx context.Context, path, other string) (isPrefix, hasPrefix bool, err error) {
	info, err := os.Stat(path)
	if err != nil {
		return false, false, err
	}
	var readers [2]*Reader
	for i, p := range []string{path, other} {
		if readers[i], err = OpenReader(p, 1, im.config.Layout); err != nil {
			return false, false, err
		}
		defer readers[i].Close() // it was only read
	}
	for n := 0; ; n++ {
		if n%progressRows == 0 {
			im.progress(PhaseCompare, readers[0].ReadBytes(), info.Size())
			if err := ctx.Err(); err != nil {
				return false, false, err
			}
		}
		a, errA := readers[0].nextGood()
		b, errB := readers[1].nextGood()
		isPrefix, hasPrefix = errors.Is(errA, io.EOF), errors.Is(errB, io.EOF)
		switch {
		case isPrefix || hasPrefix:
			return isPrefix, hasPrefix, nil
		case errA != nil || errB != nil:
			return false, false, errors.Join(errA, errB)
		case a != b:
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
