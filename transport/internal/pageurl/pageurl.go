// Package pageurl finds the absolute address of the board's page, for links and their previews.
// No address ends in a slash.
//
// Begin with Builder.Public.
package pageurl

import (
	"net"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/placed-board/placed/internal/lan"
	"github.com/placed-board/placed/transport/admin"
	"github.com/placed-board/placed/transport/limit"
)

// Builder builds the page's addresses. Nobody may change its fields after the first call.
type Builder struct {
	Configured string // the address that the operator has set with --public-url; may be empty
	BasePath   string // the prefix of all public paths, such as "/board"; may be empty
	TLS        bool   // the node itself serves TLS

	ListenAddr func() net.Addr // of the public listener; nil before the node listens
	Clients    *limit.Clients
}

// Public returns the configured address, or else the page's address on localhost.
func (b *Builder) Public() string {
	if b.Configured != "" {
		return strings.TrimRight(b.Configured, "/")
	}
	u := url.URL{Scheme: "http", Host: "localhost", Path: b.BasePath}
	if b.TLS {
		u.Scheme = "https"
	}
	if addr := b.ListenAddr(); addr != nil {
		hostAndPort := addr.String()
		colon := strings.LastIndexByte(hostAndPort, ':')
		u.Host += hostAndPort[colon:]
	}
	return u.String()
}

// ForSender returns the configured address, or else the one that the sender of r has used.
func (b *Builder) ForSender(r *http.Request) string {
	if b.Configured != "" {
		return b.Public()
	}
	return b.requested(r).String()
}

// ForGuests returns the address for the links that the sender of r hands out to other people.
// It is that of ForSender, unless that is on localhost. Other devices cannot reach localhost, so they get this
// machine's address in the local network.
func (b *Builder) ForGuests(r *http.Request) string {
	if b.Configured != "" {
		return b.Public()
	}
	u := b.requested(r)
	addresses := b.GuestAddresses(r)
	if isLocalhost(u.Hostname()) && len(addresses) > 0 {
		return addresses[0].URL
	}
	return u.String()
}

// GuestAddresses returns the page's addresses in this machine's networks, the most likely one first.
// There are none if an address is configured, if the node listens only on loopback, or if r has used a host
// that is neither localhost nor an IP address of this machine.
func (b *Builder) GuestAddresses(r *http.Request) []admin.GuestAddress {
	listenIP := limit.AddressOf(b.ListenAddr())
	if b.Configured != "" || listenIP.IsLoopback() {
		return nil
	}
	u := b.requested(r)
	host, port := u.Hostname(), u.Port()
	own := lan.Addresses(listenIP)
	hostIsOwnIP := slices.ContainsFunc(own, func(a lan.Address) bool { return a.IP.String() == host })
	if !isLocalhost(host) && !hostIsOwnIP {
		return nil
	}
	var addresses []admin.GuestAddress
	for _, a := range own {
		u.Host = strings.TrimSuffix(net.JoinHostPort(a.IP.String(), port), ":") // the port may be empty
		addresses = append(addresses, admin.GuestAddress{URL: u.String(), Adapter: a.Adapter})
	}
	return addresses
}

// ForProjector returns the addresses that a page on localhost may show to guests, the most likely one first.
// The list is empty if the machine is in no network. It is nil if the node listens only on loopback, or if r does not
// come straight from this machine: only the staff and this machine may learn which networks the machine is in.
func (b *Builder) ForProjector(r *http.Request) []string {
	if !isLocalhost(b.requested(r).Hostname()) {
		return nil
	}
	if b.Configured != "" {
		return []string{b.Public()}
	}
	client := b.Clients.Of(r)
	forwarded := client.Proxied() || r.Header.Get("X-Forwarded-For") != "" || r.Header.Get("Forwarded") != ""
	if forwarded || !client.Addr.IsLoopback() || limit.AddressOf(b.ListenAddr()).IsLoopback() {
		return nil
	}
	addresses := []string{}
	for _, address := range b.GuestAddresses(r) {
		addresses = append(addresses, address.URL)
	}
	return addresses
}

func isLocalhost(host string) bool { return host == "localhost" || net.ParseIP(host).IsLoopback() }

// Secure reports whether the client uses TLS, to this node or to a proxy.
// It only chooses the scheme of links, so it also believes a proxy on this machine that is not a trusted one.
func (b *Builder) Secure(r *http.Request) bool {
	client := b.Clients.Of(r)
	if r.TLS != nil || client.HTTPS {
		return true
	}
	fromThisMachine := !client.Proxied() && client.Peer().IsLoopback()
	return fromThisMachine && strings.EqualFold(r.Header.Get("X-Forwarded-Proto"), "https")
}

// requested returns the page's address as r has reached it.
func (b *Builder) requested(r *http.Request) *url.URL {
	u := &url.URL{Scheme: "http", Host: r.Host, Path: b.BasePath}
	if b.Secure(r) {
		u.Scheme = "https"
	}
	return u
}
