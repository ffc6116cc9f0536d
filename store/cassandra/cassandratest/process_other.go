//go:build !linux

package cassandratest

import (
	"errors"
	"os"
	"syscall"
)

var errPause = errors.New("only on Linux")

func childAttr() *syscall.SysProcAttr { return nil }

func pauseProcess(*os.Process) error { return errPause }

func resumeProcess(*os.Process) error { return errPause }

// tryLock does not lock on this platform. The caller must avoid concurrent downloads, and two nodes in one
// folder.
func tryLock(string) (unlock func(), ok bool, err error) { return func() {}, true, nil }
