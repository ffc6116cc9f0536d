//go:build integration

package main

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
	"testing"
)

// TestRootLeavesFilesToTheOwner: after root has used the data directory of a service, the service can still open all its files.
func TestRootLeavesFilesToTheOwner(t *testing.T) {
	if os.Geteuid() != 0 {
		t.Skip("only root can give files away")
	}
	const uid, gid = 61234, 61235
	ownerOf := func(path string) [2]uint32 {
		t.Helper()
		var stat syscall.Stat_t
		if err := syscall.Lstat(path, &stat); err != nil {
			t.Fatal(err)
		}
		return [2]uint32{stat.Uid, stat.Gid}
	}
	dir, link := t.TempDir(), filepath.Join(t.TempDir(), "placed") // systemd's StateDirectory is a link
	if err := errors.Join(os.Chown(dir, uid, gid), os.Symlink(dir, link)); err != nil {
		t.Fatal(err)
	}
	notes, outside := writeText(t, filepath.Join(dir, "notes"), "root's own"), tempFile(t, "outside", "root's own")
	check := func(after string) {
		t.Helper()
		err := filepath.WalkDir(dir, func(path string, _ fs.DirEntry, err error) error {
			if got := ownerOf(path); path != notes && got != [2]uint32{uid, gid} {
				t.Errorf("after %s, %s belongs to %v", after, path, got)
			}
			return err
		})
		if err != nil || ownerOf(notes)[0] != 0 || ownerOf(outside)[0] != 0 {
			t.Fatalf("after %s: %v; files that placed did not write belong to %v and %v, want root", after, err, ownerOf(notes), ownerOf(outside))
		}
	}
	t.Setenv("PLACED_DATA_DIR", link)
	startServe(t).stop()
	check("serve")
	if err := os.Symlink(outside, filepath.Join(dir, "board.link")); err != nil {
		t.Fatal(err)
	}
	archive := filepath.Join(t.TempDir(), "backup.tar")
	for _, c := range []struct {
		args []string
		code int
	}{
		{[]string{"backup", archive}, 0},
		{[]string{"backup", archive}, 1}, // the file exists
		{[]string{"export"}, 0},
		{[]string{"restore", archive, "--yes"}, 0},
	} {
		if r := runPlaced(t.Context(), c.args...); r.code != c.code {
			t.Fatalf("%v: got %+v, want exit code %d", c.args, r, c.code)
		}
		check(c.args[0])
	}
}
