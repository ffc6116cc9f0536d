package democluster

import (
	"os"
	"syscall"

	"golang.org/x/sys/windows"
)

// ownProcessGroup keeps the console's Ctrl-C from a child, because the demo ends its children itself.
func ownProcessGroup() *syscall.SysProcAttr {
	return &syscall.SysProcAttr{CreationFlags: windows.CREATE_NEW_PROCESS_GROUP}
}

func suspend(p *os.Process) error { return callWithProcess("NtSuspendProcess", p) }

func resume(p *os.Process) error { return callWithProcess("NtResumeProcess", p) }

// callWithProcess calls a function of ntdll.dll that takes the handle of a process, and returns a status.
func callWithProcess(name string, p *os.Process) error {
	function := windows.NewLazySystemDLL("ntdll.dll").NewProc(name)
	if err := function.Find(); err != nil {
		return err
	}
	var status uintptr
	err := p.WithHandle(func(handle uintptr) { status, _, _ = function.Call(handle) })
	if err == nil && windows.NTStatus(status) != windows.STATUS_SUCCESS {
		return windows.NTStatus(status)
	}
	return err
}
