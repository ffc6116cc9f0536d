package limit

import "net/netip"

// This file says which addresses share a limit. An IPv6 device usually controls a /64, and a customer a /56.
const (
	addressBits4, addressBits6 = 32, 64
	siteBits4, siteBits6       = 32, 56
	networkBits4, networkBits6 = 24, 48
)

// translated has the prefixes under which a translator hands IPv4 visitors to a server that has only IPv6
// (RFC 6052 and RFC 8215). The last 32 bits are the visitor's address.
var translated = []netip.Prefix{netip.MustParsePrefix("64:ff9b::/96"), netip.MustParsePrefix("64:ff9b:1::/96")}

// sharedAddressSpace is not routed on the internet (RFC 6598). Some clusters and VPNs use it for their own machines.
var sharedAddressSpace = netip.MustParsePrefix("100.64.0.0/10")

// plain returns an address without its zone. For IPv4 inside IPv6, it returns the IPv4 address.
func plain(addr netip.Addr) netip.Addr {
	if addr.Is6() && contains(translated, addr) {
		bytes := addr.As16()
		return netip.AddrFrom4([4]byte(bytes[12:]))
	}
	return addr.Unmap().WithZone("")
}

// prefixOf returns the address's prefix of bits4 or bits6 bits; IPv4 in IPv6 counts as IPv4.
func prefixOf(addr netip.Addr, bits4, bits6 int) netip.Prefix {
	addr = plain(addr)
	bits := bits6
	if addr.Is4() {
		bits = bits4
	}
	p, err := addr.Prefix(bits)
	if err != nil {
		return netip.Prefix{} // no address at all: all such clients share one entry
	}
	return p
}

// isPrivate reports whether an address cannot come from the internet.
func isPrivate(addr netip.Addr) bool {
	addr = plain(addr)
	return addr.IsPrivate() || addr.IsLoopback() || addr.IsLinkLocalUnicast() || sharedAddressSpace.Contains(addr)
}

// siteOf returns the addresses that one person may control, and that so share their tiles and sign-ins.
// On a party's Wi-Fi, all devices are in one /64, so each address stands for itself. Guests who come through a tunnel
// are not on that Wi-Fi.
func (l *Clients) siteOf(client *Conn) netip.Prefix {
	if l.cfg.Party && client.proxy == nil {
		return prefixOf(client.Addr, 32, 128)
	}
	return prefixOf(client.Addr, siteBits4, siteBits6)
}

// Prefix returns the addresses that count as the client's own: one for IPv4, and a /64 for IPv6.
func (c *Conn) Prefix() netip.Prefix { return prefixOf(c.Addr, addressBits4, addressBits6) }

// Network returns the client's network: a /24 for IPv4, and a /48 for IPv6.
func (c *Conn) Network() netip.Prefix { return prefixOf(c.Addr, networkBits4, networkBits6) }

// TrustedNetwork is Network for moderation. Behind a local proxy that is not trusted, it returns the proxy's network.
// Otherwise a troll might leave a closed network with a forged header.
func (c *Conn) TrustedNetwork() netip.Prefix {
	if !c.trusted {
		return prefixOf(c.Peer(), networkBits4, networkBits6)
	}
	return c.Network()
}
