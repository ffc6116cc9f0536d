//go:build unix

package democluster

import (
	"os"
	"syscall"
)

// ownProcessGroup keeps the terminal's Ctrl-C from a child, because the demo ends its children itself.
// If the demo is killed, the group usually becomes orphaned. The kernel then resumes a frozen child, which exits.
func ownProcessGroup() *syscall.SysProcAttr { return &syscall.SysProcAttr{Setpgid: true} }

func suspend(p *os.Process) error { return p.Signal(syscall.SIGSTOP) }

func resume(p *os.Process) error { return p.Signal(syscall.SIGCONT) }
