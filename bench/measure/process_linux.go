package measure

import (
	"fmt"
	"os"
	"strconv"
	"strings"
	"time"

	"golang.org/x/sys/unix"
)

// ProcessCPU is the user and system time that a process has used so far, from the clock that the kernel keeps for it
// (clock_getcpuclockid(3)); times in /proc have steps of 10 ms.
func ProcessCPU(pid int) (time.Duration, error) {
	if pid <= 0 {
		return 0, fmt.Errorf("cpu of process %d: no such process", pid)
	}
	var used unix.Timespec
	if err := unix.ClockGettime(^int32(pid)<<3|processClock, &used); err != nil {
		return 0, fmt.Errorf("cpu of process %d: %w", pid, err)
	}
	return time.Duration(used.Nano()), nil
}

// processClock is CPUCLOCK_SCHED. In the low bits of a clock ID, it selects the run time of all threads.
const processClock = 2

// ProcessRSS is the resident memory of a process, in bytes.
func ProcessRSS(pid int) (int64, error) {
	kib, err := procKiB(fmt.Sprintf("/proc/%d/status", pid), "VmRSS:")
	return kib * 1024, err
}

// ProcessPeakRSS is the peak resident memory of a process, in bytes.
func ProcessPeakRSS(pid int) (int64, error) {
	kib, err := procKiB(fmt.Sprintf("/proc/%d/status", pid), "VmHWM:")
	return kib * 1024, err
}

func procKiB(path, key string) (int64, error) {
	body, err := os.ReadFile(path)
	if err != nil {
		return 0, fmt.Errorf("read %s: %w", path, err)
	}
	for line := range strings.Lines(string(body)) {
		if rest, ok := strings.CutPrefix(line, key); ok {
			return strconv.ParseInt(strings.TrimSpace(strings.TrimSuffix(strings.TrimSpace(rest), "kB")), 10, 64)
		}
	}
	return 0, fmt.Errorf("read %s: no line %s", path, key)
}
