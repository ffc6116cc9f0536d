//go:build integration

package baseline

import (
	"testing"

	"golang.org/x/sys/unix"
)

// This test needs a high limit on open files, which an ordinary user may lack.
func TestFanoutSpreadsItsConnectionsOverAddresses(t *testing.T) {
	const connections = sinkSocketsMax + 100 // two processes
	fanout, sinks, err := OpenRawFanout(t.Context(), connections, helperSink)
	if err != nil {
		t.Fatal(err)
	}
	defer fanout.Close()
	defer sinks.Close()
	sources := map[[4]byte]bool{}
	for _, fd := range fanout.conns {
		if peer, err := unix.Getpeername(fd); err == nil {
			sources[peer.(*unix.SockaddrInet4).Addr] = true
		}
	}
	stats, err := sinks.Stats(t.Context())
	if err != nil || stats.Connected != connections || len(fanout.conns) != connections || len(sources) != 2 {
		t.Fatalf("%d sockets connected, %d accepted from %d addresses, error %v", stats.Connected, len(fanout.conns), len(sources), err)
	}
}
