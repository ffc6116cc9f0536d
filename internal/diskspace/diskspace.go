// Package diskspace reads a disk's free space. It also tells when a full disk has been freed, so that warnings and
// pauses end with their cause.
package diskspace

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
	free, err := Free(dir)
	if err != nil {
		return nil
	}
	return &Shortage{dir: dir, freeBytes: free}
}

// IsRelieved reports whether the disk has clearly more free space than it had.
func (s *Shortage) IsRelieved() bool {
	free, err := Free(s.dir)
	return err == nil && free >= s.freeBytes+reliefBytes
}
