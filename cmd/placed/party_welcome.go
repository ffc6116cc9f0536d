package main

import (
	"context"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/cmd/placed/internal/ctl"
	"github.com/placed-board/placed/cmd/placed/internal/desktop"
	"github.com/placed-board/placed/cmd/placed/internal/serve"
	"github.com/placed-board/placed/cmd/placed/internal/terminal"
	"github.com/placed-board/placed/internal/lan"
	"github.com/placed-board/placed/transport/auth"
)

// welcome prints the addresses of the running party, and opens the host's page. The node may be in another process.
// If it does not answer, welcome fails and prints nothing.
func (p *party) welcome(ctx context.Context, s *terminal.Streams, headline string) error {
	ports, err := p.savedPorts()
	if err != nil {
		return err
	}
	admin, err := ctl.NewAdmin(httpURL(loopback4, ports.Operators), p.dir, "party", ctl.AdminTrust{})
	if err != nil {
		return err
	}
	link, err := p.hostLink(ctx, admin)
	if err != nil {
		return err
	}

	fmt.Fprintln(s.Out, headline)
	fmt.Fprintf(s.Out, "  saved in   %s\n", p.dir)
	fmt.Fprintf(s.Out, "  operators  %s\n", admin.URL)
	printGuestAddress(s, lan.Addresses(p.address), ports.Players)

	// On loopback, the host's sign-in stays off the Wi-Fi, and outlasts a change of the laptop's address.
	hostPage := httpURL(loopback4, ports.Players) + "/"
	if _, code, ok := strings.Cut(link, auth.LinkMark); ok {
		hostPage += auth.LinkMark + code
	} else {
		operator := ctl.Command{Admin: admin.URL, DataDir: p.dir}
		fmt.Fprintf(s.Out, "If the page does not know you, run: %s\n", operator.CommandLine("moderator link NAME"))
	}
	if p.openHostPage(ctx, s, hostPage) != nil { // guests scan this window, so it shows the secret only if it must
		fmt.Fprintln(s.Out, "No browser has opened. Open your own link on this computer, and keep it secret:")
		fmt.Fprintf(s.Out, "  host       %s\n", hostPage)
	}
	return nil
}

// openHostPage starts the browser, and waits until it has fetched the host's link. It fails if there is no browser.
func (p *party) openHostPage(ctx context.Context, s *terminal.Streams, link string) error {
	redirect, err := desktop.NewRedirect(link)
	if err != nil {
		return err
	}
	defer redirect.Close()
	if err := p.openBrowser(redirect.URL); err != nil {
		return err
	}
	fmt.Fprintln(s.Out, "Your own page opens in the browser. To open it again, start the party once more.")
	redirect.Wait(ctx)
	return nil
}

// hostLink returns the link of the only host, or else the link that makes or has made the first host.
// It returns "" if that is gone. Any other link might sign this computer's owner in as somebody else.
func (p *party) hostLink(ctx context.Context, admin *client.Admin) (string, error) {
	staff, err := admin.Moderators(ctx)
	if err != nil {
		return "", err
	}
	hosts := slices.DeleteFunc(staff, func(entry client.Invitation) bool { return entry.Role != board.RoleHost })
	switch len(hosts) {
	case 0:
		link, _ := os.ReadFile(filepath.Join(p.dir, serve.HostLinkFile)) // missing if the last host was removed
		return strings.TrimSpace(string(link)), nil
	case 1:
		return hosts[0].Link, nil
	}
	status, err := admin.Status(ctx)
	if err != nil {
		return "", err
	}
	for _, host := range hosts {
		if host.ID == status.Epoch { // the ID in the first host's link
			return host.Link, nil
		}
	}
	return "", nil
}

// printGuestAddress prints the address that phones most likely reach, with its QR code. The desk offers the others.
func printGuestAddress(s *terminal.Streams, addresses []lan.Address, port uint16) {
	if len(addresses) == 0 {
		fmt.Fprintln(s.Out, "placed finds no network. Join your guests' Wi-Fi, and start the party once more.")
		return
	}
	url := httpURL(addresses[0].IP, port)
	fmt.Fprintf(s.Out, "  guests     %s\n", url)
	terminal.PrintQR(s, url)
	fmt.Fprintln(s.Out, "Guests must be on this computer's Wi-Fi. If the firewall asks, allow placed.")
}

func httpURL(address netip.Addr, port uint16) string {
	return "http://" + netip.AddrPortFrom(address, port).String()
}
