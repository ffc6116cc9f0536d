// Package testfile reads and writes files for tests. Each function stops the test if it fails.
package testfile

import (
	"os"
	"path/filepath"
	"testing"
)

// Read returns the content of a file.
func Read(t testing.TB, path string) []byte {
	t.Helper()
	content, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return content
}

// Text is Read for text.
func Text(t testing.TB, path string) string {
	t.Helper()
	return string(Read(t, path))
}

// Write writes a private file and returns its path.
func Write[C string | []byte](t testing.TB, path string, content C) string {
	t.Helper()
	if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// Temp is Write in a new temporary directory.
func Temp[C string | []byte](t testing.TB, name string, content C) string {
	t.Helper()
	return Write(t, filepath.Join(t.TempDir(), name), content)
}

// Replace is Write in one step, so that no reader sees a part of the content.
func Replace[C string | []byte](t testing.TB, path string, content C) {
	t.Helper()
	if err := os.Rename(Write(t, path+".new", content), path); err != nil {
		t.Fatal(err)
	}
}
