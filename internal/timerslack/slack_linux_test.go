package timerslack

import (
	"syscall"
	"testing"
	"time"
)

func TestRaiseReportsWhatTheKernelHas(t *testing.T) {
	raised := Raise()
	got, _, errno := syscall.RawSyscall(syscall.SYS_PRCTL, syscall.PR_GET_TIMERSLACK, 0, 0)
	if errno != 0 || raised != (time.Duration(got) == slack) {
		t.Errorf("Raise returned %v, and the slack is %v (%v)", raised, time.Duration(got), errno)
	}
}
