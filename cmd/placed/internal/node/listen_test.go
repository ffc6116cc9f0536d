package node

import (
	"net/netip"
	"testing"
)

// The host's link and the links in webhooks must reach the listener. localhost does not reach one on 127.0.0.2.
func TestPageHostReachesTheListener(t *testing.T) {
	for listener, want := range map[string]string{
		"127.0.0.1": "localhost", "::1": "localhost", "127.0.0.2": "127.0.0.2", "192.0.2.1": "192.0.2.1",
	} {
		if got := pageHost(netip.MustParseAddr(listener)); got != want {
			t.Errorf("listening on %s: got %s, want %s", listener, got, want)
		}
	}
}
