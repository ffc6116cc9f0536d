package limit

import (
	"net/netip"
	"slices"
	"strings"
	"time"
)

// cdns holds the addresses from which well-known CDNs connect. Compare them with their sources before a release.
var cdns = []struct {
	name   string
	ranges []netip.Prefix
}{
	// https://www.cloudflare.com/ips/
	{"cloudflare", mustParsePrefixes(`173.245.48.0/20 103.21.244.0/22 103.22.200.0/22 103.31.4.0/22 141.101.64.0/18
		108.162.192.0/18 190.93.240.0/20 188.114.96.0/20 197.234.240.0/22 198.41.128.0/17 162.158.0.0/15 104.16.0.0/13
		104.24.0.0/14 172.64.0.0/13 131.0.72.0/22
		2400:cb00::/32 2606:4700::/32 2803:f800::/32 2405:b500::/32 2405:8100::/32 2a06:98c0::/29 2c0f:f248::/32`)},
	// https://api.fastly.com/public-ip-list
	{"fastly", mustParsePrefixes(`23.235.32.0/20 43.249.72.0/22 103.244.50.0/24 103.245.222.0/23
		103.245.224.0/24 104.156.80.0/20
		140.248.64.0/18 140.248.128.0/17 146.75.0.0/17 151.101.0.0/16 157.52.64.0/18 167.82.0.0/17 167.82.128.0/20
		167.82.160.0/20 167.82.224.0/20 172.111.64.0/18 185.31.16.0/22 199.27.72.0/21 199.232.0.0/16
		2a04:4e40::/32 2a04:4e42::/32`)},
}

func mustParsePrefixes(list string) (prefixes []netip.Prefix) {
	for text := range strings.FieldsSeq(list) {
		prefixes = append(prefixes, netip.MustParsePrefix(text))
	}
	return prefixes
}

// CDNRanges returns the addresses of a well-known CDN, such as "cloudflare". It returns nil for any other name.
func CDNRanges(name string) []netip.Prefix {
	for _, cdn := range cdns {
		if cdn.name == name {
			return slices.Clone(cdn.ranges)
		}
	}
	return nil
}

// cdnOf returns the name of the well-known CDN that owns an address, or "".
func cdnOf(addr netip.Addr) string {
	for _, cdn := range cdns {
		if contains(cdn.ranges, addr) {
			return cdn.name
		}
	}
	return ""
}

// cdnVisit is a request whose client had the address of a CDN. Unlike a header, nobody can forge that.
type cdnVisit struct {
	name string
	at   time.Time
}

// cdnAdvice is the warning about requests from a CDN's own addresses.
// They also come if the CDN is trusted, but a later proxy replaces its header.
func cdnAdvice(name string) string {
	return "visitors arrive with the addresses of the CDN " + name +
		", so strangers share limits and count as one network. " +
		"If the board is behind it, add " + name +
		" to --trusted-proxies, and let every other proxy append to X-Forwarded-For"
}
