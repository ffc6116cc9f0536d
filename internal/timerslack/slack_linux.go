package timerslack

import (
	"syscall"
	"time"
)

// slack is how late a timed sleep may end. Linux's default is 50 us.
const slack = time.Millisecond

// Raise sets the slack of all threads, and new threads inherit it. It reports whether that worked.
// It fails in a build with cgo, because Go cannot reach threads that C code may have started.
func Raise() bool {
	_, _, errno := syscall.AllThreadsSyscall(syscall.SYS_PRCTL, syscall.PR_SET_TIMERSLACK, uintptr(slack), 0)
	return errno == 0
}
