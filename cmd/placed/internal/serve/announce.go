package serve

import (
	"fmt"
	"io"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/cluster"
	"github.com/placed-board/placed/cmd/placed/internal/ctl"
	"github.com/placed-board/placed/cmd/placed/internal/datadir"
	"github.com/placed-board/placed/cmd/placed/internal/join"
	"github.com/placed-board/placed/cmd/placed/internal/node"
	"github.com/placed-board/placed/cmd/placed/internal/terminal"
	"github.com/placed-board/placed/internal/lan"
	"github.com/placed-board/placed/transport"
	"github.com/placed-board/placed/transport/auth"
)

// NewcomerTips answers the first questions of somebody who tries placed on their own machine.
const NewcomerTips = `The windows of one browser are one player, with one cooldown. For a second player, open a private window.
To see a busy board with simulated players, press Ctrl-C and run: placed demo
`

// announce prints the node's addresses and limits at startup.
func (c *Command) announce(s *terminal.Streams, n *node.Node) {
	server, scheme, mode := n.Server(), n.Scheme(), n.Auth()
	settings := n.System().Reader.Settings()
	fmt.Fprintf(s.Out, "placed %s: a board of %dx%d tiles, cooldown %v, kept in %s\n", c.Build.Version, settings.Width, settings.Height,
		time.Duration(settings.CooldownMs)*time.Millisecond, c.storeLocation())
	c.warnIgnoredFlags(s, settings.Settings)
	for _, warning := range c.forgottenFlags() {
		fmt.Fprintf(s.Err, "WARNING: %s\n", warning)
	}
	if c.hostWarning != "" {
		fmt.Fprintf(s.Err, "WARNING: %s\n", c.hostWarning)
	}
	host, port, err := net.SplitHostPort(server.Addr().String())
	if err != nil {
		return
	}
	address, err := netip.ParseAddr(host)
	loopback := err == nil && address.IsLoopback()
	if c.Domain != "" {
		c.announceDomain(s.Out)
	} else {
		label := "board"
		for _, host := range boardHosts(address) {
			fmt.Fprintf(s.Out, "  %-10s %s%s%s\n", label, scheme, net.JoinHostPort(host, port), c.BasePath)
			label = ""
		}
	}
	if a := server.AdminAddr(); a != nil {
		c.announceAdmin(s, scheme, a)
	}
	if c.Build.Commit != "" {
		fmt.Fprintf(s.Out, "  commit     %s\n", c.Build.Commit)
	}
	fmt.Fprintf(s.Out, "  sessions   %s\n", describeSessionLimit(c.SessionsMax, openFileLimit()))
	fmt.Fprintf(s.Out, "  memory     %s\n", c.describeMemoryLimit())
	if c.memoryWarning != "" {
		fmt.Fprintf(s.Err, "WARNING: %s\n", c.memoryWarning)
	}
	if c.BackupTo != "" && c.BackupTo != NoBackup {
		fmt.Fprintf(s.Out, "  backup     %s\n", c.describeBackup())
	}
	if access := server.Auth().Identifier.Access(); access.Private {
		fmt.Fprintf(s.Out, "  private    %v\n", access)
		if access.NeedsRoomCode() {
			fmt.Fprintln(s.Out, "             The desk shows the room code, and so does: placed ctl room show")
		}
	}
	c.AnnounceSignIn(s, server, n.PageURL())
	// With a public URL, others reach even a loopback address, through a proxy. A cluster has a balancer for that.
	alone := c.GossipListen == "" && c.EdgeOf == ""
	if loopback && alone && c.Domain == "" && c.PublicURL == "" {
		fmt.Fprintf(s.Out, "Only this machine can reach it. For the phones in the room: placed --listen :%s\n", port)
		if mode == auth.Open && server.Auth().Links.HostCode() != "" { // a board with a host is past its first try
			fmt.Fprint(s.Out, NewcomerTips)
		}
	}
}

// boardHosts returns the hosts under which people reach a listener on address.
func boardHosts(address netip.Addr) []string {
	if !address.IsUnspecified() {
		return []string{lan.Host(address)}
	}
	hosts := []string{"localhost"}
	for _, other := range lan.Addresses(address) {
		hosts = append(hosts, other.IP.String())
	}
	return hosts
}

// announceAdmin prints the address of the operators' listener, and a command that reaches it.
func (c *Command) announceAdmin(s *terminal.Streams, scheme string, listener net.Addr) {
	url := "http://" + listener.String() // plain HTTP on loopback, even with a certificate
	address, _ := netip.ParseAddrPort(listener.String())
	if !address.Addr().IsLoopback() {
		url = scheme + listener.String()
	}
	example := ctl.Command{Admin: url, DataDir: c.DataDir}
	if address.Addr().IsUnspecified() || strings.HasPrefix(c.AdminListen, "localhost:") {
		example.Admin = fmt.Sprintf("http://localhost:%d", address.Port())
	}
	tokenSource := "PLACED_ADMIN_TOKEN"
	if os.Getenv(tokenSource) == "" {
		tokenSource = filepath.Join(c.DataDir, datadir.AdminTokenFile)
	}
	fmt.Fprintf(s.Out, "  operators  %s   (%s; token in %s)\n", url, example.CommandLine("status"), tokenSource)
}

// warnIgnoredFlags warns about flags that have no effect because the board already exists. It ignores flags at their default value.
func (c *Command) warnIgnoredFlags(s *terminal.Streams, current board.Settings) {
	var ignored []string
	defaults := board.DefaultSettings() // the flags' defaults
	initial, _ := c.initialSettings()   // NodeConfig has reported any error
	for _, f := range []struct {
		name           string
		given, differs bool
	}{
		{"--title", c.Title != "", c.Title != current.Title},
		{"--width", c.Width != defaults.Width, c.Width != current.Width},
		{"--height", c.Height != defaults.Height, c.Height != current.Height},
		{"--cooldown", c.Cooldown.Milliseconds() != defaults.CooldownMs, c.Cooldown.Milliseconds() != current.CooldownMs},
		{"--saved-turns", c.SavedTurns > 1, c.SavedTurns != current.SavedTurns},
		{"--region-size", c.RegionSize != defaults.RegionSize, c.RegionSize != current.RegionSize},
		{"--palette-file", c.PaletteFile != "", !slices.Equal(initial.Palette, current.Palette)},
	} {
		if f.given && f.differs {
			ignored = append(ignored, f.name)
		}
	}
	if len(ignored) > 0 {
		fmt.Fprintf(s.Err, "WARNING: %s changed nothing: this board already exists and keeps its settings. To change them, use placed ctl settings set.\n",
			strings.Join(ignored, ", "))
	}
}

// forgottenFlags returns a warning for each flag that is probably missing, because other flags do nothing without it.
func (c *Command) forgottenFlags() (warnings []string) {
	if c.EdgeOf != "" {
		return nil // an edge has no store, and finds its own addresses
	}
	if c.Domain == "" && c.AcmeDirectory+c.AcmeCA+c.DomainResolver != "" {
		warnings = append(warnings, "this node orders no certificate. To get one, add --domain.")
	}
	if c.BackupTo == "" && c.BackupPassphraseFile != "" {
		warnings = append(warnings, "--backup-passphrase-file encrypts only a continuous backup. To have one, add --backup-to.")
	}
	gossipHost, _, _ := net.SplitHostPort(c.GossipListen)
	switch {
	case c.GossipListen == "" && (c.RemoteListen != join.DefaultRemoteListen || c.Advertise != "" || c.GossipKeys != "" || c.ClusterCert != "" || c.secretGiven()):
		warnings = append(warnings, "no other node can join this one. To allow that, add --gossip-listen or --cluster-host.")
	case c.GossipListen != "" && !cluster.IsLoopback(gossipHost) && c.RemoteListen == join.DefaultRemoteListen:
		warnings = append(warnings, "other machines cannot send messages to "+join.DefaultRemoteListen+". Set --remote-listen to an address that they can reach.")
	}
	return warnings
}

// storeLocation describes where the board is stored.
func (c *Command) storeLocation() string {
	if c.EdgeOf != "" {
		return "the store of its owner, " + c.EdgeOf
	}
	switch c.Store {
	case "mem":
		return "memory: it is lost on exit"
	case "cassandra":
		return "cassandra " + strings.Join(c.CassandraHosts, ",")
	}
	return c.DataDir
}

// HostLinkFile, in the data directory, holds the first host's link when the output is not a terminal. Logs must not keep secrets.
const HostLinkFile = "host-link"

// AnnounceSignIn prints the addresses to register at account providers, and the first host's link until the board has a host.
func (c *Command) AnnounceSignIn(s *terminal.Streams, server *transport.Server, page string) {
	for _, provider := range server.Auth().Accounts.Providers() {
		fmt.Fprintf(s.Out, "  accounts   redirect address for %s: %s\n", provider.Title, server.Auth().Accounts.RedirectURL(provider.ID))
	}
	code, path := server.Auth().Links.HostCode(), filepath.Join(c.DataDir, HostLinkFile)
	if code == "" {
		os.Remove(path) // usually there is none
		return
	}
	link := page + "/" + auth.LinkMark + code
	if !terminal.IsTerminal(s.Out) {
		where := "your link to the host's tools is in " + path
		if err := terminal.WriteLinkFile(path, func(w io.Writer) error { _, err := fmt.Fprintln(w, link); return err }); err != nil {
			fmt.Fprintf(s.Err, "WARNING: cannot save the host's link: %s\n", terminal.ErrorText(err))
			where = "for a link to the host's tools: placed ctl moderator add NAME --role host"
		}
		fmt.Fprintf(s.Out, "  host       %s\n", where)
		return
	}
	fmt.Fprintf(s.Out, "  host       %s\n", link)
	fmt.Fprintln(s.Out, "             Open this link to become the host, and to set the size and the cooldown. Keep it secret.")
	if strings.Contains(page, "://localhost:") {
		return
	}
	if strings.HasPrefix(page, "http:") {
		fmt.Fprintln(s.Out, "             Without HTTPS, others on this network could copy your sign-in.")
	}
	terminal.PrintQR(s, link)
}
