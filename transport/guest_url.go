package transport

import (
	"net"
	"net/http"
	"net/url"
	"strings"

	"github.com/placed-board/placed/internal/lan"
	"github.com/placed-board/placed/transport/limit"
)

// guestURL returns the page's address for links that a host hands out. Without Config.PublicURL, it is the address that the host uses.
// Other devices cannot reach localhost, so this machine's address in the local network replaces that.
func (s *Server) guestURL(r *http.Request) string {
	if s.cfg.PublicURL != "" {
		return s.publicURL()
	}
	u := url.URL{Scheme: "http", Host: r.Host, Path: s.cfg.BasePath}
	if s.secure(r) {
		u.Scheme = "https"
	}
	listener := limit.AddressOf(s.Addr())
	if local := u.Hostname() == "localhost" || net.ParseIP(u.Hostname()).IsLoopback(); local && !listener.IsLoopback() {
		if others := lan.Addresses(listener); len(others) > 0 {
			u.Host = strings.TrimSuffix(net.JoinHostPort(others[0], u.Port()), ":")
		}
	}
	return u.String()
}

// secure reports whether the client uses TLS, to this node or to a proxy. It only chooses the scheme of links, so it also trusts a
// proxy on this machine that is not in Config.TrustedProxies.
func (s *Server) secure(r *http.Request) bool {
	peer := s.peers.Of(r)
	local := !peer.Proxied() && peer.Addr.IsLoopback() && strings.EqualFold(r.Header.Get("X-Forwarded-Proto"), "https")
	return r.TLS != nil || peer.HTTPS || local
}
