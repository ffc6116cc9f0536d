// Package origin parses and compares web origins.
package origin

import (
	"net/url"
	"slices"
	"strings"
)

// Any in Config.AllowedOrigins lets the pages of all sites read, without credentials.
const Any = "*"

// List holds the other origins that may use the API. It may contain Any.
type List []string

// Has reports whether Config.AllowedOrigins has the origin by name.
func (l List) Has(origin string) bool {
	return origin != Any && slices.Contains(l, origin)
}

func (l List) HasAny() bool { return slices.Contains(l, Any) }

// Parse parses an HTTP or HTTPS origin. It rejects anything besides scheme, host and port.
func Parse(origin string) (*url.URL, bool) {
	u, err := url.Parse(origin)
	if err != nil || (u.Scheme != "http" && u.Scheme != "https") {
		return nil, false
	}
	return u, u.Scheme+"://"+u.Host == origin
}

// SameHost reports whether the origin is a page of host, which is a Host header.
func SameHost(origin, host string) bool {
	u, ok := Parse(origin)
	if !ok {
		return false
	}
	port := ":80"
	if u.Scheme == "https" {
		port = ":443"
	}
	return host != "" && strings.EqualFold(strings.TrimSuffix(u.Host, port), strings.TrimSuffix(host, port))
}
