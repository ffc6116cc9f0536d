package transport

import (
	"fmt"
	"net"
	"net/http"
	"net/url"
	"path"
	"slices"
	"strings"

	"github.com/placed-board/placed/internal/lan"
	"github.com/placed-board/placed/transport/admin"
	"github.com/placed-board/placed/transport/limit"
	"github.com/placed-board/placed/transport/problem"
)

// stripBasePath removes the base path from a request. It returns false if it has answered the request. Health checks also work without the base
// path.
func (s *Server) stripBasePath(w http.ResponseWriter, r *http.Request) (*http.Request, bool) {
	base := s.cfg.BasePath
	if base == "" || r.URL.Path == livezPath || r.URL.Path == readyzPath {
		return r, true
	}
	// The mux would redirect a path with "//" too, but without the base path.
	asked := r.URL.EscapedPath()
	clean := path.Clean(asked)
	if r.URL.Path == base || strings.HasSuffix(asked, "/") { // the page's relative URLs need the trailing slash
		clean = strings.TrimSuffix(clean, "/") + "/"
	}
	if clean != asked && strings.HasPrefix(r.URL.Path, base) {
		w.Header().Set("Location", strings.TrimSuffix(clean+"?"+r.URL.RawQuery, "?"))
		w.WriteHeader(http.StatusPermanentRedirect)
		return nil, false
	}
	rest, ok := strings.CutPrefix(r.URL.Path, base)
	raw, okRaw := strings.CutPrefix(r.URL.RawPath, base)
	if !ok || !strings.HasPrefix(rest, "/") || r.URL.RawPath != "" && !okRaw {
		s.problems.Write(w, r, problem.New(problem.NotFound, "everything here is below "+base+"/"))
		return nil, false
	}
	inner := new(http.Request)
	*inner = *r
	inner.URL = new(url.URL)
	*inner.URL = *r.URL
	inner.URL.Path, inner.URL.RawPath = rest, raw
	return inner, true
}

// checkBasePath returns an error for a base path that is not of the form "/a/b".
func checkBasePath(base string) error {
	if base == "" {
		return nil
	}
	u, err := url.Parse(base)
	if err != nil || u.Path != base || !strings.HasPrefix(base, "/") || strings.HasSuffix(base, "/") || strings.Contains(base, "//") ||
		strings.ContainsAny(base, " ;,") {
		return fmt.Errorf("transport: base path %q is not of the form /board, with a leading slash and no trailing one", base)
	}
	return nil
}

// publicURL returns where people find the page: as configured, else on this machine.
func (s *Server) publicURL() string {
	if s.cfg.PublicURL != "" {
		return strings.TrimRight(s.cfg.PublicURL, "/")
	}
	u := url.URL{Scheme: "http", Host: "localhost", Path: s.cfg.BasePath}
	if s.hasTLS() {
		u.Scheme = "https"
	}
	if addr := s.Addr(); addr != nil {
		u.Host += addr.String()[strings.LastIndexByte(addr.String(), ':'):]
	}
	return u.String()
}

// guestURL returns the page's address for other people. The desk builds the links that a host hands out from it.
// Without Config.PublicURL, it is the address that the host uses.
// Other devices cannot reach localhost, so this machine's address in the local network replaces that.
func (s *Server) guestURL(r *http.Request) string {
	if s.cfg.PublicURL != "" {
		return s.publicURL()
	}
	u := s.requestURL(r)
	if addresses := s.guestAddresses(r); isLocalhost(u.Hostname()) && len(addresses) > 0 {
		return addresses[0].URL
	}
	return u.String()
}

// guestAddresses returns the page's addresses in this machine's networks, the most likely one first. The host chooses among them.
// There are none if the page has a name or is behind another machine, or if the node listens only on loopback.
func (s *Server) guestAddresses(r *http.Request) (addresses []admin.GuestAddress) {
	u, listener := s.requestURL(r), limit.AddressOf(s.Addr())
	if s.cfg.PublicURL != "" || listener.IsLoopback() {
		return nil
	}
	own, host, port := lan.Addresses(listener), u.Hostname(), u.Port()
	if !isLocalhost(host) && !slices.ContainsFunc(own, func(a lan.Address) bool { return a.IP.String() == host }) {
		return nil
	}
	for _, a := range own {
		u.Host = strings.TrimSuffix(net.JoinHostPort(a.IP.String(), port), ":")
		addresses = append(addresses, admin.GuestAddress{URL: u.String(), Adapter: a.Adapter})
	}
	return addresses
}

func isLocalhost(host string) bool { return host == "localhost" || net.ParseIP(host).IsLoopback() }

// secure reports whether the client uses TLS, to this node or to a proxy. It only chooses the scheme of links, so it also trusts a
// proxy on this machine that is not in Config.TrustedProxies.
func (s *Server) secure(r *http.Request) bool {
	peer := s.clients.Of(r)
	local := !peer.Proxied() && peer.Addr.IsLoopback() && strings.EqualFold(r.Header.Get("X-Forwarded-Proto"), "https")
	return r.TLS != nil || peer.HTTPS || local
}

// pageURL returns the page's absolute address without the final slash: as configured, or else as r reached it.
func (s *Server) pageURL(r *http.Request) string {
	if s.cfg.PublicURL != "" {
		return s.publicURL()
	}
	return s.requestURL(r).String()
}

// requestURL returns the page's address as r reached it.
func (s *Server) requestURL(r *http.Request) *url.URL {
	u := &url.URL{Scheme: "http", Host: r.Host, Path: s.cfg.BasePath}
	if s.secure(r) {
		u.Scheme = "https"
	}
	return u
}

// homeOf returns the address of the board's page for the link on a problem's page. The operators' listener has none.
func (s *Server) homeOf(r *http.Request) string {
	if r.Context().Value(http.ServerContextKey) == s.admin {
		return ""
	}
	return s.cfg.BasePath + "/"
}
