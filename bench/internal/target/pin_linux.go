package target

import (
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"strconv"
	"sync"

	"golang.org/x/sys/unix"
)

// ownCores returns the cores that this program had before LeaveCores.
var ownCores = sync.OnceValues(func() (cores unix.CPUSet, err error) {
	err = unix.SchedGetaffinity(0, &cores)
	return cores, err
})

// splitCores divides this program's cores. The node gets the last count of them.
func splitCores(count int) (node, rest unix.CPUSet, _ error) {
	all, err := ownCores()
	if err != nil {
		return node, rest, err
	}
	if count > all.Count() {
		return node, rest, fmt.Errorf("cannot pin the node to %d cores, because this program has %d", count, all.Count())
	}
	for core := 0; node.Count() < count; core++ {
		switch {
		case !all.IsSet(core):
		case rest.Count() < all.Count()-count:
			rest.Set(core)
		default:
			node.Set(core)
		}
	}
	return node, rest, nil
}

// LeaveCores moves this program off the cores of a node with Options.Cores, unless that node has all.
// Otherwise the kernel would often run both on one core, because they wake each other.
func LeaveCores(count int) error {
	_, rest, err := splitCores(count)
	if err != nil || rest.Count() == 0 {
		return err
	}
	threads, err := os.ReadDir("/proc/self/task")
	for _, thread := range threads {
		id, _ := strconv.Atoi(thread.Name())
		_ = unix.SchedSetaffinity(id, &rest) // the thread may have ended
	}
	return err
}

// startPinned starts a process that may use only count cores.
func startPinned(cmd *exec.Cmd, count int) error {
	cores, _, err := splitCores(count)
	if err != nil {
		return err
	}
	// A process inherits the cores of the thread that starts it. That thread stays locked, so Go discards it with its goroutine.
	started := make(chan error)
	go func() {
		runtime.LockOSThread()
		err := unix.SchedSetaffinity(0, &cores)
		if err == nil {
			err = cmd.Start()
		}
		started <- err
	}()
	return <-started
}
