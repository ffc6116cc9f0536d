package cputime

import (
	"syscall"
	"time"
)

// Used returns the processor time of all threads since the process started, including their time in the kernel.
func Used() time.Duration {
	var created, exited, kernel, user syscall.Filetime
	process, _ := syscall.GetCurrentProcess()                               // it returns a constant
	_ = syscall.GetProcessTimes(process, &created, &exited, &kernel, &user) // only invalid arguments fail
	return durationOf(kernel) + durationOf(user)
}

// durationOf converts a Filetime that holds a duration, in units of 100 ns.
func durationOf(t syscall.Filetime) time.Duration {
	units := int64(t.HighDateTime)<<32 | int64(t.LowDateTime)
	return time.Duration(units) * 100
}
