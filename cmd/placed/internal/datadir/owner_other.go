//go:build !unix

package datadir

import (
	"path/filepath"
	"strings"
)

// returnToOwner does nothing: on Windows, new files inherit the permissions of their directory.
func returnToOwner(string) error { return nil }

// SameDisk reports whether two absolute paths are on the same drive.
func SameDisk(a, b string) bool {
	return strings.EqualFold(filepath.VolumeName(a), filepath.VolumeName(b))
}
