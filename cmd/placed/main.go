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
// This package chooses the command. It also has the party (party*.go) and the demos (demo*.go), which set the flags
// of placed serve and run it. To see how a node starts, begin with package serve.
//
// # The packages in internal/
//
//	serve           placed serve: checks a node's flags, and prints what the node serves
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
	"github.com/placed-board/placed/cmd/placed/internal/serve"
	"github.com/placed-board/placed/cmd/placed/internal/terminal"
	"github.com/placed-board/placed/cmd/placed/internal/transfer"
)

type commands struct {
	Serve   serve.Command           `cmd:"" default:"withargs" help:"Serve a board (the default)."`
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
	TestWebhooks serve.TestWebhooksCommand    `cmd:"" help:"Send a test message to each webhook."`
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

// containerListen is the default of --listen in a container. The Dockerfile sets it through the linker.
var containerListen string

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
	build := serve.Build{Version: version(), Commit: commit(), ContainerListen: containerListen}
	decimal := kong.MapperFunc(cmdline.DecodeDecimal)
	return kong.New(&commands{Serve: serve.Command{Build: build}},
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
		return serve.UsageExitCode(args)
	}
	if flags, ok := command.Selected().Target.Addr().Interface().(*serve.Command); ok {
		flags.ApplyLogFormat(s)
	}
	cmdline.WarnUnknownVariables(s.Err, command.Selected(), unknown)
	err = checkStoreGiven(command)
	if err == nil {
		err = command.Run()
	}
	if err != nil {
		fmt.Fprintf(s.Err, "placed: %s\n", terminal.ErrorText(err))
		if terminal.IsUsageError(err) {
			return serve.UsageExitCode(args)
		}
		return 1
	}
	return 0
}
