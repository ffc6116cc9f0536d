package cassandratest

import (
	"context"
	"fmt"
	"math"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
)

// Nodetool runs Cassandra's nodetool against a node that has a JMX port.
func (n *Node) Nodetool(ctx context.Context, command ...string) error {
	args := slices.Concat([]string{"-Xmx128m", "-XX:TieredStopAtLevel=1"}, classArgs(n.opts, n.lib),
		[]string{"org.apache.cassandra.tools.NodeTool", "-h", "127.0.0.1", "-p", strconv.Itoa(n.opts.JMXPort)}, command)
	line := n.javaCommand(args)
	if out, err := exec.CommandContext(ctx, line[0], line[1:]...).CombinedOutput(); err != nil {
		return fmt.Errorf("cassandratest: nodetool %v: %w: %s%s", command, err, out, n.logTail())
	}
	return nil
}

// DataDir returns the folder with a subfolder for each keyspace.
func (n *Node) DataDir() string { return n.opts.Path("data") }

// Add starts a fourth node on a free loopback address, and returns when it has streamed its share of the data.
func (r *Ring) Add(ctx context.Context, host string) error {
	opts := r.Nodes[0].opts
	opts.token = math.MinInt64 + math.MaxInt64/RingNodes // halfway between the first two nodes
	n, err := join(ctx, opts, host)
	if err == nil {
		r.Nodes = append(r.Nodes, n)
	}
	return err
}

// Replace starts an empty node on a free loopback address, in place of the dead node i.
func (r *Ring) Replace(ctx context.Context, i int, host string) error {
	opts := r.Nodes[i].opts
	opts.replaces = opts.ListenAddress
	n, err := join(ctx, opts, host)
	if err == nil {
		r.Nodes[i] = n
	}
	return err
}

func join(ctx context.Context, opts Options, host string) (*Node, error) {
	opts.Dir, opts.ListenAddress, opts.joins = filepath.Join(filepath.Dir(opts.Dir), host), host, true
	return startWithJMX(ctx, opts)
}

// startWithJMX starts a node with a free JMX port.
func startWithJMX(ctx context.Context, opts Options) (*Node, error) {
	opts.JMXPort = 0
	release, err := reservePorts(defaultListen, &opts.JMXPort)
	if err != nil {
		return nil, fmt.Errorf("cassandratest: %w", err)
	}
	release()
	return Start(ctx, opts)
}
