//go:build !linux && !darwin && !freebsd && !windows

package diskspace

import "errors"

// Free fails, because placed cannot read a disk's free space on this system.
func Free(string) (uint64, error) { return 0, errors.ErrUnsupported }
