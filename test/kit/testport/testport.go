// Package testport opens loopback sockets for tests. It also finds addresses at which a server can stop and start again.
package testport

import (
	"fmt"
	"math/rand/v2"
	"net"
	"sync"
	"testing"
)

// Range is a range of ports. All ranges lie below the ports that the kernel gives to clients, so a port stays free while its server is down.
type Range struct{ from, to int }

// Each package has its own range, because their tests may run at the same time.
var (
	Cluster = Range{10_100, 11_000}
	Command = Range{11_000, 12_000}
	Browser = Range{12_000, 20_000} // browsers block some ports up to 10080
	System  = Range{20_000, 32_000}
	Domain  = Range{32_000, 32_700}
)

// used holds the addresses that Free has tried.
var used sync.Map

// Free returns an address on which nobody listens. It never returns the same one twice.
func (r Range) Free(t testing.TB) string {
	t.Helper()
	for range 100 {
		address := fmt.Sprint("127.0.0.1:", r.from+rand.IntN(r.to-r.from))
		if _, tried := used.LoadOrStore(address, true); tried {
			continue
		}
		if l, err := net.Listen("tcp", address); err == nil {
			l.Close()
			return address
		}
	}
	t.Fatal("no free port")
	return ""
}

// Listen listens on a loopback port that the kernel picks, until the test ends.
func Listen(t testing.TB) net.Listener {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = l.Close() })
	return l
}

// Dial opens a TCP connection, which stays open until the test ends.
func Dial(t testing.TB, address string) net.Conn {
	t.Helper()
	conn, err := net.Dial("tcp", address)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = conn.Close() })
	return conn
}
