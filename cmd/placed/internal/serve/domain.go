package serve

import (
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"net/url"
	"path/filepath"
	"strings"

	"github.com/placed-board/placed/cmd/placed/internal/terminal"
	"github.com/placed-board/placed/internal/textfile"
	"github.com/placed-board/placed/transport/domain"
)

// domainFlags make a node serve HTTPS with a certificate that it gets by itself.
type domainFlags struct {
	Domain         string `placeholder:"NAME" help:"Serve https://NAME with an automatic certificate. This accepts the certificate authority's terms of service. It changes the defaults of --listen (to :443), --public-url, --secure-cookies and the limits per address."`
	HTTPListen     string `default:":80" help:"With --domain: the address for the certificate authority's checks and the redirect to HTTPS. The domain's port 80 must lead here."`
	AcmeDirectory  string `placeholder:"URL" help:"ACME directory of the certificate authority (default: Let's Encrypt)."`
	AcmeCA         string `type:"path" placeholder:"FILE" help:"Root certificate of a private authority, PEM, to trust for --acme-directory."`
	DomainResolver string `placeholder:"ADDRESS" help:"DNS server for checking that --domain points here (default: this machine's). Set it if your local DNS resolves the name differently."`

	secondListen string // see Build.ContainerListen
}

// The default limits per address with --domain. On the internet, one busy address is more likely a script than the whole audience.
// They still fit 200 people who arrive together from a school or behind a mobile carrier's NAT.
const (
	internetConnectionsPerAddress = 800
	internetRequestsPerSecond     = 400
	internetSignInsPerHour        = 200
)

// acmeDir, in the data directory, holds the certificates and account keys.
const acmeDir = "acme"

// httpsListen is the default of --listen with --domain.
const httpsListen = ":443"

// applyDomain changes the flags that the user has not set, if there is a --domain.
func (c *Command) applyDomain(given map[string]bool) error {
	setUnless(given["listen"] || c.Build.ContainerListen == "", &c.Listen, c.Build.ContainerListen)
	if c.Domain == "" {
		return nil
	}
	name, err := domain.ParseName(c.Domain)
	if err != nil {
		return fmt.Errorf("--domain %q: %w", c.Domain, err)
	}
	c.Domain = name
	setUnless(given["listen"] || c.Build.ContainerListen != "", &c.Listen, httpsListen)
	setUnless(given["listen"] || c.Build.ContainerListen == "", &c.secondListen, httpsListen)
	setUnless(c.PublicURL != "", &c.PublicURL, "https://"+name+c.BasePath)
	setUnless(given["secure-cookies"], &c.SecureCookies, true)
	setUnless(given["connections-per-address"], &c.ConnectionsPerAddress, internetConnectionsPerAddress)
	setUnless(given["requests-per-second"], &c.RequestsPerSecond, internetRequestsPerSecond)
	setUnless(given["sign-ins-per-hour"], &c.SignInsPerHour, internetSignInsPerHour)
	return nil
}

func setUnless[T any](given bool, flag *T, value T) {
	if !given {
		*flag = value
	}
}

// checkDomain refuses flags that do not go with --domain.
func (c *Command) checkDomain() error {
	switch {
	case c.Domain == "":
		return nil
	case c.TLSCert != "" || c.TLSKey != "":
		return terminal.Usagef("--domain gets its own certificate: leave out --tls-cert and --tls-key, or their files in /etc/credstore. To keep them, replace --domain by --public-url")
	case c.EdgeOf != "" || c.Store == "cassandra" && c.GossipListen != "":
		return terminal.Usagef("--domain is for a name that leads to one node. On an edge, and on Cassandra with several nodes, replace it by --public-url, and end TLS at the load balancer or use --tls-cert")
	case !strings.HasPrefix(c.PublicURL, "https://"):
		return terminal.Usagef("--domain serves HTTPS, so --public-url must begin with https://")
	case c.HTTPListen == c.Listen && !strings.HasSuffix(c.Listen, ":0"):
		return terminal.Usagef("--listen and --http-listen are both %s: with --domain, --listen is for HTTPS, usually :443", c.Listen)
	}
	_, err := c.domainConfig()
	return errors.Join(CheckAddress("--http-listen", c.HTTPListen), err)
}

// domainConfig checks the flags about the authority and DNS, and returns the configuration.
func (c *Command) domainConfig() (domain.Config, error) {
	config := domain.DefaultConfig()
	config.Name, config.PublicURL, config.Dir = c.Domain, c.PublicURL, filepath.Join(c.DataDir, acmeDir)
	if c.AcmeDirectory != "" {
		if u, err := url.Parse(c.AcmeDirectory); err != nil || u.Scheme != "https" || u.Host == "" {
			return config, terminal.Usagef("--acme-directory %s is not of the form https://host/directory", c.AcmeDirectory)
		}
		config.Directory = c.AcmeDirectory
	}
	if config.Resolver = c.DomainResolver; config.Resolver != "" {
		if address, err := netip.ParseAddr(config.Resolver); err == nil {
			config.Resolver = net.JoinHostPort(address.String(), "53")
		} else if _, err := netip.ParseAddrPort(config.Resolver); err != nil {
			return config, terminal.Usagef("--domain-resolver %s is not an IP address: write it like 10.0.0.1 or 10.0.0.1:53", c.DomainResolver)
		}
	}
	if c.AcmeCA != "" {
		roots, err := textfile.ReadSecret(c.AcmeCA)
		if err != nil {
			return config, fmt.Errorf("--acme-ca: %w", err)
		}
		if config.Roots = x509.NewCertPool(); !config.Roots.AppendCertsFromPEM(roots) {
			return config, terminal.Usagef("--acme-ca %s holds no certificate in PEM format", c.AcmeCA)
		}
	}
	return config, nil
}

// announceDomain prints the public address, and the listeners behind it.
func (c *Command) announceDomain(out io.Writer) {
	fmt.Fprintf(out, "  board      %s\n", c.PublicURL)
	fmt.Fprintf(out, "             It listens on %s for HTTPS and on %s for HTTP. Both must be open to the internet.\n", c.Listen, c.HTTPListen)
	if c.secondListen != "" {
		fmt.Fprintf(out, "             You can publish %s in place of %s.\n", c.secondListen, c.Listen)
	}
	fmt.Fprintln(out, "             The page opens once it has a certificate. Using --domain accepts the authority's terms.")
}
