package bucket

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
)

// landmark is a directory that a folder has seen. If its path now leads elsewhere, the folder is another one.
type landmark struct {
	path string
	info fs.FileInfo // nil if the file system gives the directory no stable number
}

// findLandmark returns the directory at path. If that is missing, it returns the nearest one above, on which a disk may
// be mounted later. It returns nil if it cannot tell.
func findLandmark(path string) *landmark {
	info, err := os.Stat(path)
	parent := filepath.Dir(path)
	if errors.Is(err, fs.ErrNotExist) && parent != path {
		return findLandmark(parent)
	}
	if err != nil || !info.IsDir() {
		return nil
	}
	// Comparing now also makes Windows read the directory's number, which it would otherwise do too late.
	again, err := os.Stat(path)
	if err != nil || !os.SameFile(info, again) {
		return &landmark{path: path}
	}
	return &landmark{path, info}
}

// moved reports whether the directory is gone, or another one has its path. A nil landmark never moves.
func (l *landmark) moved() bool {
	if l == nil {
		return false
	}
	info, err := os.Stat(l.path)
	if err != nil {
		return errors.Is(err, fs.ErrNotExist)
	}
	return l.info != nil && !os.SameFile(l.info, info)
}
