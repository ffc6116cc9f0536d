package limit

import (
	"net/netip"
	"strings"
	"testing"
)

// TestClientOf parses real and forged proxy chains.
func TestClientOf(t *testing.T) {
	proxy := netip.MustParseAddr("10.0.0.1")
	trusted := []netip.Prefix{netip.MustParsePrefix("10.0.0.0/8"), netip.MustParsePrefix("fd00::/8")}
	for _, c := range []struct {
		header string // "|" separates header lines
		want   string
		result string
	}{
		{"192.0.2.1", "192.0.2.1", forwardedUsed},
		{" 192.0.2.1 ", "192.0.2.1", forwardedUsed},
		{"192.0.2.1:4711", "192.0.2.1", forwardedUsed},
		{"2001:db8::1", "2001:db8::1", forwardedUsed},
		{"[2001:db8::1]", "2001:db8::1", forwardedUsed},
		{"[2001:db8::1]:4711", "2001:db8::1", forwardedUsed},
		{"::ffff:192.0.2.1", "192.0.2.1", forwardedUsed},
		{"192.0.2.1, 10.0.0.2", "192.0.2.1", forwardedUsed},
		{"192.0.2.1|10.0.0.2", "192.0.2.1", forwardedUsed},
		{"192.0.2.1, fd00::2, 10.0.0.2", "192.0.2.1", forwardedUsed},
		{"10.0.0.3, 10.0.0.2", "10.0.0.3", forwardedUsed},
		{"127.0.0.1, 192.0.2.1", "192.0.2.1", forwardedClaimed},
		{"10.0.0.9, 192.0.2.1", "192.0.2.1", forwardedClaimed},
		{"127.0.0.1|192.0.2.1", "192.0.2.1", forwardedClaimed},
		{"rubbish, 192.0.2.1, 10.0.0.2", "192.0.2.1", forwardedClaimed},
		{"rubbish", "10.0.0.1", forwardedMalformed},
		{"", "10.0.0.1", forwardedMalformed},
		{"192.0.2.1, ", "10.0.0.1", forwardedMalformed},
		{"192.0.2.1, unknown, 10.0.0.2", "10.0.0.2", forwardedMalformed},
		{"127.0.0.1\x00", "10.0.0.1", forwardedMalformed},
		{strings.Repeat("10.0.0.2, ", 30) + "10.0.0.2", "10.0.0.2", forwardedMalformed},
	} {
		got, result := clientOf(proxy, strings.Split(c.header, "|"), trusted)
		if got.String() != c.want || result != c.result {
			t.Errorf("%q: %v %s, want %s %s", c.header, got, result, c.want, c.result)
		}
	}
	if got, result := clientOf(proxy, nil, trusted); got != proxy || result != forwardedNone {
		t.Errorf("no header: %v %s", got, result)
	}
}

func FuzzClientOf(f *testing.F) {
	f.Add("192.0.2.1, 10.0.0.2", "10.0.0.3")
	proxy := netip.MustParseAddr("10.0.0.1")
	trusted := []netip.Prefix{netip.MustParsePrefix("10.0.0.0/8")}
	f.Fuzz(func(t *testing.T, first, second string) {
		got, result := clientOf(proxy, []string{first, second}, trusted)
		if !got.IsValid() || result == forwardedNone || got.Zone() != "" {
			t.Fatalf("%v %s", got, result)
		}
		// Whatever the client wrote, what the proxy appends decides.
		if got, _ := clientOf(proxy, []string{first, second, "192.0.2.1"}, trusted); got != netip.MustParseAddr("192.0.2.1") {
			t.Fatalf("the client chose its own address: %v", got)
		}
	})
}
