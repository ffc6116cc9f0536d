package safefile

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"testing"

	"github.com/placed-board/placed/test/kit/testfile"
)

// These tests cannot see syncs. TestSavedFilesAreDurable in cmd/placed checks those with strace.

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// createWith returns an uncommitted file with the given content.
func createWith(t *testing.T, content string, options Options) *File {
	t.Helper()
	file, err := Create(options)
	must(t, err)
	t.Cleanup(file.Discard)
	_, err = file.WriteString(content)
	must(t, err)
	return file
}

// wantOnly checks the content of a file, and that its folder has no other file.
func wantOnly(t *testing.T, path, want string) {
	t.Helper()
	entries, err := os.ReadDir(filepath.Dir(path))
	must(t, err)
	if got := testfile.Text(t, path); got != want || len(entries) != 1 {
		t.Errorf("got %q and the files %v, want %q and one file", got, entries, want)
	}
}

// TestReplace: the new file is complete, and other users cannot read a secret in it.
func TestReplace(t *testing.T) {
	for _, options := range []Options{{Temp: ".*"}, {Temp: ".new"}, {Temp: ".new", ReuseTemp: true, Disposable: true}} {
		path := testfile.Temp(t, "file", "the old content")
		options.Temp = path + options.Temp
		must(t, Replace(path, []byte("new"), options))
		wantOnly(t, path, "new")
		info, err := os.Stat(path)
		must(t, err)
		if runtime.GOOS != "windows" && info.Mode().Perm() != 0o600 {
			t.Errorf("%+v: the mode is %v, want 0600", options, info.Mode())
		}
	}
}

// TestFailedSyncKeepsTheOldFile: content that may not be on the disk never replaces a good file.
func TestFailedSyncKeepsTheOldFile(t *testing.T) {
	path := testfile.Temp(t, "file", "old")
	file := createWith(t, "new", Options{Temp: path + ".*"})
	must(t, file.File.Close()) // so the sync fails
	if file.Close() == nil || file.Commit(path) == nil {
		t.Error("Close and Commit must both fail")
	}
	file.Discard()
	wantOnly(t, path, "old")
}

// TestReuseTemp: two writers never share a temporary file by accident, and a leftover need not block the next write.
func TestReuseTemp(t *testing.T) {
	path := filepath.Join(t.TempDir(), "file")
	temp := testfile.Write(t, path+".new", "a leftover")
	if err := Replace(path, nil, Options{Temp: temp}); !errors.Is(err, fs.ErrExist) {
		t.Errorf("got %v, want fs.ErrExist", err)
	}
	wantOnly(t, temp, "a leftover")
	must(t, Replace(path, []byte("new"), Options{Temp: temp, ReuseTemp: true}))
	wantOnly(t, path, "new")
}

// TestDiscardAfterCommit: a deferred Discard does not remove the temporary file of the next writer.
func TestDiscardAfterCommit(t *testing.T) {
	path := filepath.Join(t.TempDir(), "file")
	first := createWith(t, "first", Options{Temp: path + ".new"})
	must(t, first.Commit(path))
	second := createWith(t, "second", Options{Temp: path + ".new"})
	first.Discard()
	must(t, second.Commit(path))
	wantOnly(t, path, "second")
}

// TestCommitIfMissing: a second process does not replace the secret that the first process already uses.
func TestCommitIfMissing(t *testing.T) {
	path := filepath.Join(t.TempDir(), "file")
	for _, content := range []string{"first", "second"} {
		must(t, createWith(t, content, Options{Temp: path + ".*"}).CommitIfMissing(path))
		wantOnly(t, path, "first")
	}
}

// TestWriteInPlace: users may name a device for the output, although it cannot be synced.
func TestWriteInPlace(t *testing.T) {
	must(t, WriteInPlace(os.DevNull, []byte("new"), 0o600))
	path := testfile.Temp(t, "file", "the old content")
	must(t, WriteInPlace(path, []byte("new"), 0o600))
	wantOnly(t, path, "new")
}

func TestFolderThatCannotBeSynced(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("needs /proc, which answers EINVAL like some shares")
	}
	must(t, SyncDir("/proc"))
}
