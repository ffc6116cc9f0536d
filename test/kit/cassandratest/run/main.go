// Command run keeps a real Cassandra, one node or a ring of three, in the foreground until Ctrl-C, SIGTERM or a lost
// terminal shuts it down. It implements `make cassandra` and `make cassandra-3`; with -fetch it only downloads the
// jars. If a command follows the flags, it starts the Cassandra that tests share, runs the command, and removes that Cassandra.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"log/slog"
	"os"
	"os/exec"
	"os/signal"
	"strings"
	"syscall"

	"github.com/placed-board/placed/test/kit/cassandratest"
)

func main() {
	log := slog.New(slog.NewTextHandler(os.Stderr, nil))
	var opts cassandratest.Options
	flag.StringVar(&opts.Dir, "dir", ".cache/cassandra", "`folder` of the node's data, kept between runs")
	flag.StringVar(&opts.ListenAddress, "address", "127.0.0.1", "IPv4 `address` to listen on")
	flag.IntVar(&opts.CQLPort, "port", 9042, "`port` for clients, 0 for a free one")
	flag.IntVar(&opts.StoragePort, "storage-port", 0, "`port` for other nodes, 0 for a free one")
	flag.IntVar(&opts.JMXPort, "jmx-port", 0, "`port` for nodetool, 0 for none")
	ring := flag.Bool("ring", false, "three nodes, on 127.0.0.1, 127.0.0.2 and 127.0.0.3")
	fetchOnly := flag.Bool("fetch", false, "download the jars and exit")
	flag.Parse()
	opts.Log = log
	ctx, cancel := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM, syscall.SIGHUP)
	defer cancel()
	var err error
	switch {
	case *fetchOnly:
		_, err = cassandratest.Fetch(ctx, log)
	case flag.NArg() > 0:
		if err := runCommand(ctx, flag.Args()); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
	case *ring:
		err = runRing(ctx, opts)
	default:
		opts.Optimize = true // bench measures against this node
		err = run(ctx, opts)
	}
	if err != nil && !errors.Is(err, context.Canceled) {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

// run keeps a node running until ctx ends. If the node exits by itself, that is an error.
func run(ctx context.Context, opts cassandratest.Options) error {
	node, err := cassandratest.Start(ctx, opts)
	if err != nil {
		return err
	}
	fmt.Printf("Cassandra answers on %s. Ctrl-C stops it.\n", node.Addr())
	select {
	case <-ctx.Done():
		return node.Stop()
	case <-node.Exited():
		return fmt.Errorf("the node exited unexpectedly: see %s/cassandra.log", opts.Dir)
	}
}

// runRing keeps three nodes running until ctx ends. If one exits, it stops the others.
func runRing(ctx context.Context, opts cassandratest.Options) error {
	ring, err := cassandratest.StartRing(ctx, opts)
	if err != nil {
		return err
	}
	fmt.Printf("Cassandra answers on %s. Ctrl-C stops it.\n", strings.Join(ring.Hosts(), ","))
	ended := make(chan error, len(ring.Nodes))
	for _, n := range ring.Nodes {
		go func() {
			<-n.Exited()
			ended <- fmt.Errorf("the node on %s exited unexpectedly: see the logs in %s", n.Addr(), opts.Dir)
		}()
	}
	select {
	case <-ctx.Done():
		return ring.Stop()
	case err := <-ended:
		return errors.Join(err, ring.Stop())
	}
}

// runCommand runs a command with the address of a temporary node in cassandratest.SharedVariable.
func runCommand(ctx context.Context, command []string) error {
	addr, remove, err := cassandratest.StartShared(ctx)
	if err != nil {
		return err
	}
	cmd := exec.CommandContext(ctx, command[0], command[1:]...)
	cmd.Env = append(os.Environ(), cassandratest.SharedVariable+"="+addr)
	cmd.Stdout, cmd.Stderr = os.Stdout, os.Stderr
	return errors.Join(cmd.Run(), remove())
}
