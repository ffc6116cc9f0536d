package main

import (
	"archive/tar"
	"bytes"
	"path/filepath"
	"strings"
	"testing"
	"unicode"

	"github.com/placed-board/placed/test/kit/testjson"
)

// hasControlCharacters reports whether the text has characters that control a terminal.
func hasControlCharacters(text string) bool {
	return strings.ContainsFunc(text, func(r rune) bool { return unicode.IsControl(r) && r != '\n' && r != '\t' })
}

// TestControlCharactersInNotesAreEscaped checks the output for a board whose notes and messages contain escape sequences.
func TestControlCharactersInNotesAreEscaped(t *testing.T) {
	const evil = "\x1b]0;owned\x07\u009b2J"
	s := startServe(t, "--width", "100", "--height", "100")
	for _, args := range [][]string{
		{"settings", "set", "--announcement", evil},
		{"settings", "set", "--why", evil, "--frozen"},
		{"settings", "get"},
		{"settings", "history"},
		{"ban", "eve", "--unseen", "--why", evil},
		{"ban", "list"},
		{"clear", "0,0,5,5", "--why", evil, "--yes"},
		{"jobs"},
		{"status"},
		{"ban", "no" + evil + "body"},
		{"settings", "set", "--protect", evil},
	} {
		if r := s.ctl(args...); hasControlCharacters(r.stdout + r.stderr) {
			t.Errorf("%q prints %q, %q", args, r.stdout, r.stderr)
		}
	}
	if record := s.settings("get"); record.Announcement != evil {
		t.Errorf("got the announcement %q in JSON, want it unchanged", record.Announcement)
	}
	s.stop()
	if hasControlCharacters(s.stderr.String()) {
		t.Errorf("the log has control characters: %q", s.stderr.String())
	}
}

// TestControlCharactersInFilesAreEscaped: escape sequences in archives and histories do not reach the terminal.
func TestControlCharactersInFilesAreEscaped(t *testing.T) {
	const evil = "\x1b]0;owned\x07"
	dir := t.TempDir()
	manifest := testjson.Encode(t, map[string]any{"format": 99, "version": evil, "store": "pebble"})
	var archive bytes.Buffer
	w := tar.NewWriter(&archive)
	if err := w.WriteHeader(&tar.Header{Name: "manifest.json", Size: int64(len(manifest)), Mode: 0o600}); err != nil {
		t.Fatal(err)
	}
	_, _ = w.Write(manifest)
	_ = w.Close()
	history := "ts,user,x_coordinate,y_coordinate,color\n1,a" + evil + ",1,2,3\n1," + evil + ",x" + evil + ",2,3\n"
	for name, content := range map[string]string{"a.tar": archive.String(), "a" + evil + ".csv": history} {
		writeText(t, filepath.Join(dir, name), content)
	}
	for _, args := range [][]string{
		{"restore", filepath.Join(dir, "a.tar"), "--data-dir", filepath.Join(dir, "b")},
		{"import", filepath.Join(dir, "a"+evil+".csv"), "--data-dir", filepath.Join(dir, "c")},
		{"import", "--" + evil},
	} {
		r := runPlaced(t.Context(), args...)
		if hasControlCharacters(r.stdout+r.stderr) || !strings.Contains(r.stderr, "owned") {
			t.Errorf("%q prints %q, %q", args, r.stdout, r.stderr)
		}
	}
}
