package main

import (
	"fmt"
	"os"

	"github.com/placed-board/placed/cmd/placed/internal/terminal"
	"github.com/placed-board/placed/internal/memlimit"
)

// resolveMemoryLimit takes the limit from the cgroup unless the flag has set one.
func (c *serveCommand) resolveMemoryLimit() {
	c.memorySource = "--memory-limit"
	if c.MemoryLimit == 0 {
		c.MemoryLimit, c.memorySource = memlimit.FromCgroup(os.DirFS("/")), "the limit of the container or service"
	}
}

// checkMemoryLimit refuses a limit that is too small.
func (c *serveCommand) checkMemoryLimit() error {
	if c.MemoryLimit != 0 && c.MemoryLimit < memlimit.Min {
		return terminal.Usagef("%v of memory are too little to start: raise %s to at least %v", c.MemoryLimit, c.memorySource, memlimit.Min)
	}
	return nil
}

// describeMemoryLimit tells the operator how much memory the node will use.
func (c *serveCommand) describeMemoryLimit() string {
	if c.MemoryLimit == 0 {
		return "no limit (--memory-limit sets one)"
	}
	return fmt.Sprintf("at most %v (%s)", c.MemoryLimit, c.memorySource)
}
