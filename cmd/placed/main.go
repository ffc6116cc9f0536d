// Command placed serves a collaborative pixel board, and is the operators' tool for a running one.
//
//	placed [serve]        serve a board: alone on an embedded store, or on Cassandra
//	placed party          serve a small board for the phones on this Wi-Fi, without flags
//	placed demo           serve a temporary board with simulated players, on one node or a cluster
//	placed ctl ...        operate a running board: settings, bans, rollbacks, status
//	placed import         create a board from placement histories in CSV files
//	placed export         write a board's history, pictures of it, or a film
//	placed backup         write the board to one archive
//	placed restore        replace the board by an archive or a continuous backup
//	placed version        print the program's version and commit
//	placed test-backup    restore a backup into a temporary folder, and check it
//	placed delete-backup  delete one board from a continuous backup
//	placed revive         make a board work again after Cassandra has lost commits
//	placed test-webhooks  send a test message to each webhook
//	placed completion     print a shell's completion script
//	placed help ...       explain a command, as its flag --help does
//
// Every flag of serve has an environment variable, such as PLACED_DATA_DIR for --data-dir.
// The exit code is 0 for success, 1 for a failure and 2 for wrong usage.
//
// This package has the flags of a node, checks them, and prints what the node serves.
// Begin reading at serveCommand.serve in serve.go.
//
// # The files of placed serve
//
//	serve.go         the general flags, and the start of a node
//	node_config.go   turns the flags into a node's config; transport_config.go does so for its HTTP server
//	addresses.go     checks the listeners' addresses
//	domain.go        the flags for HTTPS under the operator's own name
//	signin.go        the flags for sign-in, TLS and proxies, with captcha.go and trusted_proxies.go
//	cluster*.go      the flags for clusters and edges
//	join_*.go        the secret that nodes share, and the command that adds a machine
//	backup_*.go      the flags for backups
//	webhooks.go      the flags for webhooks, and placed test-webhooks
//	logging.go       the flags for the log
//	memory.go        the limit of memory; open_files*.go has that of open files
//	announce.go      what a node prints when it starts
//	systemd.go       what a node tells systemd
//	crashpoints*.go  planted faults, only in a build with the tag crashpoints
//
// # The files of other commands
//
// The party and the demo are here because they choose the flags of placed serve, and run it.
//
//	party*.go        placed party: its start, its ports, and its welcome to the host
//	demo.go          the flags of placed demo, and the helpers that it shares with the party
//	demo_single.go   the demo of one node
//	demo_cluster.go  the demo of a cluster, with its store in demo_store.go and each node in demo_child.go
//	version.go       placed version
//
// # The packages in internal/
//
//	node            starts and stops a node, from the config that the flags become
//	join            connects a node's actors to its cluster, and an edge to its owner
//	ctl             placed ctl
//	transfer        placed import, export, backup, restore and revive
//	demo            the simulated players of placed demo
//	democluster     the processes, the balancer and the operators' listener of the demo's cluster
//	desktop         the user's data folder and browser, for placed party
//	datadir         the embedded store and the secrets in the data directory
//	cassandraflags  the --cassandra-* flags, which several commands share
//	cmdline         the short help, lenient flag values, suggestions for mistyped commands, and shell completion
//	parse           times, rectangles, guest lists and palettes
//	terminal        output, confirmations and error texts
package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"reflect"
	"slices"
	"syscall"
	"time"

	"github.com/alecthomas/kong"

	"github.com/placed-board/placed/cmd/placed/internal/cmdline"
	"github.com/placed-board/placed/cmd/placed/internal/ctl"
	"github.com/placed-board/placed/cmd/placed/internal/terminal"
	"github.com/placed-board/placed/cmd/placed/internal/transfer"
)

type commands struct {
	Serve   serveCommand            `cmd:"" default:"withargs" help:"Serve a board (the default)."`
	Party   partyCommand            `cmd:"" help:"Start or continue a small board for the phones on this Wi-Fi."`
	Demo    demoCommand             `cmd:"" help:"Try placed on a temporary board with simulated players."`
	Ctl     ctl.Command             `cmd:"" help:"Operate a running board: status, settings, bans and rollbacks."`
	Import  transfer.ImportCommand  `cmd:"" help:"Create a board from a picture, or from placement histories in CSV files."`
	Export  transfer.ExportCommand  `cmd:"" help:"Write a board's history, pictures of it, or a film."`
	Backup  transfer.BackupCommand  `cmd:"" help:"Back up the board of a running or stopped node."`
	Restore transfer.RestoreCommand `cmd:"" help:"Restore a backup on a stopped node."`
	Version versionCommand          `cmd:"" help:"Print the version."`

	TestBackup   transfer.TestBackupCommand   `cmd:"" help:"Check that a backup can be restored, without touching the live board."`
	DeleteBackup transfer.DeleteBackupCommand `cmd:"" help:"Delete all copies of one board from a continuous backup."`
	Revive       transfer.ReviveCommand       `cmd:"" help:"Make a stopped board work again after Cassandra has lost commits. Repair Cassandra first."`
	TestWebhooks testWebhooksCommand          `cmd:"" help:"Send a test message to each webhook."`
	Completion   cmdline.CompletionCommand    `cmd:"" help:"Print the completion script for bash, zsh or fish."`

	ShowVersion kong.VersionFlag `name:"version" env:"-" help:"Print the version and exit."`
}

// overview selects what placed --help describes. It has to fit one screen.
var overview = cmdline.Overview{
	Commands: []string{"party", "demo", "serve", "ctl", "backup"},
	Sections: []cmdline.FlagSection{
		{Heading: "Main flags of serve:", Flags: []string{"listen", "domain", "data-dir", "auth"}},
		{Heading: "For a new board only:", Flags: []string{"title", "width", "height", "cooldown"}},
	},
}

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	os.Exit(run(ctx, os.Args[1:], os.Stdout, os.Stderr))
}

// run parses and runs one command line, and returns the exit code.
func run(ctx context.Context, args []string, stdout, stderr io.Writer) int {
	s := terminal.NewStreams(stdout, stderr)
	parser, err := newParser(ctx, s)
	if err != nil {
		fmt.Fprintln(s.Err, "placed:", err)
		return 1
	}
	return parseAndRun(parser, helpAsFlag(args), s)
}

// helpAsFlag turns "help demo" into "demo --help". It returns other command lines unchanged.
func helpAsFlag(args []string) []string {
	for len(args) > 0 && args[0] == "help" {
		args = slices.Concat(args[1:], []string{"--help"})
	}
	return args
}

// newParser returns the parser of the command line, which also runs the command.
func newParser(ctx context.Context, s *terminal.Streams) (*kong.Kong, error) {
	decimal := kong.MapperFunc(cmdline.DecodeDecimal)
	return kong.New(&commands{},
		kong.Name("placed"),
		kong.Description("A shared pixel board. For a party, run: placed party"),
		kong.Help(overview.PrintHelp),
		kong.DefaultEnvars("PLACED"),
		kong.PostBuild(detachDemoFromVariables),
		kong.Vars{"version": versionLine()},
		kong.Writers(s.Out, s.Err),
		kong.TypeMapper(reflect.TypeFor[time.Duration](), kong.MapperFunc(cmdline.DecodeDuration)),
		kong.KindMapper(reflect.Int, decimal),
		kong.KindMapper(reflect.Int64, decimal),
		kong.KindMapper(reflect.Uint8, decimal),
		kong.KindMapper(reflect.Uint16, decimal),
		kong.KindMapper(reflect.Uint64, decimal),
		kong.BindTo(ctx, (*context.Context)(nil)),
		kong.Bind(s, transfer.Version(version())),
		kong.Exit(func(code int) { panic(exitCode(code)) }),
	)
}

// exitCode is the panic value that stops the parser after --help or --version, in place of os.Exit.
type exitCode int

// parseAndRun parses and runs a command, and returns the exit code. It warns about unknown environment variables.
func parseAndRun(parser *kong.Kong, args []string, s *terminal.Streams) (code int) {
	defer func() {
		if r := recover(); r != nil {
			exit, ok := r.(exitCode)
			if !ok {
				panic(r)
			}
			code = int(exit)
		}
	}()
	serviceErr := cmdline.UseService(args)
	unknown, err := cmdline.NormaliseEnvironment(parser.Model)
	if err = errors.Join(serviceErr, err); err == nil {
		err = cmdline.UseCredentials(parser.Model)
	}
	if err != nil {
		fmt.Fprintln(s.Err, "placed:", err)
		return 1
	}
	command, err := parser.Parse(args)
	if err != nil {
		fmt.Fprintf(s.Err, "placed: %s\n", cmdline.Explain(err))
		return usageExitCode(args)
	}
	if flags, ok := command.Selected().Target.Addr().Interface().(*serveCommand); ok {
		flags.applyLogFormat(s)
	}
	cmdline.WarnUnknownVariables(s.Err, command.Selected(), unknown)
	err = checkStoreGiven(command)
	if err == nil {
		err = command.Run()
	}
	if err != nil {
		fmt.Fprintf(s.Err, "placed: %s\n", terminal.ErrorText(err))
		if terminal.IsUsageError(err) {
			return usageExitCode(args)
		}
		return 1
	}
	return 0
}
