package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"os"
	"os/signal"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/cmd/placed/internal/ctl"
	"github.com/placed-board/placed/cmd/placed/internal/demo"
	"github.com/placed-board/placed/cmd/placed/internal/terminal"
	"github.com/placed-board/placed/internal/lan"
	"github.com/placed-board/placed/transport"
	"github.com/placed-board/placed/transport/auth"
)

// demoCommand is placed demo: an ordinary node in a temporary folder, and simulated players.
// Its flags ignore the environment.
// If it read PLACED_LISTEN, the demo would take the address of a real board, and receive that board's players.
type demoCommand struct {
	Listen      string        `default:"localhost:8080" env:"-" help:"Address for players; :8080 admits other machines."`
	AdminListen string        `default:"localhost:0" env:"-" help:"Address for operators; port 0 is any free port."`
	TrollAfter  time.Duration `default:"1m" env:"-" help:"Time until the troll arrives."`

	dir     string   // the temporary folder
	ignored []string // the names of the PLACED_ variables that were set
}

// Run serves the demo until the process is told to stop or its terminal closes. Then it removes the board.
func (c *demoCommand) Run(ctx context.Context, s *terminal.Streams) (err error) {
	if c.AdminListen == "" {
		return terminal.Usagef("the demo needs the operators' listener: give --admin-listen an address")
	}
	if c.TrollAfter < 0 {
		return terminal.Usagef("--troll-after must not be negative: write it like 30s")
	}
	if c.ignored, err = unsetVariables(); err != nil {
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
	defer func() { err = errors.Join(err, os.RemoveAll(c.dir)) }()

	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var players sync.WaitGroup
	var playersErr error
	var once sync.Once // the node listens again after a reset
	err = c.serve(ctx, s, func(server *transport.Server) {
		once.Do(func() {
			players.Go(func() {
				if err := c.play(ctx, s, server); err != nil && ctx.Err() == nil {
					playersErr = fmt.Errorf("the simulated players: %w", err)
					cancel()
				}
			})
		})
	})
	cancel()
	players.Wait()
	return errors.Join(err, playersErr)
}

// unsetVariables removes all PLACED_ variables from this process, and returns their names.
// They may describe a real board, and the node would read them for its flags and secrets.
// That covers systemd's credentials, which run has turned into such variables.
func unsetVariables() (names []string, err error) {
	for _, variable := range os.Environ() {
		name, _, _ := strings.Cut(variable, "=")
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

// serve runs placed serve in this process until ctx ends. It shows only the node's warnings and errors.
func (c *demoCommand) serve(ctx context.Context, s *terminal.Streams, onListening func(*transport.Server)) error {
	// The simulated players pose as a proxy. They connect from loopback, or from the listener's own address.
	proxies := "127.0.0.1,::1"
	if own, err := net.ResolveTCPAddr("tcp", c.Listen); err == nil && own.IP != nil && !own.IP.IsUnspecified() {
		proxies += "," + own.IP.String()
	}
	quiet := &terminal.Streams{Out: io.Discard, Err: s.Err}
	parser, err := newParser(ctx, quiet)
	if err != nil {
		return err
	}
	command, err := parser.Parse([]string{
		"serve", "--data-dir=" + c.dir, "--listen=" + c.Listen, "--admin-listen=" + c.AdminListen,
		fmt.Sprint("--width=", demo.Width), fmt.Sprint("--height=", demo.Height), "--cooldown=0s",
		"--trusted-proxies=" + proxies, "--log-level=error", "--backup-to=" + noBackup,
	})
	if err != nil {
		return terminal.UsageError(err)
	}
	flags := command.Selected().Target.Addr().Interface().(*serveCommand)
	return flags.serve(ctx, quiet, onListening)
}

// play starts the simulated players, prints the links, and lets the players paint until ctx ends.
func (c *demoCommand) play(ctx context.Context, s *terminal.Streams, server *transport.Server) error {
	admin, err := ctl.NewAdmin(localURL(server.AdminAddr()), c.dir, "demo", ctl.AdminTrust{})
	if err != nil {
		return err
	}
	hostPage, playerPage := localURL(server.Addr()), playerURL(server.Addr())
	simulation, err := demo.Start(ctx, hostPage, admin)
	if err != nil {
		return err
	}
	host, err := admin.SetRole(ctx, board.RoleRequest{Name: "Demo Host", Role: board.RoleHost})
	if err != nil {
		return err
	}
	_, code, _ := strings.Cut(host.Link, auth.LinkMark)

	fmt.Fprintf(s.Out, "The demo is ready. Simulated players are painting, and a troll arrives in %.0f seconds.\n",
		c.TrollAfter.Seconds())
	fmt.Fprintf(s.Out, "  player  %s\n", playerPage)
	fmt.Fprintf(s.Out, "  host    %s/%s%s\n", hostPage, auth.LinkMark, code)
	if hostPage == playerPage {
		fmt.Fprintln(s.Out, "          Open it in a private window, or the player becomes the host too.")
	}
	fmt.Fprintf(s.Out, "  check   %s\n", c.verifyCommandLine(admin.URL))
	fmt.Fprintln(s.Out, "Ctrl-C stops the demo and deletes its board.")
	return simulation.Run(ctx, c.TrollAfter, func(news string) { fmt.Fprintln(s.Out, news) })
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

// verifyCommandLine returns a command that checks the demo's board from the user's shell,
// where the ignored variables are still set.
func (c *demoCommand) verifyCommandLine(adminURL string) string {
	program := terminal.ShellQuote(os.Args[0])
	if strings.Contains(os.Args[0], "go-build") { // where go run puts programs
		program = "go run ./cmd/placed"
	}
	if slices.Contains(c.ignored, "PLACED_ADMIN_TOKEN") { // it would override the token in the folder
		program = "PLACED_ADMIN_TOKEN= " + program
	}
	return fmt.Sprintf("%s ctl --admin %s --data-dir %s verify",
		program, terminal.ShellQuote(adminURL), terminal.ShellQuote(c.dir))
}
