//go:build integration

package system_test

import "syscall"

// childAttributes makes the kernel kill a node when the test process ends.
func childAttributes() *syscall.SysProcAttr { return &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL} }
