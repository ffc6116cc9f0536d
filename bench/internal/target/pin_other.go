//go:build !linux

package target

import (
	"errors"
	"os/exec"
)

func startPinned(*exec.Cmd, int) error {
	return errors.New("only Linux can pin the node to some cores")
}
