//go:build unix

package cputime

import (
	"syscall"
	"time"
)

// Used returns the processor time of all threads since the process started, including their time in the kernel.
func Used() time.Duration {
	var usage syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &usage) // only invalid arguments fail
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}
