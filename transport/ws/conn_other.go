//go:build !unix

package ws

import "net"

// newSocketSender returns nil on this platform, so sessions use a queueSender.
func newSocketSender(*net.TCPConn) sender { return nil }
