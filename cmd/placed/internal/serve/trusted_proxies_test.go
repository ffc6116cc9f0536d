package serve

import (
	"net/netip"
	"slices"
	"testing"

	"github.com/placed-board/placed/transport"
)

// TestTrustedProxyNames: a name trusts that CDN's addresses and no others, and never lets it name users.
func TestTrustedProxyNames(t *testing.T) {
	addresses := map[string]string{"cloudflare": "172.64.0.1", "fastly": "2a04:4e42::1", "10.0.0.0/8": "10.1.2.3"}
	for value := range addresses {
		var proxy trustedProxy
		if err := proxy.UnmarshalText([]byte(value)); err != nil || proxy.String() != value {
			t.Fatalf("%s: got %v, %v", value, proxy, err)
		}
		flags := accessFlags{TrustedProxies: []trustedProxy{proxy}}
		for owner, address := range addresses {
			holds := func(p netip.Prefix) bool { return p.Contains(netip.MustParseAddr(address)) }
			if got := slices.ContainsFunc(proxyPrefixes(flags.TrustedProxies), holds); got != (owner == value) {
				t.Errorf("%s trusts %s: %v", value, address, got)
			}
		}
		if err := flags.applyAuth(&transport.Config{}, "proxy"); (err == nil) != (value == "10.0.0.0/8") {
			t.Errorf("%s with --auth=proxy: %v", value, err)
		}
	}
}
