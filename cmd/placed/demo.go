package main

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"os/signal"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/alecthomas/kong"

	"github.com/placed-board/placed/cmd/placed/internal/cassandraflags"
	"github.com/placed-board/placed/cmd/placed/internal/cmdline"
	"github.com/placed-board/placed/cmd/placed/internal/democluster"
	"github.com/placed-board/placed/cmd/placed/internal/serve"
	"github.com/placed-board/placed/cmd/placed/internal/terminal"
	"github.com/placed-board/placed/internal/lan"
)

// demoCommand is placed demo: one or more ordinary nodes in a temporary folder, and simulated players.
type demoCommand struct {
	Listen      string        `default:"localhost:8080" help:"Address for players; :8080 admits other machines."`
	AdminListen string        `default:"localhost:0" help:"Address for operators; port 0 is any free port."`
	TrollAfter  time.Duration `default:"1m" help:"Time until the troll arrives."`

	Nodes *int   `placeholder:"3" group:"A cluster:" help:"Run a cluster of 1 to 9 nodes on a large board, without the troll."`
	Store string `default:"temporary" enum:"temporary,cassandra" group:"A cluster:" help:"The store that the nodes share: ${enum}. Any flag below chooses cassandra."`

	cassandraflags.Flags `embed:"" group:"A cluster on Cassandra, in a temporary keyspace whose name begins with --cassandra-keyspace:"`

	Child bool `hidden:"" help:"Run as a node of the demo that has started this process."`

	dir     string   // the temporary folder
	ignored []string // the names of the PLACED_ variables that were set
}

// demoNodesDefault is the number of nodes if other flags than --nodes ask for a cluster.
const demoNodesDefault = 3

// detachDemoFromVariables makes the demo's flags ignore the environment.
// If it read PLACED_LISTEN, the demo would take the address of a real board, and receive that board's players.
func detachDemoFromVariables(parser *kong.Kong) error {
	commands := parser.Model.Children
	i := slices.IndexFunc(commands, func(command *kong.Node) bool { return command.Name == "demo" })
	for _, flag := range commands[i].Flags {
		flag.Envs, flag.Tag.Envs = nil, nil
	}
	return nil
}

// AfterApply is kong's hook after parsing. It decides whether the demo is a cluster, and on which store.
func (c *demoCommand) AfterApply(parsed *kong.Context) error {
	given := cmdline.GivenFlags(parsed)
	if name := firstCassandraFlag(given); name != "" {
		if given["store"] && c.Store != "cassandra" {
			return fmt.Errorf("--%s does not go with --store %s: leave out one of them", name, c.Store)
		}
		c.Store = "cassandra"
	}
	if c.Nodes == nil && (given["store"] || c.Store == "cassandra") {
		c.Nodes = new(demoNodesDefault)
	}
	switch {
	case c.Nodes == nil:
	case *c.Nodes < 1 || *c.Nodes > democluster.NodesMax:
		return fmt.Errorf("--nodes %d is not possible: use 1 to %d", *c.Nodes, democluster.NodesMax)
	case given["troll-after"]:
		return errors.New("the demo of a cluster has no troll: leave out --troll-after")
	}
	return nil
}

// Run serves the demo until the process is told to stop or its terminal closes. Then it removes the board.
func (c *demoCommand) Run(ctx context.Context, s *terminal.Streams) (err error) {
	if c.Child {
		return runDemoChild(ctx, s)
	}
	if c.AdminListen == "" {
		return terminal.Usagef("the demo needs the operators' listener: give --admin-listen an address")
	}
	if c.TrollAfter < 0 {
		return terminal.Usagef("--troll-after must not be negative: write it like 30s")
	}
	var needed []string
	if c.CassandraUser != "" {
		needed = append(needed, cassandraflags.PasswordVariable)
	}
	c.ignored, err = unsetVariables(needed...)
	if err != nil {
		return err
	}
	if len(c.ignored) > 0 {
		fmt.Fprintf(s.Err, "The demo ignores %s, and opens no existing board.\n", strings.Join(c.ignored, ", "))
		fmt.Fprintln(s.Err, "To serve the board that your environment describes, run placed serve.")
	}
	ctx, stop := surviveClosedTerminal(ctx)
	defer stop()
	if c.dir, err = os.MkdirTemp("", "placed-demo-"); err != nil {
		return fmt.Errorf("create a temporary folder: %w", err)
	}
	defer terminal.RemoveTempDir(s, c.dir)
	if c.Nodes != nil {
		return c.runCluster(ctx, s)
	}
	return c.runSingle(ctx, s)
}

// unsetVariables removes all PLACED_ variables from this process, and returns their names.
// They may describe a real board, and the node would read them for its flags and secrets.
// That covers systemd's credentials, which run has turned into such variables.
// Only the needed ones stay.
func unsetVariables(needed ...string) (names []string, err error) {
	for _, variable := range os.Environ() {
		name, _, _ := strings.Cut(variable, "=")
		if slices.Contains(needed, name) {
			continue
		}
		if strings.HasPrefix(strings.ToUpper(name), "PLACED_") { // Windows ignores the case
			names = append(names, name)
			err = errors.Join(err, os.Unsetenv(name))
		}
	}
	slices.Sort(names)
	return names, err
}

// surviveClosedTerminal keeps a closed terminal or pipe from killing the process before it has cleaned up.
// The context ends when the terminal closes, unless nohup has started the process.
func surviveClosedTerminal(ctx context.Context) (_ context.Context, stop func()) {
	unread := make(chan os.Signal, 1)
	signal.Notify(unread, syscall.SIGPIPE)
	stopHangups := func() {}
	if !signal.Ignored(syscall.SIGHUP) {
		ctx, stopHangups = signal.NotifyContext(ctx, syscall.SIGHUP)
	}
	return ctx, func() {
		stopHangups()
		signal.Stop(unread)
	}
}

// parseServe returns the flags of placed serve with these arguments.
func parseServe(ctx context.Context, s *terminal.Streams, args ...string) (*serve.Command, error) {
	parser, err := newParser(ctx, s)
	if err != nil {
		return nil, err
	}
	command, err := parser.Parse(append([]string{"serve"}, args...))
	if err != nil {
		return nil, terminal.UsageError(err)
	}
	return command.Selected().Target.Addr().Interface().(*serve.Command), nil
}

// loopback4 is the address of localhost.
var loopback4 = netip.AddrFrom4([4]byte{127, 0, 0, 1})

// localURL returns the URL under which this machine reaches a listener. Its host is an IP address.
func localURL(listener net.Addr) string {
	own, _ := netip.ParseAddrPort(listener.String())
	if own.Addr().IsUnspecified() {
		own = netip.AddrPortFrom(loopback4, own.Port())
	}
	return "http://" + own.String()
}

// playerURL returns the page's URL for players. If it can, it uses a different host name from localURL's.
// Browsers keep cookies apart by host, so one browser can then be a player and the host at once.
func playerURL(listener net.Addr) string {
	own, _ := netip.ParseAddrPort(listener.String())
	if own.Addr() != loopback4 && !own.Addr().IsUnspecified() {
		return localURL(listener)
	}
	if others := lan.Addresses(own.Addr()); own.Addr().IsUnspecified() && len(others) > 0 {
		return "http://" + netip.AddrPortFrom(others[0].IP, own.Port()).String()
	}
	return fmt.Sprint("http://localhost:", own.Port())
}

// ctlCommandLine returns a command of placed ctl that reaches the demo's board from the user's shell,
// where the ignored variables are still set.
func (c *demoCommand) ctlCommandLine(adminURL, command string) string {
	program := terminal.ShellQuote(os.Args[0])
	if strings.Contains(os.Args[0], "go-build") { // where go run puts programs
		program = "go run ./cmd/placed"
	}
	if slices.Contains(c.ignored, "PLACED_ADMIN_TOKEN") { // it would override the token in the folder
		program = "PLACED_ADMIN_TOKEN= " + program
	}
	return fmt.Sprintf("%s ctl --admin %s --data-dir %s %s",
		program, terminal.ShellQuote(adminURL), terminal.ShellQuote(c.dir), command)
}
