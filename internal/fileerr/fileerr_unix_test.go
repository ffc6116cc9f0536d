//go:build unix

package fileerr

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
)

// foreignFolder returns a folder of another user, and that user's ID.
func foreignFolder(t *testing.T) (dir string, owner int) {
	t.Helper()
	if os.Geteuid() != 0 {
		return "/usr", 0
	}
	dir, owner = t.TempDir(), 61234
	if err := os.Chown(dir, owner, owner); err != nil {
		t.Fatal(err)
	}
	return dir, owner
}

// TestExplain: an operator learns which user needs access to which folder. In a container, they cannot guess the user.
func TestExplain(t *testing.T) {
	foreign, owner := foreignFolder(t)
	own := t.TempDir()
	if err := os.Chmod(own, 0o500); err != nil {
		t.Fatal(err)
	}
	t.Chdir(own)
	words := strings.NewReplacer("FOREIGN", foreign, "OWNER", fmt.Sprint(owner), "OWN", own, "USER", fmt.Sprint(os.Geteuid()))
	const (
		ofAnother = ": placed runs as user ID USER, but FOREIGN belongs to user ID OWNER. " +
			"Run placed as the owner, or give user ID USER access with chown or chmod"
		ofThisUser = ": placed runs as user ID USER, who owns OWN. Check its mode (0500), and rules such as SELinux's"
	)
	for path, want := range map[string]string{
		"FOREIGN":             "FOREIGN" + ofAnother,
		"FOREIGN/new/file":    "FOREIGN/new/file" + ofAnother,
		"FOREIGN/.secret-123": "FOREIGN" + ofAnother,
		"file":                "file" + ofThisUser,
		"./.placed-backup-1":  "OWN" + ofThisUser,
	} {
		cause := fmt.Errorf("save: %w", &fs.PathError{Op: "open", Path: words.Replace(path), Err: syscall.EACCES})
		want = "save: no permission for " + words.Replace(want)
		got := Explain(cause)
		if got.Error() != want || !errors.Is(got, cause) {
			t.Errorf("%s: got %q, want %q around its cause", path, got, want)
		}
		if twice := Explain(got); twice.Error() != want {
			t.Errorf("%s: explained twice, it is %q", path, twice)
		}
	}
}

// TestExplainKeepsOtherErrors: advice about owners would mislead if a file is missing, or a port is refused.
func TestExplainKeepsOtherErrors(t *testing.T) {
	_, missing := os.Open(filepath.Join(t.TempDir(), "missing"))
	for _, err := range []error{nil, missing, os.NewSyscallError("bind", syscall.EACCES)} {
		if got := Explain(err); got != err {
			t.Errorf("%v became %v", err, got)
		}
	}
}
