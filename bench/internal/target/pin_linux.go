package target

import (
	"fmt"
	"os/exec"
	"runtime"

	"golang.org/x/sys/unix"
)

// startPinned starts a process that may use only some of this program's cores: the last ones.
func startPinned(cmd *exec.Cmd, cores int) error {
	var allowed, pinned unix.CPUSet
	if err := unix.SchedGetaffinity(0, &allowed); err != nil {
		return err
	}
	if cores > allowed.Count() {
		return fmt.Errorf("cannot pin the node to %d cores, because this program has %d", cores, allowed.Count())
	}
	for core, skip := 0, allowed.Count()-cores; pinned.Count() < cores; core++ {
		switch {
		case !allowed.IsSet(core):
		case skip > 0:
			skip--
		default:
			pinned.Set(core)
		}
	}
	// A process inherits the cores of the thread that starts it. That thread stays locked, so Go discards it with its goroutine.
	started := make(chan error)
	go func() {
		runtime.LockOSThread()
		err := unix.SchedSetaffinity(0, &pinned)
		if err == nil {
			err = cmd.Start()
		}
		started <- err
	}()
	return <-started
}
