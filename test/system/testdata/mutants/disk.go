package pebble

import (
	"os"
	"strconv"
	"sync/atomic"
	"syscall"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"
)

// mutantDisk returns the real disk. With PLACED_KILL_AT_WRITE=n, it kills the process before its nth write.
func mutantDisk() vfs.FS {
	fatal, err := strconv.ParseInt(os.Getenv("PLACED_KILL_AT_WRITE"), 10, 64)
	if err != nil {
		return vfs.Default
	}
	return errorfs.Wrap(vfs.Default, errorfs.InjectorFunc(func(op errorfs.Op) error {
		isWrite := op.Kind.ReadOrWrite() == errorfs.OpIsWrite && op.Kind != errorfs.OpFileClose
		if isWrite && writes.Add(1) == fatal {
			_ = syscall.Kill(os.Getpid(), syscall.SIGKILL)
			select {}
		}
		return nil
	}))
}

var writes atomic.Int64
