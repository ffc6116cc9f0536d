package target

import (
	"bytes"
	"context"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
)

// CassandraPIDs returns the IDs of all Cassandra processes on this machine, if one of the hosts is this machine.
// A host may have a port. Only Linux lists its processes in /proc, so the result is empty elsewhere.
func CassandraPIDs(ctx context.Context, hosts []string) (pids []int) {
	if !slices.ContainsFunc(hosts, func(host string) bool { return isThisMachine(ctx, host) }) {
		return nil
	}
	const mainClass = "\x00org.apache.cassandra.service.CassandraDaemon\x00" // zero bytes separate the arguments
	folders, _ := filepath.Glob("/proc/[0-9]*")
	for _, folder := range folders {
		arguments, _ := os.ReadFile(filepath.Join(folder, "cmdline"))
		pid, err := strconv.Atoi(filepath.Base(folder))
		if err == nil && bytes.Contains(arguments, []byte(mainClass)) {
			pids = append(pids, pid)
		}
	}
	return pids
}

// isThisMachine reports whether a host has an address of this machine. A program can listen only at those.
func isThisMachine(ctx context.Context, host string) bool {
	if withoutPort, _, err := net.SplitHostPort(host); err == nil {
		host = withoutPort
	}
	listener, err := new(net.ListenConfig).Listen(ctx, "tcp", net.JoinHostPort(host, "0"))
	if err != nil {
		return false
	}
	_ = listener.Close()
	return true
}
