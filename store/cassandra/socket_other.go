//go:build !linux

package cassandra

import "syscall"

// configureSocket does nothing. socket_linux.go sets an option that only Linux has.
func (*dialer) configureSocket(_, _ string, _ syscall.RawConn) error { return nil }
