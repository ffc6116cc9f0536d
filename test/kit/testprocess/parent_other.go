//go:build !linux

package testprocess

import (
	"os/exec"
	"syscall"
)

// SignalOnParentDeath does nothing, because it needs Linux.
func SignalOnParentDeath(*exec.Cmd, syscall.Signal) {}
