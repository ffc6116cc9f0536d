package serve

import (
	"cmp"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"

	"github.com/alecthomas/kong"

	"github.com/placed-board/placed/cluster"
	"github.com/placed-board/placed/cmd/placed/internal/cassandraflags"
	"github.com/placed-board/placed/cmd/placed/internal/ctl"
	"github.com/placed-board/placed/cmd/placed/internal/datadir"
	"github.com/placed-board/placed/cmd/placed/internal/join"
	"github.com/placed-board/placed/cmd/placed/internal/node"
	"github.com/placed-board/placed/cmd/placed/internal/terminal"
)

// This file writes the command that adds a machine to the board.

// boardFlags are the flags that all nodes of a board should have alike, besides those that begin with boardFlagPrefixes.
// The join command repeats the ones that this node was given.
var (
	boardFlags = []string{
		"public-url", "base-path", "secure-cookies", "allowed-origins", "embed-origins", "trusted-proxies", "drain-notice", "public-metrics",
		"accounts-file", "jwks-file", "auth-header", "auth-recheck", "sign-in-url", "webhooks-file", "tls-cert", "tls-key",
		"unlimited", "connections-per-address", "requests-per-second", "sign-ins-per-hour", "messages-per-second",
	}
	boardFlagPrefixes = []string{"jwt-", "captcha-", "cassandra-"}
	// clusterBackupFlags are in the join command only on Cassandra, because edges refuse them.
	clusterBackupFlags = []string{"backup-to", "backup-to-every", "backup-passphrase-file"}
)

// boardVariables hold other secrets that all nodes need. The join command only names them.
var boardVariables = []string{"PLACED_ACCOUNTS", "PLACED_JWT_SECRET", "PLACED_WEBHOOKS", captchaSecretVariable, cassandraflags.PasswordVariable}

// sharedSetup is what a new node needs from this one, besides the join secret.
type sharedSetup struct {
	args  []string // quoted for a shell
	files []string // that args name
}

// newSharedSetup collects the boardFlags that are given.
func newSharedSetup(parsed *kong.Context, given map[string]bool, store string) (s sharedSetup) {
	names := boardFlags
	if store == "cassandra" {
		names = slices.Concat(names, clusterBackupFlags)
	}
	for _, flag := range parsed.Flags() {
		hasPrefix := func(prefix string) bool { return strings.HasPrefix(flag.Name, prefix) }
		isShared := slices.Contains(names, flag.Name) || slices.ContainsFunc(boardFlagPrefixes, hasPrefix)
		if !given[flag.Name] || !isShared {
			continue
		}
		value := flagText(flag.Target)
		s.args = append(s.args, "--"+flag.Name+"="+terminal.ShellQuote(value)) // "=" also fits switches and empty values
		if flag.Tag.Type == "path" && value != "" {
			s.files = append(s.files, value)
		}
	}
	return s
}

// flagText returns a flag's value as the parser reads it.
func flagText(value reflect.Value) string {
	if value.Kind() != reflect.Slice {
		return fmt.Sprint(value)
	}
	var items []string
	for _, item := range value.Seq2() {
		items = append(items, fmt.Sprint(item))
	}
	return strings.Join(items, ",")
}

// joinArgs returns the arguments that start another node of this board, quoted for a POSIX shell. listener is this node's public one.
func (c *Command) joinArgs(member *join.Node, listener net.Addr) (words []string) {
	add := func(flag, value string) { words = append(words, flag, terminal.ShellQuote(value)) }
	if c.Store == "cassandra" {
		others := slices.DeleteFunc(slices.Clone(c.Join), func(address string) bool { return address == member.GossipAddress() })
		add("--store", c.Store)
		add("--join", strings.Join(append([]string{member.GossipAddress()}, others...), ","))
	} else {
		add("--edge-of", member.Address())
	}
	_, port, _ := net.SplitHostPort(listener.String())
	switch host, _, _ := net.SplitHostPort(member.Address()); {
	case cluster.IsLoopback(host): // the new node runs on this machine, so it takes free ports
		add("--listen", "localhost:0")
		add("--admin-listen", "localhost:0")
		if c.Store == "cassandra" {
			add("--gossip-listen", net.JoinHostPort(host, "0"))
			add("--remote-listen", net.JoinHostPort(host, "0"))
		}
	case c.Domain != "": // port 443 is for HTTPS, and the new node gets no certificate
		add("--listen", ":8080")
	default:
		add("--listen", ":"+port)
	}
	return append(words, c.shared.args...)
}

// windowsJoinNotes returns the join command for PowerShell and for cmd. args are quoted for a POSIX shell.
func windowsJoinNotes(secret string, args []string) []string {
	powerShell := []string{fmt.Sprintf("In PowerShell: $env:%s='%s'; placed", JoinSecretVariable, secret)}
	cmd := []string{fmt.Sprintf(`In cmd: set "%s=%s" && placed`, JoinSecretVariable, secret)}
	unquote := strings.NewReplacer(`'\''`, "'", "'", "")
	for _, arg := range args {
		arg = unquote.Replace(arg)
		powerShell = append(powerShell, "'"+strings.ReplaceAll(arg, "'", "''")+"'")
		cmd = append(cmd, `"`+strings.ReplaceAll(arg, `"`, `""`)+`"`)
	}
	return []string{strings.Join(powerShell, " "), strings.Join(cmd, " ")}
}

// joinNotes returns what the operator must do besides running the join command.
func (c *Command) joinNotes() (notes []string) {
	if len(c.shared.files) > 0 {
		notes = append(notes, "First copy these files to that machine: "+strings.Join(c.shared.files, ", "))
	}
	if set := slices.DeleteFunc(slices.Clone(boardVariables), func(name string) bool { return os.Getenv(name) == "" }); len(set) > 0 {
		notes = append(notes, "Also give it these variables, as on this node: "+strings.Join(set, ", "))
	}
	if c.Store == "cassandra" && strings.HasPrefix(c.BackupTo, "s3://") {
		notes = append(notes, "Also give it the AWS variables of the backup's bucket, as on this node.")
	}
	if c.Domain != "" {
		notes = append(notes, c.Domain+" leads only to this node. To send people to edges, put a load balancer with TLS in front, and replace --domain by --public-url.")
	}
	return notes
}

// announceJoin saves the join command in the data directory. It prints the command only to a terminal, because logs must not keep secrets.
func (c *Command) announceJoin(s *terminal.Streams, n *node.Node) {
	if c.EdgeOf != "" {
		return
	}
	path := filepath.Join(c.DataDir, datadir.JoinCommandFile)
	member, secret := n.Member(), n.Config().Cluster.Secret
	if member == nil || secret == nil {
		os.Remove(path) // usually there is none
		return
	}
	args := c.joinArgs(member, n.Server().Addr())
	command := JoinSecretVariable + "=" + secret.Text() + " placed " + strings.Join(args, " ")
	notes := append(c.joinNotes(), windowsJoinNotes(secret.Text(), args)...)
	err := terminal.WriteLinkFile(path, func(w io.Writer) error {
		_, err := fmt.Fprintln(w, strings.Join(append([]string{command}, notes...), "\n# "))
		return err
	})
	if err != nil {
		fmt.Fprintf(s.Err, "WARNING: cannot save the join command: %s\n", terminal.ErrorText(err))
	}
	switch {
	case terminal.IsTerminal(s.Out):
		lines := append([]string{command, "Run this on another machine to add it to the board. Keep it secret."}, notes...)
		fmt.Fprintf(s.Out, "  join       %s\n", strings.Join(lines, "\n             "))
	case err == nil:
		// The command only reads the file. With the default address, the example has no --admin.
		example := ctl.Command{Admin: cmp.Or(os.Getenv("PLACED_ADMIN"), ctl.DefaultAdminURL), DataDir: c.DataDir}
		fmt.Fprintf(s.Out, "  join       the command that adds a machine is in %s (%s)\n", path, example.CommandLine(ctl.JoinCommand))
	}
}
