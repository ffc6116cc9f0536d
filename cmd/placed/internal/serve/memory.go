package serve

import (
	"fmt"

	"github.com/placed-board/placed/cmd/placed/internal/terminal"
	"github.com/placed-board/placed/internal/memlimit"
)

// Where a memory limit comes from, as messages name it.
const (
	memoryFromFlag   = "--memory-limit"
	memoryFromCgroup = "the limit of the container or service"
	memoryFromGo     = "GOMEMLIMIT, and room for the program"
)

// resolveMemoryLimit takes the lowest of the flag, the cgroup's limit and the limit that follows from GOMEMLIMIT.
// Each is 0 if it is not set.
func (c *Command) resolveMemoryLimit(cgroup, fromGo memlimit.Limit) {
	flag := c.MemoryLimit
	c.memorySource = memoryFromFlag
	if flag == 0 {
		c.MemoryLimit, c.memorySource = cgroup, memoryFromCgroup
	}
	lowest, source := cgroup, memoryFromCgroup
	if isLower(fromGo, cgroup) {
		lowest, source = fromGo, memoryFromGo
	}
	if flag != 0 && isLower(lowest, flag) {
		c.memoryWarning = fmt.Sprintf("--memory-limit is %v, but the node has only %v (%s). "+
			"Lower the flag, or raise that limit.", flag, lowest, source)
	}
	if lowest == 0 {
		return
	}
	lowest = max(lowest, c.memoryNeeded()) // GOMEMLIMIT, or a limit that the flag overrides, never prevents a start
	if isLower(lowest, c.MemoryLimit) {
		c.MemoryLimit, c.memorySource = lowest, source
	}
}

// isLower reports whether a is a lower limit than b. It compares whole MiB, because the kernel rounds a limit to pages.
func isLower(a, b memlimit.Limit) bool { return a != 0 && (b == 0 || a>>20 < b>>20) }

// memoryNeeded returns the smallest limit under which this node starts.
func (c *Command) memoryNeeded() memlimit.Limit {
	if c.BackupPassphraseFile != "" {
		return encryptionMemoryMin
	}
	return memlimit.Min
}

// checkMemoryLimit refuses a limit that is too small.
func (c *Command) checkMemoryLimit() error {
	if c.MemoryLimit != 0 && c.MemoryLimit < memlimit.Min {
		return terminal.Usagef("%v of memory are too little to start: raise %s to at least %v", c.MemoryLimit, c.memorySource, memlimit.Min)
	}
	return nil
}

// describeMemoryLimit tells the operator how much memory the node will use.
func (c *Command) describeMemoryLimit() string {
	if c.MemoryLimit == 0 {
		return "no limit (--memory-limit sets one)"
	}
	return fmt.Sprintf("at most %v (%s)", c.MemoryLimit, c.memorySource)
}
