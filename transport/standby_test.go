package transport

import (
	"log/slog"
	"net"
	"testing"
)

// An edge waits on standby before it serves. If it kept an address, visitors to that address would wait for ever.
func TestStandbyFreesTheSecondAddress(t *testing.T) {
	probe, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	probe.Close()
	cfg := testConfig()
	cfg.SecondListen = probe.Addr().String()
	stop, err := Standby(cfg, ListenTCP, slog.New(slog.DiscardHandler), "no board yet")
	if err != nil {
		t.Fatal(err)
	}
	stop()
	ln, err := net.Listen("tcp", cfg.SecondListen)
	if err != nil {
		t.Fatalf("the second address is not free: %v", err)
	}
	ln.Close()
}
