package main

import (
	"cmp"
	"fmt"
	"io"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"strings"

	"github.com/placed-board/placed/cmd/placed/internal/cli"
	"github.com/placed-board/placed/internal/lan"
	"github.com/placed-board/placed/transport"
	"github.com/placed-board/placed/transport/auth"
)

// hostLinkFile, in the data directory, holds the first host's link when the output is not a terminal. Logs must not keep secrets.
const hostLinkFile = "host-link"

// announceSignIn prints the addresses to register at account providers, and the first host's link until the board has a host.
func (c *serveCommand) announceSignIn(s *cli.Streams, server *transport.Server) {
	for _, provider := range server.Auth().Providers() {
		fmt.Fprintf(s.Out, "  accounts   redirect address for %s: %s\n", provider.Title, server.Auth().RedirectURL(provider.ID))
	}
	code, path := server.Auth().HostCode(), filepath.Join(c.DataDir, hostLinkFile)
	if code == "" {
		os.Remove(path) // usually there is none
		return
	}
	page := cmp.Or(strings.TrimRight(c.PublicURL, "/"), c.pageAddress(server.Addr()))
	link := page + "/" + auth.InviteMark + code
	if !cli.IsTerminal(s.Out) {
		where := "your link to the host's tools is in " + path
		if cli.WriteLinkFile(path, func(w io.Writer) error { _, err := fmt.Fprintln(w, link); return err }) != nil {
			where = "for a link to the host's tools: placed ctl moderator add NAME --role host"
		}
		fmt.Fprintf(s.Out, "  host       %s\n", where)
		return
	}
	fmt.Fprintf(s.Out, "  host       %s\n             Open this link to get the host's tools. Keep it secret.\n", link)
	if strings.Contains(page, "://localhost:") {
		return
	}
	if strings.HasPrefix(page, "http:") {
		fmt.Fprintln(s.Out, "             Without HTTPS, others on this network could copy your sign-in.")
	}
	cli.PrintQR(s, link)
}

// pageAddress returns the address of a listener that a phone is most likely to reach.
func (c *serveCommand) pageAddress(listener net.Addr) string {
	own, _ := netip.ParseAddrPort(listener.String())
	host := "localhost"
	if others := lan.Addresses(own.Addr()); !own.Addr().IsLoopback() && len(others) > 0 {
		host = others[0]
	}
	return c.scheme() + net.JoinHostPort(host, fmt.Sprint(own.Port())) + c.BasePath
}
