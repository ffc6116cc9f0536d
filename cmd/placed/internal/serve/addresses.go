package serve

import (
	"net"

	"github.com/placed-board/placed/cmd/placed/internal/terminal"
)

// checkAddresses validates the listen addresses.
func (c *Command) checkAddresses() error {
	for _, a := range []struct{ flag, address string }{{"--listen", c.Listen}, {"--admin-listen", c.AdminListen}} {
		if a.flag == "--admin-listen" && a.address == "" {
			continue
		}
		if err := CheckAddress(a.flag, a.address); err != nil {
			return err
		}
	}
	if _, port, _ := net.SplitHostPort(c.Listen); c.Listen == c.AdminListen && port != "0" {
		return terminal.Usagef("--listen and --admin-listen are both %s: give each a port of its own", c.Listen)
	}
	return nil
}

// CheckAddress returns a usage error that names the flag, unless address has the form host:port with a valid port.
func CheckAddress(flag, address string) error {
	_, port, err := net.SplitHostPort(address)
	if err == nil {
		_, err = net.LookupPort("tcp", port)
	}
	if err != nil {
		return terminal.Usagef("%s %s has no valid port: write it like localhost:8080, or :8080 for all addresses of this machine", flag, address)
	}
	return nil
}
