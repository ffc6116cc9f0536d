//go:build unix

package serve

import (
	"math"
	"syscall"
)

// openFileLimit returns how many files and sockets this process may open, or 0 if that is unknown. The Go runtime has already raised the
// limit as far as it may.
func openFileLimit() int {
	var limit syscall.Rlimit
	if syscall.Getrlimit(syscall.RLIMIT_NOFILE, &limit) != nil {
		return 0
	}
	return int(min(limit.Cur, math.MaxInt32))
}
