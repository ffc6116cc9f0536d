package testprocess

import (
	"os/exec"
	"syscall"
)

// SignalOnParentDeath makes the kernel send a signal to cmd's process when this process dies.
// Call it before cmd starts. Start and Launch call it themselves.
func SignalOnParentDeath(cmd *exec.Cmd, signal syscall.Signal) {
	if cmd.SysProcAttr == nil {
		cmd.SysProcAttr = &syscall.SysProcAttr{}
	}
	cmd.SysProcAttr.Pdeathsig = signal
}
