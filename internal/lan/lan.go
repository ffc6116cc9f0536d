// Package lan finds this machine's addresses in the local network. It only reads the system's tables, and sends nothing.
package lan

import (
	"cmp"
	"net"
	"net/netip"
	"regexp"
	"slices"
)

// Address is an address of this machine.
type Address struct {
	IP      netip.Addr
	Adapter string // such as "wlan0" or "Wi-Fi"; may be empty
}

// Addresses returns the addresses under which others reach a listener. The one that phones in the room most likely reach comes first.
func Addresses(listener netip.Addr) []Address {
	if listener.IsValid() && !listener.IsUnspecified() {
		return []Address{{IP: listener}}
	}
	adapters, _ := net.Interfaces() // after an error, there are no addresses to offer
	routed := defaultRouteAdapters()
	var all []candidate
	for _, adapter := range adapters {
		networks, _ := adapter.Addrs()
		product := description(adapter.Index)
		for _, network := range networks {
			if prefix, err := netip.ParsePrefix(network.String()); err == nil {
				all = append(all, candidate{prefix.Addr(), adapter, product, slices.Contains(routed, adapter.Index)})
			}
		}
	}
	return rank(all)
}

// Host returns the host of a link to an address: "localhost" if that name stands for the address, and otherwise the
// address itself. Other loopback addresses, such as 127.0.0.2, are not localhost.
func Host(ip netip.Addr) string {
	if ip == netip.AddrFrom4([4]byte{127, 0, 0, 1}) || ip == netip.IPv6Loopback() {
		return "localhost"
	}
	return ip.String()
}

// candidate is an address with what the system knows about it.
type candidate struct {
	ip           netip.Addr
	adapter      net.Interface
	product      string // the adapter's description on Windows, such as "TAP-Windows Adapter V9"
	defaultRoute bool   // the adapter has a default route for IPv4
}

// rank drops the addresses that nobody else can reach, and sorts the others.
func rank(all []candidate) (ranked []Address) {
	const connected = net.FlagUp | net.FlagRunning
	slices.SortStableFunc(all, func(a, b candidate) int { return cmp.Compare(a.penalty(), b.penalty()) })
	for _, c := range all {
		if c.adapter.Flags&connected == connected && c.adapter.Flags&net.FlagLoopback == 0 && c.ip.IsGlobalUnicast() {
			ranked = append(ranked, Address{c.ip, c.adapter.Name})
		}
	}
	return ranked
}

// The usual names of adapters for VPNs, and for containers and virtual machines.
var (
	vpnName     = regexp.MustCompile(`(?i)^(tap|zt|feth|ham)|vpn|zerotier`)
	virtualName = regexp.MustCompile(`(?i)^(docker|br-|bridge|veth|virbr|vbox|virtualbox|vmnet|vmware|cni|podman|lx[cd]|incus)`)
)

// Windows gives such adapters plain names, like "Ethernet 5". Only their descriptions say what they are.
var (
	vpnProduct = regexp.MustCompile(`(?i)^tap-|vpn|tunnel|zerotier|hamachi|` +
		`anyconnect|cisco secure|pangp|fortinet|juniper|sonicwall|check point|zscaler`)
	virtualProduct = regexp.MustCompile(`(?i)^(hyper-v virtual|virtualbox|vmware virtual)`) // WSL uses Hyper-V
)

func (c *candidate) isVPN() bool {
	isTunnel := c.adapter.Flags&net.FlagPointToPoint != 0 || len(c.adapter.HardwareAddr) == 0
	return isTunnel || vpnName.MatchString(c.adapter.Name) || vpnProduct.MatchString(c.product)
}

func (c *candidate) isVirtual() bool {
	return virtualName.MatchString(c.adapter.Name) || virtualProduct.MatchString(c.product)
}

// penalty is higher for an address that guests are less likely to reach. Each drawback outweighs all those after it.
func (c *candidate) penalty() (penalty int) {
	for _, drawback := range []bool{
		c.isVPN(), // a VPN may have the default route
		!c.ip.Is4(),
		!c.defaultRoute,
		c.isVirtual(),
		!c.ip.IsPrivate(),
	} {
		penalty *= 2
		if drawback {
			penalty++
		}
	}
	return penalty
}
