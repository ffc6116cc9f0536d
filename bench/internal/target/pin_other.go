//go:build !linux

package target

import (
	"errors"
	"os/exec"
)

var errCannotPin = errors.New("only Linux can pin the node to some cores")

// LeaveCores fails, because this system cannot pin a process.
func LeaveCores(int) error { return errCannotPin }

func startPinned(*exec.Cmd, int) error { return errCannotPin }
