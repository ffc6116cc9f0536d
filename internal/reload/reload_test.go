package reload

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/placed-board/placed/test/kit/testfile"
)

// expire makes the next Get check the files.
func expire[T any](k *Value[T]) { k.next.Store(0) }

// TestReload changes, breaks, removes and repairs files. A failed load keeps the old value and is reported once.
func TestReload(t *testing.T) {
	a, b := filepath.Join(t.TempDir(), "a"), filepath.Join(t.TempDir(), "b")
	testfile.Replace(t, a, "one")
	testfile.Replace(t, b, "1")
	loads := 0
	load := func() (string, error) {
		loads++
		first, err := os.ReadFile(a)
		if err != nil {
			return "", err
		}
		second, err := os.ReadFile(b)
		if strings.Contains(string(first), "half") {
			return "", errors.New("half written")
		}
		return string(first) + string(second), err
	}
	var reloads []error
	k, err := Open(load, func(err error) { reloads = append(reloads, err) }, a, b)
	if err != nil || k.Get() != "one1" {
		t.Fatal(k.Get(), err)
	}
	for range 3 {
		expire(k)
		k.Get()
	}
	if loads != 1 || len(reloads) != 0 {
		t.Fatalf("got %d loads of unchanged files, want 1", loads)
	}
	testfile.Replace(t, b, "2")
	if k.Get() != "one1" {
		t.Error("Get reloaded before a check was due")
	}
	expire(k)
	if got := k.Get(); got != "one2" || len(reloads) != 1 || reloads[0] != nil {
		t.Errorf("got %s after reloads %v, want one2 after 1", got, reloads)
	}
	testfile.Replace(t, a, "half")
	for range 3 {
		expire(k)
		if got := k.Get(); got != "one2" {
			t.Errorf("got %s from a half-written file, want the old value", got)
		}
	}
	if len(reloads) != 2 || reloads[1] == nil {
		t.Errorf("got reloads %v, want one success and one failure", reloads)
	}
	if err := os.Remove(a); err != nil {
		t.Fatal(err)
	}
	expire(k)
	if got := k.Get(); got != "one2" || len(reloads) != 3 || !errors.Is(reloads[2], os.ErrNotExist) {
		t.Errorf("got %s after reloads %v, want one2 after 3", got, reloads)
	}
	testfile.Replace(t, a, "two")
	expire(k)
	if got := k.Get(); got != "two2" || len(reloads) != 4 || reloads[3] != nil {
		t.Errorf("got %s after reloads %v, want two2 after 4", got, reloads)
	}
}

func TestOpenFails(t *testing.T) {
	missing := filepath.Join(t.TempDir(), "missing")
	if _, err := Open(func() (int, error) { return 1, nil }, nil, missing); !errors.Is(err, os.ErrNotExist) || !strings.Contains(err.Error(), missing) {
		t.Errorf("got %v, want ErrNotExist with the path", err)
	}
	testfile.Replace(t, missing, "")
	loadErr := errors.New("no key in it")
	if _, err := Open(func() (int, error) { return 1, loadErr }, nil, missing); !errors.Is(err, loadErr) {
		t.Errorf("got %v, want %v", err, loadErr)
	}
}

// TestManyReaders has many goroutines read while the file changes.
func TestManyReaders(t *testing.T) {
	path := filepath.Join(t.TempDir(), "file")
	testfile.Replace(t, path, "0")
	k, err := Open(func() (string, error) { b, err := os.ReadFile(path); return string(b), err }, func(error) {}, path)
	if err != nil {
		t.Fatal(err)
	}
	var wg sync.WaitGroup
	for range 4 {
		wg.Go(func() {
			for range 200 {
				expire(k)
				if k.Get() == "" {
					t.Error("Get returned an empty value")
				}
			}
		})
	}
	for _, content := range []string{"1", "2", "3"} {
		testfile.Replace(t, path, content)
	}
	wg.Wait()
	expire(k)
	if got := k.Get(); got != "3" {
		t.Errorf("got %s, want 3", got)
	}
}
