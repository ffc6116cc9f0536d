package serve

import (
	"errors"
	"log/slog"
	"net"
	"os"
	"syscall"

	"github.com/placed-board/placed/cmd/placed/internal/node"
	"github.com/placed-board/placed/cmd/placed/internal/terminal"
)

// notifyVariable names the socket on which systemd waits to hear that a service of Type=notify has started.
const notifyVariable = "NOTIFY_SOCKET"

// exitWrongSetting is the exit code after which the unit does not restart (EX_CONFIG in sysexits.h).
// It cannot be 2, because Go also exits with that after a panic or when it runs out of memory.
const exitWrongSetting = 78

// UsageExitCode returns the exit code for a mistake in a command line or its variables.
func UsageExitCode(args []string) int {
	if os.Getenv(notifyVariable) != "" && len(args) > 0 && args[0] == "serve" {
		return exitWrongSetting
	}
	return 2
}

// reportStarted lets systemctl start succeed. Without systemd, it does nothing.
func reportStarted(log *slog.Logger) {
	path := os.Getenv(notifyVariable)
	if path == "" {
		return
	}
	socket, err := net.Dial("unixgram", path)
	if err == nil {
		_, err = socket.Write([]byte("READY=1"))
		err = errors.Join(err, socket.Close())
	}
	if err != nil {
		log.Warn("cannot tell systemd that the node has started", "error", err)
	}
}

// configure is NodeConfig with what systemd needs. Every mistake counts as wrong usage, so that the unit does not restart.
// An edge counts as started once its flags are right, because it waits for its owner without a limit.
func (c *Command) configure(log *slog.Logger) (node.Config, error) {
	config, err := c.NodeConfig(log)
	if err != nil && os.Getenv(notifyVariable) != "" && !errors.Is(err, syscall.ENOSPC) {
		return config, terminal.UsageError(err)
	}
	if err == nil && c.EdgeOf != "" {
		reportStarted(log)
	}
	return config, err
}
