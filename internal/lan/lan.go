// Package lan finds this machine's addresses in the local network.
package lan

import (
	"net"
	"net/netip"
)

// Addresses returns the addresses under which others reach a listener on address.
func Addresses(address netip.Addr) []string {
	if address.IsValid() && !address.IsUnspecified() {
		return []string{address.String()}
	}
	found, err := net.InterfaceAddrs()
	if err != nil {
		return nil
	}
	var out []string
	for _, a := range found {
		if n, ok := a.(*net.IPNet); ok && !n.IP.IsLoopback() && !n.IP.IsLinkLocalUnicast() {
			out = append(out, n.IP.String())
		}
	}
	return out
}
