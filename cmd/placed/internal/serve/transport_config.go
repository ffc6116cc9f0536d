package serve

import (
	"fmt"
	"net/netip"
	"net/url"
	"strings"

	"github.com/placed-board/placed/client/web"
	"github.com/placed-board/placed/cmd/placed/internal/terminal"
	"github.com/placed-board/placed/transport"
)

// transportConfig returns the server's configuration for a sign-in mode, which may be "". It writes nothing.
// The secrets are placeholders, so that Validate can check the flags before the real ones are created.
func (c *Command) transportConfig(mode string) (transport.Config, error) {
	config := transport.DefaultConfig()
	config.Listen, config.AdminListen, config.Version, config.Web = c.Listen, c.AdminListen, c.Build.Version, web.FS()
	config.SecondListen = c.secondListen
	config.Party = c.IsParty
	config.Unlimited, config.ConnectionsPerAddress = prefixes(c.Unlimited), c.ConnectionsPerAddress
	config.RequestsPerSecond, config.SignInsPerHour = c.RequestsPerSecond, c.SignInsPerHour
	config.MessagesPerSecond, config.SessionsMax = c.MessagesPerSecond, sessionsWithin(c.SessionsMax, openFileLimit())
	config.EventStreamsMax, config.EventStreamsPerAddress = c.EventStreamsMax, c.EventStreamsPerAddress
	config.DirectWatchersMax, config.Memory = c.DirectWatchersMax, c.MemoryLimit
	config.BasePath, config.EmbedOrigins = c.BasePath, normaliseOrigins(c.EmbedOrigins)
	config.AllowedOrigins, config.SecureCookies, config.PublicMetrics = normaliseOrigins(c.AllowedOrigins), c.SecureCookies, c.PublicMetrics
	if err := c.accessFlags.apply(&config, mode); err != nil {
		return config, err
	}
	config.AdminToken = strings.Repeat("0", transport.AdminTokenBytesMin)
	config.SessionKey = make([]byte, transport.SessionKeyBytes)
	if err := config.Validate(); err != nil {
		return config, terminal.UsageError(err)
	}
	return config, nil
}

// ipPrefix is an IP prefix. A bare address matches only itself.
type ipPrefix struct{ netip.Prefix }

// UnmarshalText reads "10.0.0.0/8", "10.0.0.1" or "::1".
func (a *ipPrefix) UnmarshalText(text []byte) error {
	if address, err := netip.ParseAddr(string(text)); err == nil {
		address = address.Unmap().WithZone("")
		a.Prefix = netip.PrefixFrom(address, address.BitLen())
		return nil
	}
	if err := a.Prefix.UnmarshalText(text); err != nil {
		return fmt.Errorf("%q is not an address: write it like 10.0.0.1, or 10.0.0.0/8 for a whole network", text)
	}
	return nil
}

func prefixes(list []ipPrefix) []netip.Prefix {
	var out []netip.Prefix
	for _, a := range list {
		out = append(out, a.Prefix)
	}
	return out
}

// normaliseOrigins returns origins as browsers send them: in lower case, without a slash at the end and without the usual port.
func normaliseOrigins(list []string) []string {
	var out []string
	for _, text := range list {
		if u, err := url.Parse(text); err == nil && u.Host != "" && strings.Trim(u.Path, "/") == "" && u.RawQuery == "" {
			defaultPort := map[string]string{"http": ":80", "https": ":443"}[u.Scheme]
			text = u.Scheme + "://" + strings.TrimSuffix(strings.ToLower(u.Host), defaultPort)
		}
		out = append(out, text)
	}
	return out
}
