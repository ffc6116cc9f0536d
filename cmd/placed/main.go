// Command placed serves a collaborative pixel board, and is the operators' tool for a running one.
//
//	placed [serve]   serve a board: alone on an embedded store, or on Cassandra
//	placed ctl ...   settings, bans, clearing, status, verification
//	placed import    make a board of placement histories in CSV files
//	placed export    write a board's history, pictures of it, or a film
//	placed backup    the board in one archive
//	placed restore   and back
//	placed version   the program's version
//
// Every flag of serve also comes from an environment variable, PLACED_ and the flag's name. Exit codes: 0 done, 1 failed,
// 2 wrong usage.
package main

import (
	"context"
	"fmt"
	"io"
	"os"
	"os/signal"
	"reflect"
	"syscall"
	"time"

	"github.com/alecthomas/kong"

	"github.com/placed-board/placed/cmd/placed/internal/cli"
	"github.com/placed-board/placed/cmd/placed/internal/cmdline"
)

type commands struct {
	Serve   serveCommand   `cmd:"" default:"withargs" help:"Serve a board (the default)."`
	Ctl     ctlCommand     `cmd:"" help:"Operate a running board."`
	Import  importCommand  `cmd:"" help:"Create a board from placement histories in CSV files."`
	Export  exportCommand  `cmd:"" help:"Write a board's history, pictures of it, or a film."`
	Backup  backupCommand  `cmd:"" help:"Back up the board of a running or stopped node."`
	Restore restoreCommand `cmd:"" help:"Restore a backup on a stopped node."`
	Version versionCommand `cmd:"" help:"Print the version."`

	ShowVersion kong.VersionFlag `name:"version" env:"-" help:"Print the version and exit."`
}

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	os.Exit(run(ctx, os.Args[1:], os.Stdout, os.Stderr))
}

// run parses and runs one command line, and returns the exit code.
func run(ctx context.Context, args []string, stdout, stderr io.Writer) int {
	s := cli.NewStreams(stdout, stderr)
	parser, err := newParser(ctx, s)
	if err != nil {
		fmt.Fprintln(s.Err, "placed:", err)
		return 1
	}
	unknown, err := cmdline.NormaliseEnvironment(parser.Model)
	if err != nil {
		fmt.Fprintln(s.Err, "placed:", err)
		return 1
	}
	return parseAndRun(parser, args, unknown, s.Err)
}

// newParser returns the parser of the command line, which also runs the command.
func newParser(ctx context.Context, s *cli.Streams) (*kong.Kong, error) {
	var c commands
	parser, err := kong.New(&c,
		kong.Name("placed"),
		kong.Description("A collaborative pixel board."),
		kong.DefaultEnvars("PLACED"),
		kong.Vars{"version": "placed " + version()},
		kong.Writers(s.Out, s.Err),
		kong.TypeMapper(reflect.TypeFor[time.Duration](), kong.MapperFunc(cmdline.DecodeDuration)),
		kong.BindTo(ctx, (*context.Context)(nil)),
		kong.Bind(s, &c),
		kong.Exit(func(code int) { panic(exitCode(code)) }),
	)
	if err != nil {
		return nil, err
	}
	return parser, cmdline.NormaliseValues(parser)
}

// exitCode is the panic value that stops the parser after --help or --version, in place of os.Exit.
type exitCode int

// parseAndRun parses and runs a command, and returns the exit code. It warns about the environment variables in unknown.
func parseAndRun(parser *kong.Kong, args, unknown []string, stderr io.Writer) (code int) {
	defer func() {
		if r := recover(); r != nil {
			exit, ok := r.(exitCode)
			if !ok {
				panic(r)
			}
			code = int(exit)
		}
	}()
	command, err := parser.Parse(args)
	if err != nil {
		fmt.Fprintf(stderr, "placed: %s\n", cmdline.Explain(err))
		return 2
	}
	cmdline.WarnUnknownVariables(stderr, command.Selected(), unknown)
	if err := command.Run(); err != nil {
		fmt.Fprintf(stderr, "placed: %s\n", cli.ErrorText(err))
		if cli.IsUsageError(err) {
			return 2
		}
		return 1
	}
	return 0
}

type versionCommand struct{}

// Run prints the version.
func (versionCommand) Run(s *cli.Streams) error {
	_, err := fmt.Fprintln(s.Out, "placed", version())
	return err
}
