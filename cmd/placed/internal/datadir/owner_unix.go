//go:build unix

package datadir

import (
	"io/fs"
	"os"
	"regexp"
	"syscall"
)

// ownEntry matches the paths that placed writes in a data directory. Root's other files there stay root's.
var ownEntry = regexp.MustCompile(`^(LOCK|board(\.[^/]+)?|admin-token|metrics-token|session-key|join-key|join-command|host-link|owner-address)(/|$)`)

// returnToOwner gives the files that placed wrote as root to the owner of the data directory. Otherwise a service that runs as that user
// could no longer open them. That user controls the directory, so the function never follows a link out of it.
func returnToOwner(dir string) error {
	if os.Geteuid() != 0 {
		return nil
	}
	root, err := os.OpenRoot(dir)
	if err != nil {
		return err
	}
	defer root.Close()
	info, err := root.Stat(".")
	if err != nil {
		return err
	}
	owner := info.Sys().(*syscall.Stat_t)
	if owner.Uid == 0 {
		return nil
	}
	return fs.WalkDir(root.FS(), ".", func(path string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil || path == ".":
			return err
		case !ownEntry.MatchString(path) && entry.IsDir():
			return fs.SkipDir
		case !ownEntry.MatchString(path):
			return nil
		}
		info, err := root.Lstat(path)
		if err == nil && info.Sys().(*syscall.Stat_t).Uid == 0 {
			err = root.Lchown(path, int(owner.Uid), int(owner.Gid))
		}
		return err
	})
}

// SameDisk reports whether two existing paths are on the same file system.
func SameDisk(a, b string) bool {
	var statA, statB syscall.Stat_t
	return syscall.Stat(a, &statA) == nil && syscall.Stat(b, &statB) == nil && statA.Dev == statB.Dev
}
