// Command bench measures placed from outside, compares it with baselines, and prints PASS or FAIL. Each command has its own file; start
// with storm.go. README.md in this folder lists the commands.
//
// A storm is a load test in which many users place tiles. A listener is a session that mirrors the board and checks it. A sink is a
// helper process whose sessions only count what they receive. A pair is two consecutive runs whose figures are compared.
//
// Exit codes: 0 all checks passed, 1 a check failed or the command could not run, 2 unknown flag or invalid
// value, 3 the load generator fell behind its schedule, so that the figures say nothing about the server.
package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"syscall"
	"time"

	"github.com/alecthomas/kong"

	"github.com/placed-board/placed/bench/baseline"
	"github.com/placed-board/placed/bench/measure"
	"github.com/placed-board/placed/internal/gctune"
)

// commands is the command line. Kong makes the names of commands and flags from those of the fields.
type commands struct {
	Rehearsal rehearsalCommand `cmd:"" group:"operators" help:"Play the busiest hour of an event with every feature in use, and say whether this machine will do."`
	Storm     stormCommand     `cmd:"" group:"operators" help:"Run a storm (many users placing tiles): measure rate and latency, and verify the board."`
	Crowd     crowdCommand     `cmd:"" group:"operators" help:"Measure a large crowd on one board: placements, frames, memory, a killed edge, a restart, and a rush of page loads. With --store=cassandra, on a cluster."`
	Watchers  watchersCommand  `cmd:"" group:"operators" help:"Measure many people who poll the live feed through nginx and Varnish: what reaches the node, and how soon they see placements."`

	Sweep    sweepCommand    `cmd:"" group:"developers" help:"Time every route and command, on a usual board and on one ten times as large, and print the worst first."`
	Replay   replayCommand   `cmd:"" group:"developers" help:"Replay a recorded history through real sessions, sped up."`
	Loss     lossCommand     `cmd:"" group:"developers" help:"Measure the continuous backup: what it costs, and what a lost server loses. Needs SeaweedFS."`
	Cluster  clusterCommand  `cmd:"" group:"developers" help:"Compare the CPU time per placement of a cluster and a single node. Needs a running Cassandra."`
	People   peopleCommand   `cmd:"" group:"developers" help:"Measure claims of names: their rate, restarts with a million names, and how much they delay placements."`
	Import   importCommand   `cmd:"" group:"developers" help:"Measure import and export of a history as large as that of 2017, and verify the board."`
	Generate generateCommand `cmd:"" group:"developers" help:"Write a history in the 2017 format, for import."`

	EchoServer echoServerCommand `cmd:"" hidden:"" help:"The echo baseline's server; started by bench itself."`
	Visitors   visitorsCommand   `cmd:"" hidden:"" help:"People who open the page; started by bench itself."`
	Sink       sinkCommand       `cmd:"" hidden:"" help:"A process that reads many sockets; started by bench itself."`
}

// commandGroups are the headings of --help.
var commandGroups = kong.Groups{
	"operators":  "Commands for operators, to size a server:",
	"developers": "Commands for developers of placed:",
}

// errUsage marks invalid flag values.
var errUsage = errors.New("usage")

func usageError(err error) error { return fmt.Errorf("%w: %w", errUsage, err) }

func main() {
	// Garbage collections delay the generator, and the server's latencies would show it.
	go gctune.Pace(context.Background(), gctune.Config{Interval: 20 * time.Second, HeadroomMax: 1 << 30})
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	os.Exit(run(ctx, os.Args[1:], os.Stdout, os.Stderr))
}

// run runs a command line and returns its exit code.
func run(ctx context.Context, args []string, stdout, stderr io.Writer) int {
	var cli commands
	exit := -1
	parser, err := kong.New(&cli, kong.Name("bench"), kong.Writers(stdout, stderr), commandGroups,
		kong.Description("Measures placed from outside, and compares it with baselines."),
		kong.Exit(func(code int) { exit = code }), kong.UsageOnError())
	if err != nil {
		fmt.Fprintln(stderr, "bench:", err)
		return measure.ExitFail
	}
	out := &output{out: stdout, progress: stderr, code: measure.ExitPass}
	parsed, err := parser.Parse(args)
	if exit >= 0 { // --help has been printed
		return exit
	}
	if err != nil {
		fmt.Fprintln(stderr, "bench:", err)
		return measure.ExitUsage
	}
	parsed.BindTo(ctx, (*context.Context)(nil))
	switch err := parsed.Run(out); {
	case errors.Is(err, errUsage):
		fmt.Fprintln(stderr, "bench:", err)
		return measure.ExitUsage
	case err != nil:
		fmt.Fprintln(stderr, "bench:", err)
		return measure.ExitFail
	}
	return out.code
}

// Arguments that start this binary as a helper process.
var (
	echoArgs     = []string{"echo-server"}
	acceptArgs   = []string{"echo-server", "--accept"}
	visitorsArgs = []string{"visitors"}
	sinkArgs     = []string{"sink"}
)

type echoServerCommand struct {
	AnswerBytes int  `default:"24"`
	Accept      bool // answers placements as accepted
}

func (c *echoServerCommand) Run() error {
	protocol := baseline.FixedAnswer(c.AnswerBytes)
	if c.Accept {
		protocol = acceptAll()
	}
	return baseline.ServeEcho(os.Stdin, os.Stdout, protocol)
}

type sinkCommand struct{}

func (c *sinkCommand) Run() error { return baseline.RunSink(os.Stdin, os.Stdout) }

// loadFlags set the length of a run.
type loadFlags struct {
	Duration time.Duration `help:"Measured time." default:"10s"`
	Warmup   time.Duration `help:"Warm-up time, which is not measured." default:"2s"`
}

func (f loadFlags) validate() error {
	if f.Duration <= 0 || f.Warmup < 0 {
		return usageError(fmt.Errorf("duration %v must be above 0, and warm-up %v must not be negative", f.Duration, f.Warmup))
	}
	return nil
}
