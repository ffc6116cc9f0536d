//go:build linux || darwin || freebsd

package diskspace

import "golang.org/x/sys/unix"

// Free returns the bytes that this user may still write to a directory's disk.
func Free(dir string) (uint64, error) {
	var disk unix.Statfs_t
	err := unix.Statfs(dir, &disk)
	return uint64(disk.Bavail) * uint64(disk.Bsize), err
}
