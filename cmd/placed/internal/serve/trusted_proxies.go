package serve

import (
	"fmt"
	"net/netip"
	"strings"

	"github.com/placed-board/placed/transport/limit"
)

// trustedProxy is one value of --trusted-proxies: the name of a CDN, or else a prefix.
type trustedProxy struct {
	cdn    string
	prefix ipPrefix
}

// UnmarshalText reads the name of a well-known CDN in any letter case, or what ipPrefix reads.
func (p *trustedProxy) UnmarshalText(text []byte) error {
	if name := strings.ToLower(string(text)); limit.CDNRanges(name) != nil {
		p.cdn = name
		return nil
	}
	if err := p.prefix.UnmarshalText(text); err != nil {
		return fmt.Errorf("%w. You can also name cloudflare or fastly", err)
	}
	return nil
}

// String returns the value as UnmarshalText reads it.
func (p trustedProxy) String() string {
	if p.isCDN() {
		return p.cdn
	}
	return p.prefix.String()
}

func (p trustedProxy) isCDN() bool { return p.cdn != "" }

// proxyPrefixes returns the addresses of all the proxies.
func proxyPrefixes(proxies []trustedProxy) (all []netip.Prefix) {
	for _, p := range proxies {
		if !p.isCDN() {
			all = append(all, p.prefix.Prefix)
		}
		all = append(all, limit.CDNRanges(p.cdn)...)
	}
	return all
}
