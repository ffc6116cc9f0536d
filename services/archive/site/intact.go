package site

import (
	"archive/zip"
	"errors"
	"fmt"
	"io"
	"os"
	"sync"

	"github.com/placed-board/placed/internal/filewarn"
)

// errDamaged means that a ZIP file is cut short, or does not match its checksums.
var errDamaged = errors.New("the file is damaged")

// fileChecker finds damaged ZIP files. It reads a file at its first use, and again if its size or time has changed.
// It is safe for concurrent use.
type fileChecker struct {
	warnings *filewarn.Warnings

	mu     sync.Mutex // guards byRole
	byRole map[fileRole]*checkedFile
}

// checkedFile remembers the last intact file of one role. Its own lock keeps a long check from delaying other files.
type checkedFile struct {
	mu     sync.Mutex // guards intact, and is held during a check
	intact os.FileInfo
}

// fileRole says what a file is for. Each role has one current file.
type fileRole struct {
	event int
	step  step
}

// open opens the file of a job. It deletes a damaged file, and then returns an error that wraps errDamaged.
func (c *fileChecker) open(j job) (*os.File, error) {
	checked := c.ofRole(fileRole{event: j.edition.Number, step: j.step})
	checked.mu.Lock()
	defer checked.mu.Unlock()
	file, err := os.Open(j.path)
	if err != nil {
		return nil, err
	}
	if err := checked.check(file); err != nil {
		file.Close()
		_ = os.Remove(j.path) // otherwise the next build replaces it
		err = fmt.Errorf("%w: %w", errDamaged, err)
		c.warnings.NoteUnusable(j.path, err)
		return nil, err
	}
	return file, nil
}

func (c *fileChecker) ofRole(role fileRole) *checkedFile {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.byRole[role] == nil {
		c.byRole[role] = &checkedFile{}
	}
	return c.byRole[role]
}

func (c *checkedFile) check(file *os.File) error {
	info, err := file.Stat()
	if err != nil {
		return err
	}
	known := c.intact
	if known != nil && os.SameFile(known, info) && known.Size() == info.Size() && known.ModTime().Equal(info.ModTime()) {
		return nil
	}
	files, err := zip.NewReader(file, info.Size())
	if err != nil {
		return err
	}
	for _, f := range files.File {
		content, err := f.Open()
		if err != nil {
			return err
		}
		_, err = io.Copy(io.Discard, content) // compares the checksum
		content.Close()
		if err != nil {
			return err
		}
	}
	c.intact = info
	return nil
}
