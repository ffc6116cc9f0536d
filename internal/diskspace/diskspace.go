// Package diskspace tells when a full disk has been freed, so that warnings and pauses end with their cause.
package diskspace

import "github.com/cockroachdb/pebble/v2/vfs"

// reliefBytes is how much the free space must grow to end a Shortage. Logs and temporary files move it by less.
const reliefBytes = 16 << 20

// Shortage records that a disk had too little space for something. How much it would have needed is seldom known.
type Shortage struct {
	dir       string
	freeBytes uint64
}

// NewShortage records a shortage on the disk of a directory. Call it after the failed work has removed its files.
// It returns nil if the free space is unknown.
func NewShortage(dir string) *Shortage {
	usage, err := vfs.Default.GetDiskUsage(dir)
	if err != nil {
		return nil
	}
	return &Shortage{dir: dir, freeBytes: usage.AvailBytes}
}

// IsRelieved reports whether the disk has clearly more free space than it had.
func (s *Shortage) IsRelieved() bool {
	usage, err := vfs.Default.GetDiskUsage(s.dir)
	return err == nil && usage.AvailBytes >= s.freeBytes+reliefBytes
}
