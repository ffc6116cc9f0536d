package cassandratest

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"syscall"
	"time"

	"github.com/placed-board/placed/test/kit/testprocess"
)

const (
	stopPoll     = time.Millisecond
	pauseWaitMax = 5 * time.Second // how long SIGSTOP may take
	stateStop    = 'T'
)

// ownProcessGroup shields the JVM from Ctrl-C, so that Stop can shut it down.
func ownProcessGroup() *syscall.SysProcAttr { return &syscall.SysProcAttr{Setpgid: true} }

// pauseProcess sends SIGSTOP and waits until the process has stopped, since signals are asynchronous.
func pauseProcess(p *testprocess.Process) error {
	if err := p.Signal(syscall.SIGSTOP); err != nil {
		return err
	}
	tick := time.NewTicker(stopPoll)
	defer tick.Stop()
	for deadline := time.Now().Add(pauseWaitMax); time.Now().Before(deadline); <-tick.C {
		state, err := processState(p.PID())
		if err != nil {
			return err
		}
		if state == stateStop {
			return nil
		}
	}
	return fmt.Errorf("process %d still runs %v after SIGSTOP", p.PID(), pauseWaitMax)
}

func resumeProcess(p *testprocess.Process) error { return p.Signal(syscall.SIGCONT) }

// processState is the kernel's letter for the state of a process; an error when there is no such process.
func processState(pid int) (byte, error) {
	stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	if err != nil {
		return 0, err
	}
	// "pid (name) state ...", where the name may hold anything.
	_, rest, ok := bytes.Cut(stat[bytes.LastIndexByte(stat, ')')+1:], []byte(" "))
	if !ok || len(rest) == 0 {
		return 0, fmt.Errorf("process %d: state not understood: %q", pid, stat)
	}
	return rest[0], nil
}

// tryLock takes a lock file for as long as this process lives or until unlock. ok is false when another process, or
// another caller in this one, holds it.
func tryLock(path string) (unlock func(), ok bool, err error) {
	f, err := os.OpenFile(path, os.O_CREATE|os.O_RDWR, 0o644)
	if err != nil {
		return nil, false, err
	}
	err = syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB)
	if err == nil {
		return func() { _ = f.Close() }, true, nil
	}
	_ = f.Close()
	if errors.Is(err, syscall.EWOULDBLOCK) {
		return nil, false, nil
	}
	return nil, false, fmt.Errorf("lock %s: %w", path, err)
}
