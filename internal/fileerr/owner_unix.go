//go:build unix

package fileerr

import (
	"io/fs"
	"syscall"
)

// ownerOf returns the user ID of a file's owner. info may be nil.
func ownerOf(info fs.FileInfo) (user int, known bool) {
	if info == nil {
		return 0, false
	}
	return int(info.Sys().(*syscall.Stat_t).Uid), true
}
