//go:build unix

package main

import (
	"bytes"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func modeOf(t *testing.T, path string) fs.FileMode {
	t.Helper()
	info, err := os.Stat(path)
	if err != nil {
		t.Fatal(err)
	}
	return info.Mode().Perm()
}

// worldReadableFile makes a file that everybody can read, as a shell does for a redirected output.
func worldReadableFile(t *testing.T, path, content string) *os.File {
	t.Helper()
	writeText(t, path, content)
	if err := os.Chmod(path, 0o644); err != nil {
		t.Fatal(err)
	}
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_APPEND, 0)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = f.Close() })
	return f
}

// TestLinksAreSecretInFiles: whatever file the links of guests go to, other users of the machine cannot read it.
func TestLinksAreSecretInFiles(t *testing.T) {
	dir := t.TempDir()
	s := serveInviteOnly(t, filepath.Join(dir, "data"))
	s.mustCtl("invite", "create", "1")
	for name, c := range map[string]struct {
		args   []string // for ctl invite; FILE is replaced by the path, else the file is standard output
		secret bool
	}{
		"an existing file":     {[]string{"create", "1", "--force", "--csv", "FILE"}, true},
		"an existing page":     {[]string{"create", "1", "--force", "--html", "FILE"}, true},
		"a list in a file":     {[]string{"list", "--csv", "FILE"}, true},
		"the output":           {[]string{"create", "1"}, true},
		"the output as JSON":   {[]string{"create", "1", "-o", "json"}, true},
		"a list as JSON":       {[]string{"list", "-o", "json"}, true},
		"a list without links": {[]string{"list"}, false},
		"a refused file":       {[]string{"create", "1", "--csv", "FILE"}, false},
	} {
		path := filepath.Join(dir, strings.ReplaceAll(name, " ", "-"))
		out := worldReadableFile(t, path, "old and long enough to be seen behind what replaces it\n")
		args := append([]string{"ctl", "--admin", s.admin, "--data-dir", s.dir, "invite"}, c.args...)
		toFile := false
		for i := range args {
			if args[i] == "FILE" {
				args[i], toFile = path, true
			}
		}
		var errs bytes.Buffer
		if toFile {
			run(t.Context(), args, &bytes.Buffer{}, &errs)
		} else {
			run(t.Context(), args, out, &errs)
		}
		content := readText(t, path)
		if (modeOf(t, path) == 0o600) != c.secret || strings.Contains(content, "#invite=") != c.secret {
			t.Errorf("%s: mode %#o, %q", name, modeOf(t, path), content)
		}
		if strings.Contains(errs.String(), "other users could read") != c.secret || toFile && c.secret && strings.Contains(content, "old and long") {
			t.Errorf("%s: got stderr %q and content %q", name, errs.String(), content)
		}
	}
}
