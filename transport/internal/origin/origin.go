// Package origin parses and compares web origins, such as "https://example.org:8443".
// The server uses it to decide which other sites may use the API.
//
// Begin with List.
package origin

import (
	"net/url"
	"slices"
	"strings"
)

// Any in a List lets the pages of all sites read, without credentials.
const Any = "*"

// List holds the origins of other sites that may use the API. It may contain Any.
type List []string

// Has reports whether the list names the origin. Any does not count.
func (l List) Has(origin string) bool {
	return origin != Any && slices.Contains(l, origin)
}

// HasAny reports whether the list contains Any.
func (l List) HasAny() bool { return slices.Contains(l, Any) }

// Trusts reports whether the origin is that of the node itself, or in the list. host is the request's Host header.
func (l List) Trusts(origin, host string) bool { return l.Has(origin) || SameHost(origin, host) }

// Parse parses an HTTP or HTTPS origin. It rejects anything besides scheme, host and port.
func Parse(origin string) (u *url.URL, ok bool) {
	u, err := url.Parse(origin)
	if err != nil || (u.Scheme != "http" && u.Scheme != "https") {
		return nil, false
	}
	return u, u.Scheme+"://"+u.Host == origin
}

// SameHost reports whether the origin belongs to host, which is a Host header.
// It accepts either scheme, because TLS may end at a proxy.
func SameHost(origin, host string) bool {
	u, ok := Parse(origin)
	if !ok || host == "" {
		return false
	}
	defaultPort := ":80"
	if u.Scheme == "https" {
		defaultPort = ":443"
	}
	return strings.EqualFold(strings.TrimSuffix(u.Host, defaultPort), strings.TrimSuffix(host, defaultPort))
}
