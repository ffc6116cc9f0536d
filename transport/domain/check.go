package domain

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/netip"
	"slices"
	"time"

	"github.com/placed-board/placed/internal/lan"
)

// checkTimeout bounds the DNS lookup, and the request to each address. After it, the check has failed.
const checkTimeout = 5 * time.Second

var errNoAddress = errors.New("the name has no address in DNS")

// check does what the authority will do: it looks up the name, and asks each address for a token over plain HTTP.
// port is where this node serves that. An error says what is wrong, and what to do.
func (m *Manager) check(ctx context.Context, port int) error {
	addresses, err := m.lookUp(ctx)
	if dnsErr, ok := errors.AsType[*net.DNSError](err); ok && dnsErr.IsNotFound {
		return fmt.Errorf("%w. At your domain's provider, add an A record for %s with this machine's public address",
			errNoAddress, m.cfg.Name)
	}
	if err != nil {
		return fmt.Errorf("the DNS server gives no answer for %s. "+
			"Check this machine's network, and the domain's name servers", m.cfg.Name)
	}
	for _, address := range addresses {
		if err := m.askForProbe(ctx, probeAddress(address.Unmap(), port)); err != nil {
			return err
		}
	}
	return nil
}

// lookUp returns the name's addresses in order, so that a warning names the same one each time.
func (m *Manager) lookUp(ctx context.Context) ([]netip.Addr, error) {
	ctx, cancel := context.WithTimeout(ctx, checkTimeout)
	defer cancel()
	resolver := net.DefaultResolver
	if m.cfg.Resolver != "" {
		resolver = &net.Resolver{PreferGo: true, Dial: func(ctx context.Context, network, _ string) (net.Conn, error) {
			return new(net.Dialer).DialContext(ctx, network, m.cfg.Resolver)
		}}
	}
	addresses, err := resolver.LookupNetIP(ctx, "ip", m.cfg.Name+".") // the dot turns search domains off
	slices.SortFunc(addresses, netip.Addr.Compare)
	return addresses, err
}

// probeAddress returns where to ask for the probe.
// The authority uses port 80, which a router or firewall may forward to another port.
// A connection to one of this machine's own addresses is not forwarded, so it needs that other port.
func probeAddress(address netip.Addr, port int) netip.AddrPort {
	ownAddresses := lan.Addresses(netip.IPv6Unspecified())
	own := slices.ContainsFunc(ownAddresses, func(a lan.Address) bool { return a.IP == address })
	if !own && !address.IsLoopback() {
		port = 80
	}
	return netip.AddrPortFrom(address, uint16(port))
}

// askForProbe returns nil if this Manager answers at the address.
func (m *Manager) askForProbe(ctx context.Context, at netip.AddrPort) error {
	ctx, cancel := context.WithTimeout(ctx, checkTimeout)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+at.String()+challengePath+m.probe, nil)
	if err != nil {
		return err
	}
	request.Host = m.cfg.Name
	// Like the authority, the check accepts any certificate: the token is the proof.
	unverified := &tls.Config{ServerName: m.cfg.Name, InsecureSkipVerify: true}
	transport := &http.Transport{DisableKeepAlives: true, TLSClientConfig: unverified}
	response, err := transport.RoundTrip(request) // without a proxy or redirects
	if err != nil {
		return fmt.Errorf("%s points to %v, where nothing answers on port %d. "+
			"If that is this machine's public address, allow the port in every firewall and router. "+
			"Otherwise correct the DNS record", m.cfg.Name, at.Addr(), at.Port())
	}
	to, err := response.Location()
	redirectsToHTTPS := err == nil && to.Scheme == "https" && to.Hostname() == m.cfg.Name
	if !redirectsToHTTPS {
		if !m.isProbe(response) {
			return fmt.Errorf("%s points to %v, where another server answers on port %d. "+
				"Correct the DNS record, or forward the port to this machine", m.cfg.Name, at.Addr(), at.Port())
		}
		return nil
	}

	response.Body.Close()
	request = request.Clone(ctx)
	request.URL.Scheme = "https"
	request.URL.Host = net.JoinHostPort(at.Addr().String(), cmp.Or(to.Port(), "443"))
	response, err = transport.RoundTrip(request)
	if err != nil || !m.isProbe(response) {
		return fmt.Errorf("%s points to %v, where a proxy redirects to HTTPS and then does not reach this node. "+
			`Turn that redirect off until there is a valid certificate. Cloudflare calls it "Always Use HTTPS"`,
			m.cfg.Name, at.Addr())
	}
	return nil
}

// isProbe reports whether the response comes from this Manager, and closes it.
func (m *Manager) isProbe(response *http.Response) bool {
	defer response.Body.Close()
	answer, _ := io.ReadAll(io.LimitReader(response.Body, int64(len(m.probe))))
	return string(answer) == m.probe
}
