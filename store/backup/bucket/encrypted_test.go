package bucket

import (
	"bytes"
	"context"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"testing/iotest"
)

// flaky is a Bucket whose downloads fail after some bytes, and that can refuse uploads.
type flaky struct {
	Bucket
	prefix   string // of the objects whose downloads fail
	after    int64
	failure  error // nil for none
	readOnly bool
}

func (f *flaky) Get(ctx context.Context, name string) (io.ReadCloser, error) {
	body, err := f.Bucket.Get(ctx, name)
	if err != nil || f.failure == nil || !strings.HasPrefix(name, f.prefix) {
		return body, err
	}
	return struct {
		io.Reader
		io.Closer
	}{io.MultiReader(io.LimitReader(body, f.after), iotest.ErrReader(f.failure)), body}, nil
}

func (f *flaky) Put(ctx context.Context, name string, r io.Reader, size int64) (string, error) {
	if f.readOnly {
		return "", errors.New("uploads are refused")
	}
	return f.Bucket.Put(ctx, name, r, size)
}

func openFlaky(t *testing.T, dir, passphrase string) (Bucket, *flaky) {
	b := open(t, dir, passphrase).(*encrypted)
	f := &flaky{Bucket: b.Bucket}
	b.Bucket, b.keys.plain = f, f
	return b, f
}

func keyFile(t *testing.T, dir string) string {
	t.Helper()
	paths, _ := filepath.Glob(filepath.Join(dir, keyDir, "*"))
	if len(paths) != 1 {
		t.Fatalf("got the keys %q, want one", paths)
	}
	return paths[0]
}

// A restore gives up on a damaged object, and waits for one that has not arrived.
func TestOnlyWhatArrivesCanBeDamaged(t *testing.T) {
	dir := t.TempDir()
	b, connection := openFlaky(t, dir, "secret")
	must(t, put(t, b, "object", strings.Repeat("x", chunkBytes+100)))
	path := filepath.Join(dir, "object")
	whole, err := os.ReadFile(path)
	must(t, err)
	const secondChunk = headerBytes + chunkBytes + tagBytes
	places := []int{0, 5, 30, 100, headerBytes - 8, headerBytes, 999, secondChunk, len(whole) - 1}
	for _, at := range append(places, len(whole)) {
		connection.after, connection.failure = int64(at), syscall.EIO
		_, err := get(t, b, "object")
		wantError(t, err, syscall.EIO.Error())
	}
	connection.failure = nil
	for _, at := range places {
		flipped := bytes.Clone(whole)
		flipped[at] ^= 1
		for _, content := range [][]byte{whole[:at], flipped} {
			must(t, os.WriteFile(path, content, 0o600))
			_, err := get(t, b, "object")
			wantKind(t, err, ErrDamaged, "cannot decrypt object")
		}
	}
}

// A key that does not arrive says nothing about its objects, even if another key has arrived.
func TestUnreadableKeyIsNoDamage(t *testing.T) {
	dir := t.TempDir()
	first, second := open(t, dir, "shared"), open(t, dir, "shared")
	wantList(t, second, "")
	must(t, put(t, first, "first", "one"))
	b, connection := openFlaky(t, dir, "shared")
	wantContent(t, b, "first", "one")
	must(t, put(t, second, "second", "two"))
	for _, failure := range []error{syscall.EIO, fs.ErrNotExist} {
		connection.prefix, connection.failure = keyDir, failure
		_, listErr := b.List(t.Context(), "")
		_, getErr := get(t, b, "second")
		wantError(t, listErr, "read the encryption key")
		wantError(t, getErr, "read the encryption key")
	}
	connection.failure = nil
	wantContent(t, b, "second", "two")
}

// Without its key, no copy can be restored.
func TestListStoresALostKeyAgain(t *testing.T) {
	for name, lose := range map[string]func(string) error{
		"deleted":   os.Remove,
		"truncated": func(path string) error { return os.Truncate(path, 50) },
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			must(t, put(t, open(t, dir, "secret"), "object", "good"))
			b, connection := openFlaky(t, dir, "secret")
			wantContent(t, b, "object", "good")
			must(t, lose(keyFile(t, dir)))

			connection.readOnly = true
			_, err := b.List(t.Context(), "")
			wantError(t, err, "the encryption key is missing")
			connection.readOnly = false
			wantList(t, b, "", Object{Name: "object", Size: 4})
			wantContent(t, open(t, dir, "secret"), "object", "good")
		})
	}
}

func TestStartWithoutTheKey(t *testing.T) {
	dir := t.TempDir()
	must(t, put(t, open(t, dir, "secret"), "old", strings.Repeat("x", 500)))
	must(t, os.Remove(keyFile(t, dir)))
	must(t, os.WriteFile(filepath.Join(dir, "README"), make([]byte, 300), 0o600))

	for _, err := range callAll(t, open(t, dir, "")) {
		wantKind(t, err, ErrMisconfigured, "the backup is encrypted")
	}
	flaky, connection := openFlaky(t, dir, "secret")
	connection.failure = syscall.EIO
	wantError(t, put(t, flaky, "object", "x"), "check whether the backup is encrypted")

	must(t, os.Remove(filepath.Join(dir, "README")))
	b := open(t, dir, "secret")
	wantList(t, b, "", Object{Name: "old", Size: 500})
	_, err := get(t, b, "old")
	wantKind(t, err, ErrDamaged, "its key under encryption/ is missing")
	must(t, put(t, b, "new", "good"))

	b = open(t, dir, "secret")
	wantContent(t, b, "new", "good")
	_, err = get(t, b, "old")
	wantKind(t, err, ErrDamaged, "its key under encryption/ is missing")
}

// A key beside plain objects would lock their owner out.
func TestPlainObjectsAppearLater(t *testing.T) {
	dir := t.TempDir()
	b := open(t, dir, "secret")
	wantList(t, b, "")
	must(t, put(t, open(t, dir, ""), "object", strings.Repeat("x", 500)))
	_, err := b.List(t.Context(), "")
	wantKind(t, err, ErrMisconfigured, "not encrypted")
}

func TestOtherSpellingsOnlyOpenKeys(t *testing.T) {
	old, fresh := t.TempDir(), t.TempDir()
	must(t, put(t, open(t, old, "raw"), "object", "good"))
	wantContent(t, open(t, old, "clean", "other", "raw"), "object", "good")
	must(t, put(t, open(t, fresh, "clean", "raw"), "object", "good"))
	wantContent(t, open(t, fresh, "clean"), "object", "good")
}

func TestPlainBackupNeedsNoDownloads(t *testing.T) {
	dir := t.TempDir()
	must(t, put(t, open(t, dir, ""), "old", strings.Repeat("x", 500)))
	b, connection := openFlaky(t, dir, "")
	connection.failure = syscall.EIO
	must(t, put(t, b, "new", "x"))
}
