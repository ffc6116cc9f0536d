//go:build !linux

package cassandratest

import (
	"errors"
	"syscall"

	"github.com/placed-board/placed/test/kit/testprocess"
)

var errPause = errors.New("only on Linux")

func ownProcessGroup() *syscall.SysProcAttr { return nil }

func pauseProcess(*testprocess.Process) error { return errPause }

func resumeProcess(*testprocess.Process) error { return errPause }

// tryLock does not lock on this platform. The caller must avoid concurrent downloads, and two nodes in one
// folder.
func tryLock(string) (unlock func(), ok bool, err error) { return func() {}, true, nil }
