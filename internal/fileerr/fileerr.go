// Package fileerr explains why the system refuses access to a file, and what an operator can do about it.
package fileerr

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
)

// Explain rewords an error that wraps a denied file operation. The new text names the user ID of this process, the
// owner of the file, and the remedy. The result wraps err. Other errors, and nil, are returned as they are.
func Explain(err error) error {
	denied, ok := errors.AsType[*fs.PathError](err)
	if !ok || !errors.Is(denied, fs.ErrPermission) {
		return err
	}
	return explained{err, strings.Replace(err.Error(), denied.Error(), deniedText(denied.Path), 1)}
}

// explained is an error with a new text.
type explained struct {
	cause error
	text  string
}

func (e explained) Error() string { return e.text }
func (e explained) Unwrap() error { return e.cause }

// deniedText says why this process may not use path.
func deniedText(path string) string {
	obstacle, info := nearestVisible(path)
	if strings.HasPrefix(filepath.Base(path), ".") { // our temporary file, whose name the user does not know
		path = obstacle
	}
	denial := "no permission for " + path
	owner, known := ownerOf(info)
	if !known {
		return denial + ". Give this user access to it, or choose another path"
	}
	user := os.Geteuid()
	if owner == user {
		return fmt.Sprintf("%s: placed runs as user ID %d, who owns %s. Check its mode (%#o), and rules such as SELinux's",
			denial, user, obstacle, info.Mode().Perm())
	}
	return fmt.Sprintf("%s: placed runs as user ID %d, but %s belongs to user ID %d. "+
		"Run placed as the owner, or give user ID %[2]d access with chown or chmod", denial, user, obstacle, owner)
}

// nearestVisible returns the absolute form of path. If the file is missing, or lies in a folder that this process may
// not enter, it returns the nearest folder above that it can see. info is nil if there is none.
func nearestVisible(path string) (visible string, info fs.FileInfo) {
	if absolute, err := filepath.Abs(path); err == nil {
		path = absolute
	}
	for {
		info, err := os.Stat(path)
		parent := filepath.Dir(path)
		if err == nil || parent == path {
			return path, info
		}
		path = parent
	}
}
